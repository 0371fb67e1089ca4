// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.policy.WorkerPolicy;

/// Applies [WorkerPolicy] to updates. Asks an admin about the nodes that only a worker has
/// reported, and tests an admin about which a worker has news. Confined to the gossip loop.
final class Referrals {
    /// Many workers repeat each rumour. This node asks again only if the answer may be lost.
    private static final long REPEAT_AFTER = GossipLayout.SECOND;

    /// Leaves most of this node's budget for an admin to other messages.
    private static final long SEND_INTERVAL = 250 * GossipLayout.MILLISECOND;

    private static final int MAX_ASKED = 4096;

    private final GossipContext context;
    private final MemberTable.Watcher watcher;
    private final FailureDetector detector;
    private final Map<NodeId, Long> asked = BoundedMap.byAge(MAX_ASKED);
    private final List<byte[]> unsent = new ArrayList<>();
    private long sentNanos;

    Referrals(GossipContext context, MemberTable.Watcher watcher, FailureDetector detector) {
        this.context = context;
        this.watcher = watcher;
        this.detector = detector;
        this.sentNanos = context.timers().now() - SEND_INTERVAL;
    }

    /// The part of an update to apply; null if there is none.
    @Nullable GossipUpdate filter(MemberEntry from, GossipUpdate update, long nowNanos) {
        WorkerPolicy.Decision decision =
                from.record.isWorker() ? decide(from, update) : WorkerPolicy.Decision.ACCEPT;
        if (decision == WorkerPolicy.Decision.ACCEPT) {
            return update;
        }
        if (update instanceof GossipUpdate.Node it) {
            long sequence = NodeRecord.peekSequence(it.record());
            var report =
                    new GossipUpdate.State(
                            it.about(), it.state(), sequence, it.incarnation(), from.id);
            check(from, report, decision, nowNanos);
            // An admin's signed record shows only that the admin was running when it signed.
            return decision == WorkerPolicy.Decision.TEST && isNewRecord(report)
                    ? new GossipUpdate.Node(it.about(), MemberState.ALIVE, 1, it.record())
                    : null;
        }
        if (update instanceof GossipUpdate.State report) {
            check(from, report, decision, nowNanos);
        }
        return null;
    }

    private WorkerPolicy.Decision decide(MemberEntry from, GossipUpdate update) {
        return switch (update) {
            case GossipUpdate.State it -> decide(from, it.about(), it.state());
            case GossipUpdate.Node it -> decide(from, it.about(), it.state());
            case GossipUpdate.RollCall _ ->
                    WorkerPolicy.decide(from.record, WorkerPolicy.Input.PROBE);
            case GossipUpdate.Offer _, GossipUpdate.Page _ ->
                    WorkerPolicy.decide(from.record, WorkerPolicy.Input.NAME_PAGE);
        };
    }

    private WorkerPolicy.Decision decide(MemberEntry from, NodeId about, MemberState reported) {
        if (about.equals(context.self().id)) {
            return WorkerPolicy.Decision.ACCEPT; // this node refutes what is wrong
        }
        MemberEntry it = context.roster().get(about);
        return WorkerPolicy.decideReport(
                from.record,
                it == null ? null : new KnownNode(it.record, it.state, it.incarnation),
                reported);
    }

    private boolean isNewRecord(GossipUpdate.State report) {
        MemberEntry known = context.roster().get(report.about());
        return known != null && report.sequence() > known.record.sequence();
    }

    private void check(
            MemberEntry from,
            GossipUpdate.State report,
            WorkerPolicy.Decision decision,
            long nowNanos) {
        MemberEntry known = context.roster().get(report.about());
        if (decision == WorkerPolicy.Decision.TEST) {
            if (known != null && isNews(report, known) && mayAsk(from, known.id, nowNanos)) {
                detector.test(known, nowNanos);
            }
        } else if (report.state().isListed() != (known != null && known.state.isListed())
                && watcher.admits(report.about())
                && mayAsk(from, report.about(), nowNanos)) {
            if (unsent.isEmpty()) {
                long wait =
                        Math.max(GossipLayout.GOSSIP_DELAY, sentNanos + SEND_INTERVAL - nowNanos);
                context.timers().at(nowNanos + wait, (now, _) -> send(now));
            }
            unsent.add(report.about().toBytes());
        }
    }

    /// An ordinary new record is no reason for a thousand nodes to ping its admin.
    private static boolean isNews(GossipUpdate.State report, MemberEntry known) {
        if (report.sequence() != known.record.sequence()) {
            return false;
        }
        boolean isLater = report.incarnation() > known.incarnation;
        return report.state() == MemberState.ALIVE
                ? isLater || known.state != MemberState.ALIVE
                : known.state == MemberState.ALIVE || (isLater && known.record.isEphemeral());
    }

    private boolean mayAsk(MemberEntry from, NodeId about, long nowNanos) {
        Long before = asked.get(about);
        if ((before != null && nowNanos - before < REPEAT_AFTER)
                || !from.link().spendVerification(nowNanos)) { // limits invented IDs
            return false;
        }
        asked.put(about, nowNanos);
        return true;
    }

    private void send(long nowNanos) {
        sentNanos = nowNanos;
        MemberEntry admin = context.roster().anyAdmin(context.random());
        if (admin != null) {
            context.sender().sendUpdates(admin, GossipLayout.SYNC_WANT, unsent, nowNanos);
        }
        unsent.clear();
    }
}
