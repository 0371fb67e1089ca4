// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import warren.cluster.node.MemberState;

/// Forgets ephemeral nodes that have been dead for their timeout. `docs/adr/0032` has the reasons
/// for these rules. Confined to the gossip loop.
///
/// - Every member runs its own countdown. The first to finish spreads the FORGOTTEN rumour.
/// - Gossip takes a stopped agent for dead, although its containers may be in use. So a member
///   that receives packets from the node's tunnel restarts the countdown on all members
///   ([MemberTable#postponeExpiry]). Before the end, a few members ping the node, so that an idle
///   tunnel answers too.
/// - Packets from a node that has already expired list it again.
/// - The countdown pauses while this node may be the one that is cut off.
/// - A dispute ([MemberEntry#isDisputed]) gets a countdown too, which starts with the pings.
final class EphemeralExpiry {
    private static final long TICK = GossipLayout.SECOND;

    /// The shortest countdown. It leaves time for a handshake, for the owner to read the tunnel's
    /// counters, and for a postponement to spread.
    private static final long MIN_TIMEOUT = 30 * GossipLayout.SECOND;

    /// The node's tunnel is tested during at most this last part of the countdown.
    private static final long TEST_PERIOD = 60 * GossipLayout.SECOND;

    /// In each interval, about this many members of the whole cluster ping the node.
    private static final long TEST_INTERVAL = 5 * GossipLayout.SECOND;

    private static final int TESTERS = 4;

    private static final class Countdown {
        private final long timeoutNanos;
        private int incarnation;
        private long elapsedNanos;

        /// Whether a postponement by this or another member has started the countdown.
        private boolean postponed;

        Countdown(Duration forgetAfter, int incarnation) {
            this.timeoutNanos = Math.max(MIN_TIMEOUT, forgetAfter.toNanos());
            this.incarnation = incarnation;
        }

        void restart(int newIncarnation) {
            incarnation = newIncarnation;
            elapsedNanos = 0;
            postponed = true;
        }

        /// False just after a postponement, so that a busy tunnel causes few rumours.
        boolean needsPostponing() {
            return !postponed || elapsedNanos >= timeoutNanos / 3;
        }

        long testPeriodNanos() {
            return Math.min(TEST_PERIOD, timeoutNanos - timeoutNanos / 3);
        }

        /// @param early whether the test period is at the start instead of the end
        boolean isTestDue(boolean early) {
            long distanceNanos = early ? elapsedNanos : timeoutNanos - elapsedNanos;
            return distanceNanos <= testPeriodNanos() && distanceNanos % TEST_INTERVAL == 0;
        }
    }

    private final Roster roster;
    private final Timers timers;
    private final RandomGenerator random;
    private final MemberTable table;
    private final FailureDetector detector;
    private final Map<MemberEntry, Countdown> countdowns = new LinkedHashMap<>();
    private boolean ticking;

    EphemeralExpiry(GossipContext context, MemberTable table, FailureDetector detector) {
        this.roster = context.roster();
        this.timers = context.timers();
        this.random = context.random();
        this.table = table;
        this.detector = detector;
    }

    /// Starts the countdown if the node is ephemeral.
    void died(MemberEntry entry) {
        Duration forgetAfter = entry.record.forgetAfter();
        if (forgetAfter == null) {
            countdowns.remove(entry); // a downgraded node's record has no timeout
        } else {
            Countdown countdown = new Countdown(forgetAfter, entry.incarnation);
            // A restart of the agent keeps the elapsed time, but leaves time to test the tunnel.
            long deadNanos =
                    Math.min(
                            timers.now() - entry.sinceNanos,
                            countdown.timeoutNanos - countdown.testPeriodNanos());
            countdown.elapsedNanos = deadNanos - deadNanos % TICK;
            countdowns.put(entry, countdown);
            schedule(timers.now());
        }
    }

    void disputed(MemberEntry entry) {
        Duration forgetAfter = Objects.requireNonNull(entry.record.forgetAfter());
        countdowns.put(entry, new Countdown(forgetAfter, entry.incarnation));
        schedule(timers.now());
    }

    /// Notes that the tunnel has received packets from a node.
    void tunnelReceived(MemberEntry entry, long nowNanos) {
        if (entry.isDisputed() || (entry.hasExpired() && !entry.keptByTunnel)) {
            table.relist(entry, nowNanos);
        }
        Countdown countdown = countdowns.get(entry);
        if (countdown != null && entry.state == MemberState.DEAD && countdown.needsPostponing()) {
            table.postponeExpiry(entry, nowNanos);
            countdown.restart(entry.incarnation);
        }
    }

    private void schedule(long nowNanos) {
        if (!ticking && !countdowns.isEmpty()) {
            ticking = true;
            timers.at(nowNanos + TICK, (now, _) -> tick(now));
        }
    }

    /// Counts ticks instead of time, so that a suspended machine expires nothing when it resumes.
    private void tick(long nowNanos) {
        ticking = false;
        countdowns.keySet().removeIf(entry -> !needsCountdown(entry));
        if (!mayBeCutOff()) {
            int testers = roster.present();
            countdowns.forEach((entry, countdown) -> advance(entry, countdown, testers, nowNanos));
        }
        schedule(nowNanos);
    }

    private boolean needsCountdown(MemberEntry entry) {
        return (entry.state == MemberState.DEAD || entry.isDisputed())
                && roster.get(entry.id) == entry;
    }

    /// Never starts a countdown, because [#tick] is iterating over them.
    private void advance(MemberEntry entry, Countdown countdown, int testers, long nowNanos) {
        if (countdown.incarnation != entry.incarnation) {
            countdown.restart(entry.incarnation);
        }
        countdown.elapsedNanos += TICK;
        // A little early, because another member's countdown may end first.
        entry.keptByTunnel &= countdown.timeoutNanos - countdown.elapsedNanos > TEST_INTERVAL;
        boolean ended = countdown.elapsedNanos >= countdown.timeoutNanos;
        if (ended && entry.isDisputed()) {
            table.endDispute(entry);
        } else if (ended) {
            table.markForgotten(entry, nowNanos);
        } else if (countdown.isTestDue(entry.isDisputed()) && random.nextInt(testers) < TESTERS) {
            detector.ping(entry);
        }
    }

    /// Whether no peer is alive although some peer is permanent. If all peers are ephemeral, their
    /// silence is expected: for example, an autoscaler has stopped the last worker.
    private boolean mayBeCutOff() {
        return roster.count(MemberState.ALIVE) == 0
                && roster.all().stream()
                        .anyMatch(entry -> entry.state.isListed() && !entry.record.isEphemeral());
    }
}
