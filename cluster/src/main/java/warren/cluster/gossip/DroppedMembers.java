// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;

/// Remembers the nodes whose tombstones were dropped. A member that was away for longer than a
/// tombstone lasts still lists such nodes. If its peers learned them again, their old claims would
/// take addresses from the containers that use them now. Confined to the gossip loop.
final class DroppedMembers {
    private final Map<NodeId, DroppedMember> byId = BoundedMap.byAge(GossipLayout.MAX_DROPPED);

    void add(DroppedMember member) {
        byId.put(member.id(), member);
    }

    void remove(NodeId id) {
        byId.remove(id);
    }

    /// Whether the node is an ephemeral one that expired, and returns with the rights that it had.
    boolean hasExpired(NodeRecord record) {
        DroppedMember last = byId.get(record.id());
        return last != null
                && last.expired()
                && Objects.equals(last.workerTerms(), record.workerTerms());
    }

    /// The earliest first.
    List<DroppedMember> all() {
        return List.copyOf(byId.values());
    }

    /// The tombstone to add instead of a node that a peer offers; null if the node was not dropped,
    /// or has returned since. An ephemeral node counts as returned only if it is seen alive.
    @Nullable KnownNode tombstoneFor(KnownNode offered) {
        DroppedMember last = byId.get(offered.record().id());
        if (last == null) {
            return null;
        }
        int bySequence = Long.compareUnsigned(offered.record().sequence(), last.sequence());
        if (bySequence > 0 || (bySequence == 0 && offered.incarnation() > last.incarnation())) {
            return offered.record().isEphemeral() && offered.state() != MemberState.ALIVE
                    ? new KnownNode(offered.record(), MemberState.FORGOTTEN, 0)
                    : null;
        }
        int incarnation = bySequence == 0 ? last.incarnation() : offered.incarnation();
        return new KnownNode(offered.record(), MemberState.FORGOTTEN, incarnation);
    }
}
