// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.io.IOException;
import java.util.List;
import warren.agent.base.store.NodeFiles;
import warren.cluster.gossip.Gossip;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.secret.Epochs;
import warren.cluster.store.PendingPeer;

/// The members from before a migration that this node has not met again, in gossip and on disk.
/// Confined to the gossip loop, except for [#all].
final class PendingPeers {
    private final ClusterId cluster;
    private final NodeFiles files;
    private final Gossip gossip;
    private volatile List<PendingPeer> peers = List.of();

    PendingPeers(ClusterId cluster, NodeFiles files, Gossip gossip) {
        this.cluster = cluster;
        this.files = files;
        this.gossip = gossip;
    }

    List<PendingPeer> all() {
        return peers;
    }

    void restore() throws IOException {
        List<PendingPeer> saved = files.pendingPeers(cluster);
        use(unmet(saved));
        if (!peers.equals(saved)) {
            files.savePendingPeers(cluster, peers);
        }
    }

    /// Call it before saving secrets, or a crash could entitle a dropped peer to the new one.
    void saveVouching() throws IOException {
        save(peers);
    }

    /// Call it after saving records, or a crash could lose a peer from both files.
    void removeMet() throws IOException {
        save(unmet(peers));
    }

    /// Returns false if the node is not pending.
    boolean forget(NodeId id) throws IOException {
        int before = peers.size();
        save(peers.stream().filter(peer -> !peer.id().equals(id)).toList());
        return peers.size() < before;
    }

    private List<PendingPeer> unmet(List<PendingPeer> some) {
        return some.stream()
                .filter(peer -> !isMet(peer.id()) && !gossip.isEvicted(peer.id()))
                .toList();
    }

    /// A peer that connected with a newer secret stays pending, so that this node keeps asking for
    /// it.
    private boolean isMet(NodeId id) {
        Member member = gossip.member(id);
        if (member == null) {
            return false;
        }
        List<Integer> tags = member.record().content().epochs();
        return !member.state().isListed()
                || tags.isEmpty()
                || new Epochs(gossip.epochs()).holds(tags.getFirst());
    }

    private void save(List<PendingPeer> remaining) throws IOException {
        List<PendingPeer> next =
                remaining.stream().map(peer -> peer.withVouched(isMember(peer.id()))).toList();
        if (!next.equals(peers)) {
            files.savePendingPeers(cluster, next);
            use(next);
        }
    }

    private boolean isMember(NodeId id) {
        Member member = gossip.member(id);
        return member == null ? gossip.isVouchedFor(id) : gossip.isMember(member.record());
    }

    private void use(List<PendingPeer> next) {
        peers = next;
        gossip.vouchFor(
                next.stream().filter(PendingPeer::vouched).map(PendingPeer::identity).toList());
    }
}
