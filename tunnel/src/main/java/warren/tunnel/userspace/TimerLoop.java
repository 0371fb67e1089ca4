// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Runs the tunnel's timers: handshakes, retries, keepalives and expiry. Wakes at the next
/// deadline, and every second for deadlines that the packet loops have set since, and for a change
/// of the interface that the kernel did not report. One platform thread.
///
/// Once a second is often enough, because a packet never sets a deadline less than five seconds
/// ahead.
record TimerLoop(InterfaceControl control, Shutdown shutdown, LongSupplier nanoClock) {
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Runs until the tunnel stops; the thread that stops it unparks this one.
    void run() {
        long nextTick = nanoClock.getAsLong();
        while (!shutdown.isDue()) {
            if (nextTick - nanoClock.getAsLong() <= 0) {
                control.followInterface();
                nextTick = nanoClock.getAsLong() + TICK_NANOS;
            }
            long deadline = control.onTimer();
            long now = nanoClock.getAsLong();
            long wait = Math.min(deadline - now, nextTick - now);
            if (wait > 0) {
                LockSupport.parkNanos(this, wait);
            }
        }
    }
}
