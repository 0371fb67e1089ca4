// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/// Time that advances only on request. Events run in order, on the thread that lets time pass. An
/// event may itself let time pass, as a thread that sleeps does.
final class VirtualTime {
    private record Event(long atNanos, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowNanos = TimeUnit.HOURS.toNanos(1);
    private long scheduled;

    long now() {
        return nowNanos;
    }

    void at(long atNanos, Runnable action) {
        events.add(new Event(Math.max(atNanos, nowNanos), scheduled++, action));
    }

    void pass(long nanos) {
        long endNanos = nowNanos + nanos;
        while (!events.isEmpty() && events.peek().atNanos <= endNanos) {
            Event next = events.remove();
            nowNanos = Math.max(nowNanos, next.atNanos);
            next.action.run();
        }
        nowNanos = Math.max(nowNanos, endNanos);
    }
}
