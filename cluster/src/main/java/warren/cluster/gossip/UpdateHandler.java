// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.List;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordJudge;

/// Applies the updates that a member sent, and asks that member for any unknown records that the
/// updates refer to. Verifies a signature only if the record is new, and only within the sender's
/// budget. Confined to the gossip loop.
record UpdateHandler(
        RecordJudge verifier,
        MemberTable table,
        Secrets secrets,
        AntiEntropy antiEntropy,
        RollCalls rollCalls,
        Referrals referrals,
        NameExchange names,
        UnreadableLog unreadable) {
    void apply(MemberEntry from, List<GossipUpdate> updates, long nowNanos) {
        apply(from, updates, false, nowNanos);
    }

    void applyPushed(MemberEntry from, List<GossipUpdate> updates, long nowNanos) {
        apply(from, updates, true, nowNanos);
    }

    private void apply(
            MemberEntry from, List<GossipUpdate> updates, boolean pushed, long nowNanos) {
        List<NodeId> unknown = new ArrayList<>();
        for (GossipUpdate update : updates) {
            switch (referrals.filter(from, update, nowNanos)) {
                case null -> {}
                case GossipUpdate.Node node -> apply(from, node, nowNanos);
                case GossipUpdate.State claim -> {
                    if (table.apply(claim, nowNanos) && !secrets.isEvicted(claim.about())) {
                        unknown.add(claim.about());
                    }
                }
                case GossipUpdate.RollCall call -> rollCalls.answer(call, nowNanos);
                case GossipUpdate.Offer offer -> names.onOffer(from, offer, nowNanos);
                case GossipUpdate.Page(byte[] page) -> names.onPage(from, page, pushed, nowNanos);
            }
        }
        antiEntropy.want(from, unknown, nowNanos);
    }

    private void apply(MemberEntry from, GossipUpdate.Node node, long nowNanos) {
        if (!table.hasNewRecord(node)) {
            long sequence = NodeRecord.peekSequence(node.record());
            table.apply(
                    new GossipUpdate.State(
                            node.about(), node.state(), sequence, node.incarnation(), from.id),
                    nowNanos);
        } else if (from.link().spendVerification(nowNanos)) {
            if (!(verifier.parse(node.record()) instanceof NodeRecord record)) {
                unreadable.add(from.id, Unreadable.Kind.RECORD, node.about(), nowNanos);
            } else if (record.id().equals(node.about())) {
                table.learn(
                        new KnownNode(record, node.state(), node.incarnation()),
                        from.id,
                        MemberTable.Origin.RUMOUR,
                        nowNanos);
            }
        }
    }
}
