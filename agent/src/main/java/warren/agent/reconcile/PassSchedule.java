// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.util.concurrent.TimeUnit;

/// Decides when the next pass and the next check of the peers are due. Time is a parameter.
/// Confined to the reconcile loop.
final class PassSchedule {

    /// How late a change is mended whose event was lost, or never sent, as of a setting in
    /// `/proc/sys`. A pass over 49 peers costs some 10 ms: most of what an idle agent does.
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// How often it is asked whether what was tried works, and who does not answer.
    private static final long TRIAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long BUSY_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// How often it is asked whether the guard stands: one question to the kernel, below 0.1 ms.
    private static final long RULESET_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// News in a burst cause one pass, not hundreds.
    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private long lastPassNanos;
    private long nextPassNanos;
    private long nextCheckNanos;
    private boolean failing;

    PassSchedule(long nowNanos) {
        lastPassNanos = nowNanos - GAP_NANOS;
        nextPassNanos = nowNanos;
        nextCheckNanos = nowNanos;
    }

    boolean isPassDue(long nowNanos) {
        return nextPassNanos - nowNanos <= 0;
    }

    boolean isCheckDue(long nowNanos) {
        return nextCheckNanos - nowNanos <= 0;
    }

    /// When the loop must run again.
    long dueNanos(long nowNanos) {
        return earlierOf(nextPassNanos, nowNanos + RULESET_CHECK_NANOS);
    }

    /// Schedules a pass as soon as allowed and returns that time.
    long requestPass(long nowNanos) {
        long soon = laterOf(nowNanos, lastPassNanos + GAP_NANOS);
        nextPassNanos = earlierOf(nextPassNanos, soon);
        return soon;
    }

    /// Records the end of a pass and returns when the next is due.
    ///
    /// @param waiting whether something is pending that no event will report
    long passEnded(boolean succeeded, boolean waiting, long nowNanos) {
        long pause = waiting ? TRIAL_NANOS : PERIOD_NANOS;
        // A first failure is often transient, such as a process that is still exiting.
        long retry = failing ? RETRY_NANOS : GAP_NANOS;
        failing = !succeeded;
        lastPassNanos = nowNanos;
        nextPassNanos = nowNanos + (succeeded ? pause : retry);
        return nextPassNanos;
    }

    /// Schedules the next check of the peers. Checks are frequent while packets flow, to detect a
    /// dead path early, but take at most a fiftieth of the time.
    void checkEnded(boolean busy, long tookNanos, long nowNanos) {
        long pause = busy ? Math.clamp(50 * tookNanos, BUSY_CHECK_NANOS, TRIAL_NANOS) : TRIAL_NANOS;
        nextCheckNanos = nowNanos + pause;
    }

    private static long earlierOf(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private static long laterOf(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
