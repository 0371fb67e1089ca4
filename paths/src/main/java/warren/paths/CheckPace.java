// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import org.jspecify.annotations.Nullable;
import warren.net.limit.TokenBucket;
import warren.paths.TunnelCheck.Round;

/// Congestion control for the [TunnelCheck]s of one peer.
///
/// A check that gets no timely reply sends up to twenty packets a second. On an overloaded link or
/// host, those packets can sustain the overload after its cause has gone. So late replies lengthen
/// the rounds, and late or sporadic replies put the checks on a budget. A filter or an outage
/// causes neither kind of reply, and is found at full speed.
final class CheckPace {
    private static final int MAX_SLOWDOWN = 16;

    /// The slowdown for a round trip of more than a second, which distance alone rarely causes.
    private static final int CONGESTED_SLOWDOWN = 4;

    /// Enough to find heavy loss on two endpoints. After that, checks get one packet a second.
    private static final int BUDGET = 400;

    /// How many checks must pass with their first request, without a sign of loss in between, to
    /// show that heavy loss is over.
    private static final int CLEAN_CHECKS = 3;

    private TokenBucket budget = new TokenBucket(BUDGET, Timings.PEER_BUDGET_REFILL);

    /// The length of a round, in multiples of [Timings#CHECK_ROUND].
    private int slowdown = 1;

    private int awaitedCleanChecks;
    private int ticks;
    private boolean answered;
    private PathTime lastRoundAt;
    private PathTime lossyUntil;
    private PathTime lateUntil;

    CheckPace(PathTime now) {
        this.lastRoundAt = now;
        this.lossyUntil = now;
        this.lateUntil = now;
    }

    /// Notes any reply, even to a check that has ended. Only the latest reply counts, so a stall
    /// that is over, such as a wait for a handshake, leaves no trace.
    void replied(long roundTripNanos) {
        long needed = Math.ceilDiv(roundTripNanos * 3 / 2, Timings.CHECK_ROUND);
        slowdown = Math.clamp(needed, 1, MAX_SLOWDOWN);
        answered = true;
    }

    /// Makes the first round of a new check due.
    void restart(PathTime now) {
        if (now.since(lastRoundAt) >= Timings.CONGESTION_MEMORY) {
            slowdown = 1;
        }
        ticks = MAX_SLOWDOWN;
        answered = true;
    }

    /// Returns whether the current round is over. Call it every [Timings#CHECK_ROUND].
    boolean tick(TunnelCheck check, PathTime now) {
        ticks = Math.min(ticks + 1, MAX_SLOWDOWN);
        if (!isRoundDue()) {
            return false;
        }
        if (check.showsLoss()) {
            lossyUntil = now.plus(Timings.CONGESTION_MEMORY);
            // On an overloaded link, clean checks occur by chance, but rarely several in a row.
            awaitedCleanChecks = awaitedCleanChecks == 0 ? 0 : CLEAN_CHECKS;
        }
        if (slowdown >= CONGESTED_SLOWDOWN) {
            lateUntil = now.plus(Timings.CONGESTION_MEMORY);
        }
        return true;
    }

    /// Notes that a report of heavy loss has ended. An overloaded link also lets a check pass now
    /// and then, so the budget is restored only after [#CLEAN_CHECKS].
    void faultEnded() {
        awaitedCleanChecks = CLEAN_CHECKS;
    }

    /// Notes that a check has passed with its first request. Restores the budget that a fault has
    /// used up, so that the next fault is found in time.
    void passedCleanly() {
        if (awaitedCleanChecks > 0 && --awaitedCleanChecks == 0) {
            budget = new TokenBucket(BUDGET, Timings.PEER_BUDGET_REFILL);
        }
    }

    boolean isCongested(PathTime now) {
        return now.isBefore(lossyUntil) || isLate(now);
    }

    /// Whether the path is congested, and its checks have used up their budget.
    boolean isExhausted(PathTime now) {
        return isCongested(now) && !budget.take(0, now.nanos());
    }

    /// Whether a reply has lately taken more than a second.
    boolean isLate(PathTime now) {
        return now.isBefore(lateUntil);
    }

    boolean isRoundDue() {
        return ticks >= slowdown;
    }

    /// The next round within this peer's budget; null if the check has to wait. On a path that is
    /// lossy but not late, a check without a budget waits only while large packets pass. Otherwise
    /// it continues without bursts, so that a fault on that path is still found in time.
    @Nullable Round affordableRound(TunnelCheck check, PathTime now) {
        if (!isExhausted(now)) {
            return check.plan();
        }
        boolean waits = check.hasFreshLargeReply() || isLate(now);
        return waits ? null : check.plan().withoutBurst();
    }

    void sent(Round round, PathTime now) {
        if (isCongested(now)) {
            boolean _ = budget.take(round.packets(), now.nanos());
        }
        if (!answered) { // the peer may now be unreachable instead of slow
            slowdown = Math.ceilDiv(slowdown, 2);
        }
        ticks = 0;
        answered = false;
        lastRoundAt = now;
    }

    PathTime lastRoundAt() {
        return lastRoundAt;
    }
}
