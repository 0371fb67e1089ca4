// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.function.LongSupplier;

/// The clock of path discovery, which runs slower while this node is overloaded.
///
/// Path discovery takes a few seconds of silence for a fault, and reacts with probes, checks and
/// relays. If the host or its uplink is merely overloaded, that reaction adds to the load, and can
/// sustain the overload after its cause has gone. Late probe replies from several peers show that
/// case, since a fault loses probes instead of delaying them. A slower clock then lengthens all
/// timeouts and lowers all rates by the same factor.
final class PathClock {
    private static final int MAX_SLOWDOWN = 8;

    private final LongSupplier host;
    private int slowdown = 1;

    // The readings of the host's clock and of this clock when the slowdown last changed.
    private long hostBaseNanos;
    private PathTime base;

    PathClock(LongSupplier host) {
        this.host = host;
        this.hostBaseNanos = host.getAsLong();
        this.base = new PathTime(hostBaseNanos);
    }

    PathTime now() {
        return readingAt(host.getAsLong());
    }

    private PathTime readingAt(long hostNanos) {
        return base.plus((hostNanos - hostBaseNanos) / slowdown);
    }

    /// When the host's clock reaches a reading of this clock, unless the slowdown changes.
    long toHostNanos(PathTime time) {
        return hostBaseNanos + time.since(base) * slowdown;
    }

    /// Like [#toHostNanos], but at most a second away while this clock is slow, so that the owner
    /// can follow [#lagNanos] and call [#adjust].
    long wakeUpNanos(PathTime time) {
        long dueNanos = toHostNanos(time);
        long nowNanos = host.getAsLong();
        return slowdown == 1
                ? dueNanos
                : nowNanos + Math.min(dueNanos - nowNanos, Timings.SLOW_CLOCK_WAKE_UP);
    }

    /// How far this clock has fallen behind the host's.
    long lagNanos() {
        long hostNanos = host.getAsLong();
        return hostNanos - readingAt(hostNanos).nanos();
    }

    /// Adapts the slowdown to [RoundTrips#typicalNanos], and returns whether a slowdown has begun.
    boolean adjust(long roundTripNanos) {
        long hostNanos = host.getAsLong();
        int next = Math.clamp(roundTripNanos / Timings.SLOWDOWN_STEP, 1, MAX_SLOWDOWN);
        if (next == slowdown) {
            return false;
        }
        boolean begins = slowdown == 1;
        base = readingAt(hostNanos);
        hostBaseNanos = hostNanos;
        slowdown = next;
        return begins;
    }
}
