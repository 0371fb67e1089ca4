// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.host.Deadlines;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;

/// Notices when a filter on a direct path has been removed, so that the path is retried before its
/// backoff ends. It sends [DisguisedProbe]s, which unlike a retry interrupt no traffic. Confined to
/// the `paths` loop.
final class FilterWatch {
    /// One endpoint is tested at a time, and has this long to answer.
    private static final long TEST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The shortest time between two tests of the same endpoint.
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// All of these must be answered, so that a path with heavy loss does not pass by chance.
    private static final int DATA_PROBES = 8;

    /// A test also has a plain probe, and one that resembles a handshake.
    private static final int PROBES = DATA_PROBES + 2;

    private static final class Test {
        private final Peer peer;
        private final Endpoint endpoint;
        private int replies;

        Test(Peer peer, Endpoint endpoint) {
            this.peer = peer;
            this.endpoint = endpoint;
        }
    }

    private final PathRequests requests;
    private final Queue<Test> waiting = new ArrayDeque<>();
    private @Nullable Test running;
    private long testNanos;
    private long periodNanos;

    FilterWatch(PathRequests requests, long nowNanos) {
        this.requests = requests;
        this.testNanos = nowNanos;
        this.periodNanos = nowNanos;
    }

    void run(Collection<Peer> peers, long nowNanos) {
        if (testNanos - nowNanos > 0) {
            return;
        }
        if (running != null) {
            FailedEndpoints failed = running.peer.path().failed();
            if (running.replies > 0) {
                failed.filterSeen(running.endpoint);
            } else if (mayHaveExpired(running)) {
                failed.unanswered(running.endpoint);
            }
            running = null;
        }
        if (waiting.isEmpty() && periodNanos - nowNanos <= 0) {
            periodNanos = nowNanos + PERIOD_NANOS;
            peers.forEach(peer -> enqueue(peer, nowNanos));
        }
        Test test = waiting.poll();
        if (test != null) {
            send(test, Probe.LENGTH);
            send(test, ProbeLengths.HANDSHAKE);
            for (int i = 0; i < DATA_PROBES; i++) {
                send(test, ProbeLengths.DATA);
            }
            running = test;
            testNanos = nowNanos + TEST_NANOS;
        }
    }

    /// A peer without NAT keeps the endpoints in its record, so their silence means loss.
    private static boolean mayHaveExpired(Test test) {
        PeerEndpoints known = test.peer.endpoints();
        return !known.relays().isEmpty() || !known.direct().contains(test.endpoint);
    }

    private void enqueue(Peer peer, long nowNanos) {
        for (Endpoint endpoint : peer.path().failed().inLongBackoff(nowNanos)) {
            if (peer.endpoints().alive() && peer.kind(endpoint).isDirectUdp()) {
                waiting.add(new Test(peer, endpoint));
            }
        }
    }

    private void send(Test test, int length) {
        requests.probe(
                test.peer,
                test.endpoint,
                length,
                (_, _) -> {
                    if (test.equals(running) && ++test.replies == PROBES) {
                        running = null;
                        test.peer.path().failed().filterGone(test.endpoint);
                    }
                    return false;
                });
    }

    /// When [#run] has something to do, or `otherwise` if that is earlier.
    long dueNanos(long otherwise) {
        return waiting.isEmpty() ? otherwise : Deadlines.earlier(testNanos, otherwise);
    }
}
