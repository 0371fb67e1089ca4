// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.IOException;
import java.time.Duration;

/// Waits for conditions, with a time limit.
final class Await {
    private static final long PAUSE_MILLIS = 50;

    /// A condition that becomes true after some time. An exception means "not yet", except a
    /// [DemoException], which ends the wait.
    interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private Await() {}

    /// @return the seconds it took
    static double until(String what, Duration limit, Condition condition)
            throws DemoException, InterruptedException {
        long start = System.nanoTime();
        String last = "";
        while (System.nanoTime() - start < limit.toNanos()) {
            try {
                if (condition.holds()) {
                    return (System.nanoTime() - start) / 1e9;
                }
            } catch (DemoException e) {
                throw e; // the condition can never hold
            } catch (IOException e) {
                last = " (" + e.getMessage() + ")";
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        throw new DemoException(
                "timed out after " + limit.toSeconds() + " s waiting for " + what + last);
    }
}
