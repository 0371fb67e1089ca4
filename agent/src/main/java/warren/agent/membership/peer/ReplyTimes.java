// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.NodeId;

/// The round trips of echo requests through the tunnel, from which diagnostics derive their
/// timeouts. A reply counts however late it is. Only the latest reply counts, so a stall or a
/// handshake leaves no trace. Times are on the host's clock. Thread-safe.
final class ReplyTimes {
    /// The allowance for a path that may just have become slow, and the limit for all others.
    private static final long MAX_ALLOWANCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// A peer that has answered nothing for this long is silent, and not merely slow.
    private static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(5500);

    /// How often a path is measured while a caller waits for the peer.
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /// How long a reply, or the lack of one, says anything about a path.
    private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final int MAX_ENTRIES = 2048;

    private record Request(NodeId peer, long sentNanos) {}

    private record Reply(long roundTripNanos, long atNanos) {}

    /// When the first and the last of a series of measurements began.
    private record Series(long firstNanos, long lastNanos) {}

    private final Map<Long, Request> requests = BoundedMap.byAge(MAX_ENTRIES);
    private final Map<NodeId, Reply> replies = BoundedMap.byAge(MAX_ENTRIES);
    private final Map<NodeId, Series> measurements = BoundedMap.byAge(MAX_ENTRIES);

    synchronized void sent(NodeId peer, long number, long nowNanos) {
        requests.put(number, new Request(peer, nowNanos));
    }

    synchronized void answered(long number, long nowNanos) {
        Request request = requests.remove(number);
        if (request != null) {
            replies.put(request.peer, new Reply(nowNanos - request.sentNanos, nowNanos));
        }
    }

    /// Returns whether the caller should send an echo request now.
    synchronized boolean startMeasurement(NodeId peer, long nowNanos) {
        Series series = measurements.get(peer);
        if (series != null && nowNanos - series.lastNanos < INTERVAL_NANOS) {
            return false;
        }
        Reply reply = replies.get(peer);
        long firstNanos = nowNanos;
        if (series != null
                && nowNanos - series.lastNanos < MEMORY_NANOS
                && (reply == null || reply.atNanos - series.firstNanos < 0)) {
            firstNanos = series.firstNanos; // the series is still unanswered
        }
        measurements.put(peer, new Series(firstNanos, nowNanos));
        return true;
    }

    /// The latest round trip; zero if the peer has not answered recently.
    synchronized Duration roundTrip(NodeId peer, long nowNanos) {
        Reply reply = replies.get(peer);
        return reply == null || nowNanos - reply.atNanos > MEMORY_NANOS
                ? Duration.ZERO
                : Duration.ofNanos(reply.roundTripNanos);
    }

    /// How much longer than on a fast path a reply may take. A path counts as slow until a current
    /// measurement or a long silence shows otherwise.
    ///
    /// @param silent whether the peer is already known not to answer
    synchronized Duration allowance(NodeId peer, boolean silent, long nowNanos) {
        long measuredNanos =
                Math.min(roundTrip(peer, nowNanos).toNanos() * 3 / 2, MAX_ALLOWANCE_NANOS);
        Reply reply = replies.get(peer);
        Series series = measurements.get(peer);
        boolean current =
                reply != null && nowNanos - reply.atNanos < 2 * INTERVAL_NANOS + measuredNanos;
        boolean unanswered = series != null && nowNanos - series.firstNanos >= SILENT_NANOS;
        return Duration.ofNanos(
                current || silent || unanswered ? measuredNanos : MAX_ALLOWANCE_NANOS);
    }
}
