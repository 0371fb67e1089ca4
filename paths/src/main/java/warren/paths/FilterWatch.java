// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;

/// Watches the filter on a direct path that has failed. It sends [DisguisedProbe]s, which unlike a
/// retry interrupt no traffic. The path is not retried while the filter is there, and is retried
/// before its backoff ends once the filter is gone.
final class FilterWatch {
    /// All of these must be answered, so that a path with heavy loss does not pass by chance.
    private static final int DATA_PROBES = 8;

    /// A test also has a plain probe, and one that resembles a handshake.
    private static final int PROBES = DATA_PROBES + 2;

    private static final class Test {
        private final Peer peer;
        private final Endpoint endpoint;
        private int replies;
        private int dataReplies;
        private boolean handshakeAnswered;

        Test(Peer peer, Endpoint endpoint) {
            this.peer = peer;
            this.endpoint = endpoint;
        }

        /// The filter that the replies point to; null if packets of every kind have passed.
        @Nullable TunnelHealth filter() {
            if (!peer.endpoints().answersDisguisedProbes()) {
                return null;
            }
            if (!handshakeAnswered) {
                return TunnelHealth.FILTERED;
            }
            return dataReplies == 0 ? TunnelHealth.SMALL_ONLY : null;
        }
    }

    private final PathRequests requests;
    private final Queue<Test> waiting = new ArrayDeque<>();
    private @Nullable Test running;
    private PathTime testAt;
    private PathTime periodAt;

    FilterWatch(PathRequests requests, PathTime now) {
        this.requests = requests;
        this.testAt = now;
        this.periodAt = now;
    }

    void run(Collection<Peer> peers, PathTime now) {
        if (now.isBefore(testAt)) {
            return;
        }
        if (running != null) {
            FailedEndpoints failed = running.peer.path().failed();
            if (running.replies > 0) {
                failed.probesLost(running.endpoint);
                failed.setFilter(running.endpoint, running.filter(), now);
            } else {
                failed.unanswered(running.endpoint, mayHaveExpired(running), now);
            }
            running = null;
        }
        if (waiting.isEmpty() && now.hasReached(periodAt)) {
            periodAt = now.plus(Timings.FILTER_TEST_PAUSE);
            peers.forEach(peer -> enqueue(peer, now));
        }
        Test test = waiting.poll();
        if (test != null) {
            send(test, Probe.LENGTH);
            send(test, ProbeLengths.HANDSHAKE);
            for (int i = 0; i < DATA_PROBES; i++) {
                send(test, ProbeLengths.DATA);
            }
            running = test;
            testAt = now.plus(Timings.FILTER_TEST);
        }
    }

    /// A peer without NAT keeps the endpoints in its record, so their silence means loss.
    private static boolean mayHaveExpired(Test test) {
        PeerEndpoints known = test.peer.endpoints();
        return !known.relays().isEmpty() || !known.direct().contains(test.endpoint);
    }

    private void enqueue(Peer peer, PathTime now) {
        PeerPath path = peer.path();
        if (path.failed().isEmpty()) {
            return;
        }
        // A peer without traffic gets no trials, so there is nothing to protect.
        boolean used =
                peer.endpoints().entryPoint()
                        || path.activity().wasBusyWithin(Timings.FAILURE_MEMORY, now);
        if (!peer.endpoints().alive() || !used) {
            path.failed().forgetFilters(now);
        }
        for (Endpoint endpoint : path.failed().toWatch(it -> used && path.wouldPrefer(it), now)) {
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
                (_, now) -> {
                    test.dataReplies += length == ProbeLengths.DATA ? 1 : 0;
                    test.handshakeAnswered |= length == ProbeLengths.HANDSHAKE;
                    if (test.equals(running) && ++test.replies == PROBES) {
                        running = null;
                        test.peer.path().failed().setFilter(test.endpoint, null, now);
                        test.peer.path().failed().filterGone(test.endpoint);
                    }
                    return false;
                });
    }

    /// When [#run] has something to do, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise) {
        return waiting.isEmpty() ? otherwise : PathTime.earlier(testAt, otherwise);
    }
}
