// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.concurrent.TimeUnit;

/// The current run of losses of one [CounterPair]. Not thread-safe.
final class RecentLoss {
    /// Isolated losses, such as invalid packets, are normal.
    private static final int TOLERATED = 5;

    /// Partial loss is over when packets have passed for this long and none was lost.
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Without any traffic, a loss is remembered long enough to run `warren status`.
    private static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /// The counters cannot be read atomically, so `passed` is read before and after `offered`.
    record Sample(long passedBefore, long offered, long passed) {
        /// A lower bound.
        long lostSince(Sample earlier) {
            return (offered - earlier.offered) - (passed - earlier.passedBefore);
        }
    }

    private final Sample first;
    private Sample start;
    private Sample latest;
    private long lastLossNanos;

    /// @param first the counters when the firewall was last changed
    RecentLoss(Sample first) {
        this.first = first;
        this.start = first;
        this.latest = first;
    }

    void add(Sample sample, long nowNanos) {
        long quiet = nowNanos - lastLossNanos;
        boolean recovered = sample.passed > latest.passed && (isTotal() || quiet > RECOVERY_NANOS);
        if (sample.lostSince(latest) > 0) {
            lastLossNanos = nowNanos;
        } else if (lost() <= 0 || recovered || quiet > EXPIRY_NANOS) {
            start = sample;
        }
        latest = sample;
    }

    /// Whether packets are lost and none has passed since the first sample, or during a
    /// run of more than isolated losses.
    boolean isBlocked() {
        return (lost() > 0 && latest.passed == first.passed) || (lost() > TOLERATED && isTotal());
    }

    boolean isLossy() {
        return isBlocked() || lost() > TOLERATED;
    }

    /// `all`, or for example `7 of 20`.
    String share() {
        return isTotal() ? "all" : lost() + " of " + (latest.offered - start.offered);
    }

    private boolean isTotal() {
        return latest.passed == start.passed;
    }

    private long lost() {
        return latest.lostSince(start);
    }
}
