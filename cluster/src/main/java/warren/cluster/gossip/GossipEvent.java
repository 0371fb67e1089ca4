// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;

/// What the gossip core tells its owner. Emitted after the change, so the handler's queries see it.
public sealed interface GossipEvent {
    /// A member's state changed, or a member appeared.
    record MemberChanged(Member member) implements GossipEvent {}

    /// A new or newer record: install or adjust the peer.
    record RecordChanged(NodeRecord record) implements GossipEvent {}

    /// A node that left long ago was dropped: remove its peer.
    record Forgotten(NodeId id) implements GossipEvent {}

    /// The names of a node's containers changed: see [Gossip#names].
    record NamesChanged(NodeId id) implements GossipEvent {}

    /// Others hold a record of ours that is not older than the published one: sign a new one with a
    /// sequence number above `sequence`. After a restart from old state, `instance` differs from
    /// ours. If this happens again and again, another machine runs a clone of this node's state.
    record OwnRecordOutrun(long sequence, long instance) implements GossipEvent {}

    /// The valid secrets have changed; newest first. Save the secrets and the evictions, then
    /// publish a record that announces the secrets.
    record EpochsChanged(List<Epoch> epochs) implements GossipEvent {
        public EpochsChanged {
            epochs = List.copyOf(epochs);
        }
    }

    /// A node was evicted. [EpochsChanged] may follow.
    record Evicted(Eviction eviction) implements GossipEvent {}

    /// `holder`, which has just sent a datagram, has a secret that this node lacks: run the join
    /// exchange with it now, at its node address first. Emitted again as long as the secret is
    /// missing.
    ///
    /// @param under the tag of a secret that both hold
    record SecretDue(NodeRecord holder, int under) implements GossipEvent {}

    /// The two sides of a partition each evicted a node. Some node must generate a secret that
    /// neither evicted node has: call [Gossip#rotate].
    record RotationDue() implements GossipEvent {}

    /// Try a join exchange over the underlay with `target`, a node that seems unreachable through
    /// the tunnel. If `target` is null, the owner chooses a seed. Emitted repeatedly while this
    /// node hears no peer. While any node is dead, some node of the cluster also emits this event
    /// about every ten seconds.
    record RecoveryDue(@Nullable NodeRecord target) implements GossipEvent {}
}
