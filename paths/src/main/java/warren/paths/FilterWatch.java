// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;

/// Watches the filter on a direct path that has failed. It sends [DisguisedProbe]s, which unlike a
/// retry interrupt no traffic. The path is not retried while the filter is there, and is retried
/// before its backoff ends once the filter is gone.
final class FilterWatch {
    /// All of these must be answered, so that a path with heavy loss does not pass by chance.
    private static final int DATA_PROBES = 8;

    /// How much less often a peer is tested once congestion has used up its [CheckPace] budget. At
    /// full speed, the tests of many peers together keep a narrow link overloaded.
    private static final int EXHAUSTED_SLOWDOWN = 4;

    private final PathRequests requests;
    private final Queue<FilterTest> waiting = new ArrayDeque<>();
    private @Nullable FilterTest running;
    private PathTime testAt;
    private PathTime periodAt;

    /// All peers skip the same periods, which leaves the link quiet in between. With a timer for
    /// each peer, the tests of twenty peers would follow each other without a break.
    private long periods;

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
            evaluate(running, now);
            running = null;
        }
        if (waiting.isEmpty() && now.hasReached(periodAt)) {
            periodAt = now.plus(Timings.FILTER_TEST_PAUSE);
            peers.forEach(peer -> enqueue(peer, now));
            periods++;
        }
        FilterTest test = waiting.poll();
        if (test != null) {
            test.send(requests::probe, repliedAt -> replied(test, repliedAt));
            running = test;
            testAt = now.plus(Timings.FILTER_TEST);
        }
    }

    /// A peer without NAT keeps the endpoints in its record, so their silence means loss.
    private static boolean mayHaveExpired(FilterTest test) {
        PeerEndpoints known = test.peer().endpoints();
        return !known.relays().isEmpty() || !known.direct().contains(test.endpoint());
    }

    /// Whether the endpoint would get trials if no filter were seen there. A peer without traffic
    /// gets none, and neither does an endpoint that is no better than a working one.
    private static boolean isWanted(Peer peer, Endpoint endpoint, PathTime now) {
        PeerPath path = peer.path();
        boolean used =
                peer.endpoints().entryPoint()
                        || path.activity().wasBusyWithin(Timings.FAILURE_MEMORY, now);
        return used && (path.isUnproven() || path.wouldPrefer(endpoint));
    }

    private void enqueue(Peer peer, PathTime now) {
        FailedEndpoints failed = peer.path().failed();
        if (failed.isEmpty()) {
            return;
        }
        boolean alive = peer.endpoints().alive();
        failed.forgetFilters(it -> !alive || !isWanted(peer, it, now), now);
        // The first test after a failure cannot wait, because the shortest backoff would end first.
        boolean isDue = failed.takeNewFailure() || periods % EXHAUSTED_SLOWDOWN == 0;
        if (!isDue && peer.health().pace().isExhausted(now)) {
            return;
        }
        for (Endpoint endpoint : failed.toWatch(it -> isWanted(peer, it, now), now)) {
            if (alive && peer.kind(endpoint).isDirectUdp()) {
                waiting.add(new FilterTest(peer, endpoint, 1, DATA_PROBES));
            }
        }
    }

    /// On a slow link, the replies arrive after the test has timed out. They still count.
    private boolean replied(FilterTest test, PathTime now) {
        boolean late = !test.equals(running);
        if (late ? test.hasEnded() : test.isComplete()) {
            running = late ? running : null;
            evaluate(test, now);
        }
        return false;
    }

    private static void evaluate(FilterTest test, PathTime now) {
        FailedEndpoints failed = test.peer().path().failed();
        if (test.isSilent()) {
            failed.unanswered(test.endpoint(), mayHaveExpired(test), now);
        } else if (test.isComplete()) {
            failed.probesAnswered(test.endpoint(), now);
        } else {
            TunnelHealth filter =
                    isWanted(test.peer(), test.endpoint(), now) ? test.filter() : null;
            failed.probesLost(test.endpoint(), filter, now);
        }
    }

    /// When [#run] has something to do, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise) {
        return waiting.isEmpty() ? otherwise : PathTime.earlier(testAt, otherwise);
    }
}
