// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import warren.cluster.node.Claim;
import warren.cluster.node.NodeRecord;

/// Sends this node's record directly to a peer whose new claim overlaps one of ours. That peer has
/// probably missed the rumour of our claim, and would assign the same address before anti-entropy
/// repairs the loss. [InitialSync] covers a peer's first record, because the tunnel cannot send to
/// that peer yet. Confined to the gossip loop.
final class ClaimCollisions {
    private final MemberEntry self;
    private final GossipSender sender;

    ClaimCollisions(GossipContext context) {
        this.self = context.self();
        this.sender = context.sender();
    }

    /// Call after the peer's record has been replaced. Only new claims count, because an overlap
    /// can be permanent: for example, a fixed address inside another node's block.
    void check(MemberEntry peer, NodeRecord previous, long nowNanos) {
        List<Claim> known = previous.content().claims();
        boolean collides =
                peer.record.content().claims().stream()
                        .anyMatch(claim -> !known.contains(claim) && overlapsOwnClaim(claim));
        if (collides && peer.isPresent()) {
            sender.push(peer, GossipLayout.GOSSIP, List.of(GossipUpdate.node(self)), nowNanos);
        }
    }

    private boolean overlapsOwnClaim(Claim claim) {
        return self.record.content().claims().stream()
                .anyMatch(own -> own.prefix().overlaps(claim.prefix()));
    }
}
