// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.WorkerSecret;

/// Every decision about a worker's input. An admin may send anything. The switches have no default,
/// so a new kind of message does not compile without a decision. `docs/adr/0048` has the reasons.
/// Pure.
public final class WorkerPolicy {
    private WorkerPolicy() {}

    enum Decision {
        ACCEPT,
        /// The message may be true, but only an admin's word counts.
        ASK_ADMIN,
        /// The message is about an admin's health, which this node then tests itself. Otherwise a
        /// worker could keep a dead admin alive, or make a running one expire and take its
        /// addresses.
        TEST,
        /// Answer the message, but do not conclude from it that this node is up to date.
        ANSWER_ONLY
    }

    /// The updates and states inside an accepted datagram each get their own decision.
    static Decision decide(NodeRecord sender, GossipDatagram datagram) {
        if (!sender.isWorker()) {
            return Decision.ACCEPT;
        }
        return switch (datagram) {
            case GossipDatagram.Ping _,
                    GossipDatagram.Ack _,
                    GossipDatagram.PingRequest _,
                    GossipDatagram.Updates _,
                    GossipDatagram.SyncRoot _,
                    GossipDatagram.SyncBuckets _,
                    GossipDatagram.SyncEntries _,
                    GossipDatagram.SyncWant _,
                    GossipDatagram.NameOffers _,
                    GossipDatagram.NameWant _,
                    GossipDatagram.NamePush _,
                    GossipDatagram.Malformed _ ->
                    Decision.ACCEPT;
            case GossipDatagram.NameBuckets _, GossipDatagram.NetworkDigest _ ->
                    Decision.ANSWER_ONLY;
            case GossipDatagram.NetworkEntries _ -> Decision.ASK_ADMIN;
        };
    }

    /// @param sender the node that sealed the datagram, never the accuser that an update names
    /// @param others the entry of another node; null if the node is unknown
    static Decision decide(
            NodeRecord sender,
            GossipUpdate update,
            NodeId self,
            Function<NodeId, @Nullable MemberEntry> others) {
        if (!sender.isWorker()) {
            return Decision.ACCEPT;
        }
        return switch (update) {
            case GossipUpdate.State it ->
                    it.about().equals(self)
                            ? Decision.ACCEPT
                            : decideReport(sender, others.apply(it.about()), it.state());
            case GossipUpdate.Node it ->
                    it.about().equals(self)
                            ? Decision.ACCEPT
                            : decideReport(sender, others.apply(it.about()), it.state());
            // A page has the signature of its own node.
            case GossipUpdate.RollCall _, GossipUpdate.Offer _, GossipUpdate.Page _ ->
                    Decision.ACCEPT;
        };
    }

    /// A worker adds no node, forgets none, and restores no node but itself. Either change would
    /// move addresses from one node to another.
    private static Decision decideReport(
            NodeRecord sender, @Nullable MemberEntry about, MemberState reported) {
        if (about == null
                || reported == MemberState.FORGOTTEN
                || (!about.state.isListed() && !about.id.equals(sender.id()))) {
            return Decision.ASK_ADMIN;
        }
        return speaksForHealth(sender, about.record) ? Decision.ACCEPT : Decision.TEST;
    }

    /// Whether this node believes a member's report, or indirect answer, that a node runs or does
    /// not.
    static boolean speaksForHealth(NodeRecord member, NodeRecord about) {
        return !member.isWorker() || about.isWorker();
    }

    /// Whether a genuine record may be stored, whoever has sent it.
    ///
    /// @param held the node's previous record; null if an admin has introduced the node
    public static boolean accepts(NodeRecord record, @Nullable NodeRecord held) {
        WorkerLimits limits = record.content().limits();
        return (held == null || Objects.equals(held.workerTerms(), record.workerTerms()))
                && (limits == null
                        || (record.content().trusted().isEmpty()
                                && record.content().claims().stream().allMatch(limits::allows)));
    }

    /// Whether a node with this record may prove, and hold, this kind of secret.
    public static boolean mayHold(NodeRecord record, EpochSecret secret) {
        return switch (secret) {
            case ClusterSecret _ -> !record.isWorker();
            case WorkerSecret _ -> record.isWorker();
        };
    }

    /// Whether the newest secret admits a node that is not a member yet.
    ///
    /// @param invited the limits of the invitation that the node has redeemed; null if there is
    /// none
    public static boolean admitsNewNode(NodeRecord record, @Nullable WorkerLimits invited) {
        return !record.isWorker() || Objects.equals(record.content().limits(), invited);
    }

    /// Whether this node believes what a member says about secrets: a tag, an epoch's number, or an
    /// answer in the join exchange.
    public static boolean speaksForSecrets(NodeRecord member) {
        return !member.isWorker();
    }
}
