// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.host.Deadlines;
import warren.agent.host.ProbeSocket;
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
    private static final int DATA_PROBES = 4;

    /// A test also has a plain probe, and one that resembles a handshake.
    private static final int PROBES = DATA_PROBES + 2;

    private record Test(Peer peer, Endpoint endpoint, Set<Long> unanswered) {}

    private final PathFinder.Outbox probes;
    private final Queue<Test> waiting = new ArrayDeque<>();
    private @Nullable Test running;
    private long testNanos;
    private long periodNanos;

    FilterWatch(PathFinder.Outbox probes, long nowNanos) {
        this.probes = probes;
        this.testNanos = nowNanos;
        this.periodNanos = nowNanos;
    }

    void run(Collection<Peer> peers, long nowNanos) {
        if (testNanos - nowNanos > 0) {
            return;
        }
        if (running != null) {
            FailedEndpoints failed = running.peer.path().failed();
            if (running.unanswered.size() < PROBES) {
                failed.filterSeen(running.endpoint);
            } else {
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

    private void enqueue(Peer peer, long nowNanos) {
        for (Endpoint endpoint : peer.path().failed().inLongBackoff(nowNanos)) {
            if (peer.endpoints().alive() && peer.kind(endpoint).isDirectUdp()) {
                waiting.add(new Test(peer, endpoint, new HashSet<>()));
            }
        }
    }

    private void send(Test test, int length) {
        test.unanswered.add(probes.send(test.peer, test.endpoint, ProbeSocket.HOPS, length));
    }

    /// Handles the reply to any probe.
    void answered(Peer peer, long counter) {
        Test test = running;
        if (test != null
                && test.peer.equals(peer)
                && test.unanswered.remove(counter)
                && test.unanswered.isEmpty()) {
            running = null;
            peer.path().failed().filterGone(test.endpoint);
        }
    }

    /// When [#run] has something to do, or `otherwise` if that is earlier.
    long dueNanos(long otherwise) {
        return waiting.isEmpty() ? otherwise : Deadlines.earlier(testNanos, otherwise);
    }
}
