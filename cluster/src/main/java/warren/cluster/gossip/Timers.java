// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.PriorityQueue;

/// A timer queue driven by the caller's clock. Timers are never cancelled: an action checks whether
/// it still applies. Of two timers with the same time, the one scheduled first runs first. Confined
/// to the gossip loop.
final class Timers {
    /// The action of a timer.
    @FunctionalInterface
    interface Action {
        /// @param lateNanos how long after its scheduled time the action runs
        void run(long nowNanos, long lateNanos);
    }

    private record Timer(long atNanos, long number, Action action) implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            long byTime = atNanos - other.atNanos; // works even if the clock wraps
            return byTime != 0 ? Long.signum(byTime) : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Timer> queue = new PriorityQueue<>();
    private long scheduled;
    private long now;

    /// Sets the current time. [Gossip] does so at the start of each call that passes a time.
    void begin(long nowNanos) {
        now = nowNanos;
    }

    /// The time of the current call, for code that gets no `nowNanos`.
    long now() {
        return now;
    }

    void at(long atNanos, Action action) {
        queue.add(new Timer(atNanos, scheduled++, action));
    }

    /// Runs all timers that are due, including due timers that are scheduled during this call.
    void run(long nowNanos) {
        Timer next = queue.peek();
        while (next != null && next.atNanos - nowNanos <= 0) {
            queue.remove();
            next.action.run(nowNanos, nowNanos - next.atNanos);
            next = queue.peek();
        }
    }

    /// The time of the next timer; `otherwise` if there is none.
    long next(long otherwise) {
        Timer next = queue.peek();
        return next == null ? otherwise : next.atNanos;
    }
}
