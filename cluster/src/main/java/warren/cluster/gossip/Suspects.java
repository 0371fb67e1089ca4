// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import warren.cluster.node.NodeId;

/// The suspect nodes and their timeouts. [MemberTable] decides which nodes are suspect. Confined to
/// the gossip loop.
final class Suspects {
    interface Listener {
        /// The node has not refuted the suspicion in time.
        void expired(MemberEntry entry, Suspicion suspicion, long nowNanos);
    }

    private final Roster roster;
    private final Timers timers;
    private final Listener listener;
    private final List<MemberEntry> all = new ArrayList<>();

    /// The suspects by deadline, in steps of [GossipLayout#EXPIRY_INTERVAL]. If a deadline has
    /// moved, the suspect is listed under both the old and the new step.
    private final Map<Long, List<MemberEntry>> expiring = new HashMap<>();

    /// No unheard node is declared dead before this time; see [#extendCatchUp].
    private OptionalLong catchUpEndNanos = OptionalLong.empty();

    Suspects(GossipContext context, Listener listener) {
        this.roster = context.roster();
        this.timers = context.timers();
        this.listener = listener;
    }

    /// In no order; the caller must not change the list.
    List<MemberEntry> all() {
        return all;
    }

    /// Gives all unheard nodes a full timeout from now. After a restart, this node learns the
    /// states of a thousand members in several rounds of anti-entropy, which may take longer than
    /// one timeout. While those rounds make progress, a node that is still unheard may well be
    /// alive.
    void extendCatchUp(long nowNanos) {
        catchUpEndNanos = OptionalLong.of(nowNanos + Suspicion.timeoutNanos(roster.present(), 0));
    }

    /// Shortens a suspicion, and returns whether `by` is a new accuser.
    boolean confirm(MemberEntry entry, NodeId by, long nowNanos) {
        Suspicion suspicion = entry.suspicion;
        if (suspicion == null || !suspicion.accuse(by)) {
            return false;
        }
        long timeout = Suspicion.timeoutNanos(roster.present(), suspicion.confirmations());
        long sooner = Math.max(nowNanos, entry.sinceNanos + timeout + suspicion.postponedNanos);
        if (sooner - suspicion.deadlineNanos < 0) {
            expireAt(sooner, entry, suspicion);
        }
        return true;
    }

    /// Restarts a suspicion's timeout, without an accuser.
    Suspicion startTimeout(MemberEntry entry, long nowNanos) {
        long deadline = nowNanos + Suspicion.timeoutNanos(roster.present(), 0);
        Suspicion suspicion = new Suspicion(deadline);
        Suspicion earlier = entry.suspicion;
        suspicion.index = earlier == null ? all.size() : earlier.index;
        if (earlier == null) {
            all.add(entry);
        }
        entry.suspicion = suspicion;
        expireAt(deadline, entry, suspicion);
        return suspicion;
    }

    /// Schedules the expiry of a suspicion. Deadlines are rounded up to steps of
    /// [GossipLayout#EXPIRY_INTERVAL] with one timer per step, because many suspicions expire in
    /// quick succession when half of a cluster is cut off.
    private void expireAt(long deadlineNanos, MemberEntry entry, Suspicion suspicion) {
        suspicion.deadlineNanos = deadlineNanos;
        long step = Math.ceilDiv(deadlineNanos, GossipLayout.EXPIRY_INTERVAL);
        List<MemberEntry> due = expiring.get(step);
        if (due == null) {
            due = new ArrayList<>();
            expiring.put(step, due);
            timers.at(step * GossipLayout.EXPIRY_INTERVAL, (now, late) -> expire(step, now, late));
        }
        due.add(entry);
    }

    private void expire(long step, long nowNanos, long lateNanos) {
        List<MemberEntry> due = expiring.remove(step);
        if (due == null) {
            return;
        }
        for (MemberEntry entry : due) {
            Suspicion suspicion = entry.suspicion;
            if (suspicion == null || suspicion.deadlineNanos - nowNanos > 0) {
                continue; // refuted, or suspected again
            }
            if (lateNanos > GossipLayout.STALL_THRESHOLD) { // we stalled, and missed any refutation
                long again = nowNanos + Suspicion.timeoutNanos(roster.present(), 0);
                expireAt(again, entry, suspicion);
            } else if (entry.isUnheard() && catchUpEndNanos.orElse(nowNanos) - nowNanos > 0) {
                expireAt(catchUpEndNanos.getAsLong(), entry, suspicion);
            } else if (entry.allowanceNanos() > suspicion.postponedNanos) {
                // Decided only now, because the first slow ACK often arrives during the suspicion.
                long moreNanos = entry.allowanceNanos() - suspicion.postponedNanos;
                suspicion.postponedNanos += moreNanos;
                expireAt(nowNanos + moreNanos, entry, suspicion);
            } else {
                listener.expired(entry, suspicion, nowNanos);
            }
        }
    }

    void remove(MemberEntry entry) {
        Suspicion suspicion = entry.suspicion;
        if (suspicion == null) {
            return;
        }
        entry.suspicion = null;
        MemberEntry last = all.removeLast();
        if (last != entry && last.suspicion != null) {
            all.set(suspicion.index, last);
            last.suspicion.index = suspicion.index;
        }
    }
}
