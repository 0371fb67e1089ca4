// SPDX-License-Identifier: Apache-2.0
package warren.agent;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Waits for a condition that other processes bring about.
public final class Eventually {
    private static final long TIMEOUT_NANOS =
            TimeUnit.SECONDS.toNanos(Long.getLong("warren.patience", 90));

    /// 200 ms by default. It grows with the timeout, which slow machines raise.
    private static final long PAUSE_NANOS = TIMEOUT_NANOS / 450;

    public interface Condition {
        boolean holds() throws IOException;
    }

    private Eventually() {}

    /// Returns when the condition holds; fails with `what` after [#TIMEOUT_NANOS]. An
    /// [IOException] of the condition counts as "not yet".
    public static void holds(String what, Condition condition) {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        IOException last = null;
        while (System.nanoTime() - deadline < 0) {
            try {
                if (condition.holds()) {
                    return;
                }
                last = null;
            } catch (IOException e) {
                last = e;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        throw new AssertionError("never: " + what, last);
    }
}
