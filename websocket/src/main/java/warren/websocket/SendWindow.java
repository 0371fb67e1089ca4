// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.util.concurrent.TimeUnit;

/// Limits the unacknowledged bytes of a connection to keep the queueing delay small. Socket options
/// cannot do that, because each proxy on the path has buffers of its own. The caller passes in the
/// current time.
///
/// Once per round-trip time (RTT), the window moves towards this size: delivery rate * (minimum RTT
/// plus queueing delay target). Byte counts wrap around.
final class SendWindow {
    static final int MIN = 16 << 10;
    static final int MAX = 4 << 20;

    /// The queueing delay target is 40 ms or half the minimum RTT, whichever is larger. The larger
    /// target lets the window grow quickly on paths with a long RTT too.
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    /// So few outstanding bytes cause no queue that matters, even on a slow link.
    private static final int NEARLY_IDLE = MIN / 4;

    /// Covers the pauses of BBR on a slow path. To measure the RTT, BBR sends almost nothing for
    /// about two round trips, but for no less than 200 ms, as often as every 10 s.
    private static final int PAUSE_ROUND_TRIPS = 3;

    private int size = 2 * MIN;
    private int sent;
    private int acknowledged;
    private long progressNanos;
    private long shortestNanos = Long.MAX_VALUE;
    private long latestNanos;

    /// Whether the latest round trip exceeded the queueing delay target.
    private boolean wasLate;

    // The round trip that is being measured, and the most bytes outstanding during it.
    private boolean sampling;
    private int sampleEnd;
    private int sampleBytes;
    private boolean sampleUnqueued;
    private long sampleNanos;

    /// How many more bytes may be sent; negative if the window has shrunk.
    int room() {
        return size - (sent - acknowledged);
    }

    void sent(int bytes, long nowNanos) {
        if (sent == acknowledged) {
            progressNanos = nowNanos;
        }
        sent += bytes;
        if (!sampling && bytes > 0) {
            sampling = true;
            sampleEnd = sent;
            sampleBytes = 0;
            sampleUnqueued = sent - acknowledged <= NEARLY_IDLE;
            sampleNanos = nowNanos;
        }
        sampleBytes = Math.max(sampleBytes, sent - acknowledged);
    }

    /// @param total all bytes that the peer has received
    /// @return false if that is less than before, or more than was sent
    boolean acknowledge(int total, long nowNanos) {
        if (Integer.compareUnsigned(total - acknowledged, sent - acknowledged) > 0) {
            return false;
        }
        if (total != acknowledged) {
            progressNanos = nowNanos;
        }
        acknowledged = total;
        if (sampling && total - sampleEnd >= 0) {
            sampling = false;
            adapt(Math.max(1, nowNanos - sampleNanos));
        }
        return true;
    }

    private void adapt(long roundTripNanos) {
        // Without a queue of its own, a longer round trip means that the path has become slower.
        shortestNanos = sampleUnqueued ? roundTripNanos : Math.min(shortestNanos, roundTripNanos);
        long limitNanos = shortestNanos + Math.max(DELAY_NANOS, shortestNanos / 2);
        long target = sampleBytes * limitNanos / roundTripNanos;
        boolean late = roundTripNanos > limitNanos;
        // A queue delays every round trip. A single late round trip is a pause of the TCP
        // connection, against which a smaller window does not help.
        boolean queued = late && wasLate;
        wasLate = late;
        latestNanos = roundTripNanos;
        if (!queued) {
            size = Math.clamp(target, size, Math.min(2 * size, MAX));
        } else if (size > MIN) {
            size = Math.clamp(target, Math.max(size / 2, MIN), size);
        } else { // the delay persists at the smallest window, so the path's RTT has increased
            shortestNanos += (roundTripNanos - shortestNanos) / 8;
        }
    }

    /// The current RTT, including the delay of a queue or of a pause that has not ended yet. At
    /// most [#PAUSE_ROUND_TRIPS] times the minimum RTT, and 0 before the first measurement.
    long roundTripNanos(long nowNanos) {
        if (shortestNanos == Long.MAX_VALUE) {
            return 0;
        }
        long currentNanos = Math.max(latestNanos, sampling ? nowNanos - sampleNanos : 0);
        return Math.min(currentNanos, PAUSE_ROUND_TRIPS * shortestNanos);
    }

    /// For how long nothing has been acknowledged although bytes are outstanding.
    long stalledNanos(long nowNanos) {
        return sent == acknowledged ? 0 : nowNanos - progressNanos;
    }
}
