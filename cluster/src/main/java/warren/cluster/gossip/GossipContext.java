// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.random.RandomGenerator;
import warren.cluster.gossip.Gossip.Outbox;
import warren.cluster.node.ClusterId;

/// The objects that all parts of one node's gossip share. Confined to the gossip loop.
///
/// @param self this node, which is not in the roster
record GossipContext(
        ClusterId cluster,
        MemberEntry self,
        Roster roster,
        DroppedMembers dropped,
        SyncTree tree,
        Rumours rumours,
        Timers timers,
        GossipSeal seal,
        GossipSender sender,
        Outbox outbox,
        RandomGenerator random) {

    /// The context of a node that does not know any other yet.
    static GossipContext of(
            ClusterId cluster,
            MemberEntry self,
            GossipSeal seal,
            Outbox outbox,
            RandomGenerator random) {
        Roster roster = new Roster(self.id);
        Rumours rumours = new Rumours();
        return new GossipContext(
                cluster,
                self,
                roster,
                new DroppedMembers(),
                new SyncTree(roster, self),
                rumours,
                new Timers(),
                seal,
                new GossipSender(cluster, seal, roster, rumours, self, outbox),
                outbox,
                random);
    }

    /// The peers that get changes which only admins can pass on.
    Set<MemberEntry> neighbours() {
        Set<MemberEntry> peers = new LinkedHashSet<>(roster.ring());
        if (!self.record.isWorker()) {
            peers.addAll(roster.adminRing());
        }
        return peers;
    }

    /// Whether any other node is a listed admin.
    boolean hasOtherAdmin() {
        return roster.admins().stream().anyMatch(it -> it.state.isListed());
    }
}
