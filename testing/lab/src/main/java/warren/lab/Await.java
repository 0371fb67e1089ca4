// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Waits for a condition that depends on other processes.
public final class Await {
    /// Long, because several tests share a machine with few cores.
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration POLL = Duration.ofMillis(20);

    private Await() {}

    public static void until(String what, BooleanSupplier condition) {
        until(what, TIMEOUT, condition);
    }

    public static void until(String what, Duration limit, BooleanSupplier condition) {
        until(what, limit, condition, () -> "");
    }

    /// @param evidence added to the failure message, to explain why the condition did not hold
    public static void until(
            String what, Duration limit, BooleanSupplier condition, Supplier<String> evidence) {
        until(what, limit, POLL, condition, evidence);
    }

    /// @param pause the initial poll interval. It grows to a tenth of the time waited, up to ten
    ///     times this, because each poll takes CPU time from the awaited event.
    static void until(
            String what,
            Duration limit,
            Duration pause,
            BooleanSupplier condition,
            Supplier<String> evidence) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > limit.toNanos()) {
                throw new LabException(
                        "not within " + limit.toSeconds() + " s: " + what + "\n" + evidence.get());
            }
            try {
                long waited = System.nanoTime() - start;
                long least = pause.toNanos();
                Thread.sleep(Duration.ofNanos(Math.clamp(waited / 10, least, 10 * least)));
            } catch (InterruptedException e) {
                throw new LabException("interrupted while waiting: " + what, e);
            }
        }
    }
}
