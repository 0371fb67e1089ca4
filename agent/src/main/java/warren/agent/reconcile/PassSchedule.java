// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.util.concurrent.TimeUnit;
import warren.agent.machine.host.Deadlines;

/// Decides when the next pass and the next observation of the peers are due. Time is a parameter.
/// Confined to the reconcile loop.
final class PassSchedule {
    /// How late a change is repaired that causes no event, such as a setting in `/proc/sys`; see
    /// [LinkAudit] for those of containers. A full pass over 49 peers costs some 10 ms: most of
    /// what an idle agent does.
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// The period of observations, and of full passes while something is pending.
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long BUSY_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// How often the ruleset is checked: one netlink request, below 0.1 ms.
    private static final long RULESET_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// A burst of changes causes one pass, not hundreds.
    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// A pass visits every peer. When all members change their records, as after a rotation of the
    /// secret, this gap per peer keeps the passes from filling the loop.
    private static final long GAP_PER_PEER_NANOS = TimeUnit.MICROSECONDS.toNanos(400);

    /// A full pass reads every container's link, and each attachment causes kernel events. With
    /// this further gap per container, such passes take a constant share of the loop's time.
    private static final long GAP_PER_CONTAINER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /// An engine configures a container's link in several steps. A pass among them would slow the
    /// engine down, and another would have to follow.
    private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private long lastPassNanos;
    private long lastFullNanos;
    private long nextFullNanos;
    private long nextAuditNanos;
    private long nextCheckNanos;
    private long lastPollNanos;
    private long passGapNanos = GAP_NANOS;
    private boolean requested;
    private boolean failing;
    private boolean hostChanged;

    PassSchedule(long nowNanos) {
        lastPassNanos = nowNanos - GAP_NANOS;
        lastFullNanos = lastPassNanos;
        nextFullNanos = nowNanos;
        nextAuditNanos = nowNanos;
        nextCheckNanos = nowNanos;
        lastPollNanos = nowNanos;
    }

    boolean isFullPassDue(long nowNanos) {
        return nextFullNanos - nowNanos <= 0;
    }

    boolean isPassDue(long nowNanos) {
        return requested && nowNanos - lastPassNanos >= passGapNanos;
    }

    boolean isCheckDue(long nowNanos) {
        return nextCheckNanos - nowNanos <= 0;
    }

    /// Returns whether to poll the host's firewall now, and if so restarts the period. Each pass
    /// postpones the next check, so frequent passes would otherwise prevent all polls.
    boolean takePoll(long nowNanos) {
        boolean due = isCheckDue(nowNanos) || nowNanos - lastPollNanos >= CHECK_NANOS;
        if (due) {
            lastPollNanos = nowNanos;
        }
        return due;
    }

    /// Returns whether the full pass that starts now is an audit, and if so restarts the period.
    /// Other passes do not postpone an audit. See [LinkAudit].
    boolean takeAudit(long nowNanos) {
        boolean due = nextAuditNanos - nowNanos <= 0;
        if (due) {
            nextAuditNanos = nowNanos + PERIOD_NANOS;
        }
        return due;
    }

    /// Whether the last full pass succeeded, and only containers' links have changed since.
    boolean allowsPartialPass() {
        return !failing && !hostChanged;
    }

    /// When the loop must run again.
    long dueNanos(long nowNanos) {
        long due = Deadlines.earlier(nextFullNanos, nowNanos + RULESET_CHECK_NANOS);
        return requested ? Deadlines.earlier(due, lastPassNanos + passGapNanos) : due;
    }

    /// Adapts the gap between requested passes to the size of the cluster.
    void setPeers(int peers) {
        passGapNanos = Math.max(GAP_NANOS, peers * GAP_PER_PEER_NANOS);
    }

    void requestPass() {
        requested = true;
    }

    /// @param routine whether the event is only about a container's link
    void kernelChanged(boolean routine, int containers, long nowNanos) {
        hostChanged |= !routine;
        long dueNanos = lastFullNanos + GAP_NANOS;
        if (routine) {
            dueNanos += containers * GAP_PER_CONTAINER_NANOS;
            dueNanos = nowNanos + Math.max(dueNanos - nowNanos, SETTLE_NANOS);
        }
        fullPassBy(dueNanos);
    }

    void fullPassBy(long dueNanos) {
        nextFullNanos = Deadlines.earlier(nextFullNanos, dueNanos);
    }

    /// Records the end of a pass that has updated the tunnel, as every full one does.
    void requestServed(long nowNanos) {
        requested = false;
        lastPassNanos = nowNanos;
    }

    /// @param waiting whether something is pending that no event will report
    void fullPassEnded(boolean succeeded, boolean waiting, long nowNanos) {
        long pause = waiting ? CHECK_NANOS : PERIOD_NANOS;
        // A first failure is often transient, such as a process that is still exiting.
        long retry = failing ? RETRY_NANOS : GAP_NANOS;
        failing = !succeeded;
        hostChanged = false;
        lastFullNanos = nowNanos;
        nextFullNanos = Deadlines.earlier(nextAuditNanos, nowNanos + (succeeded ? pause : retry));
        requestServed(nowNanos);
    }

    /// Schedules the next observation. They are frequent while packets flow, to detect a dead path
    /// early, but take at most a fiftieth of the time.
    void checkEnded(boolean busy, long tookNanos, long nowNanos) {
        long pause = busy ? Math.clamp(50 * tookNanos, BUSY_CHECK_NANOS, CHECK_NANOS) : CHECK_NANOS;
        nextCheckNanos = nowNanos + pause;
    }
}
