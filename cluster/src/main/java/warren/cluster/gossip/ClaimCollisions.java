// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import warren.cluster.node.Claim;
import warren.cluster.node.NodeRecord;

/// Sends this node's record directly to a peer whose claim overlaps one of ours. That peer has
/// probably missed the rumour of our claim, and would assign the same address before anti-entropy
/// repairs the loss. Confined to the gossip loop.
final class ClaimCollisions {
    /// By then the tunnel has the new peer, and our handshake cannot cross that of [InitialSync].
    private static final long NEW_PEER_DELAY =
            GossipLayout.INITIAL_SYNC_DELAY + GossipLayout.SECOND_SYNC_DELAY;

    private final MemberEntry self;
    private final Roster roster;
    private final GossipSender sender;
    private final Timers timers;

    ClaimCollisions(GossipContext context) {
        this.self = context.self();
        this.roster = context.roster();
        this.sender = context.sender();
        this.timers = context.timers();
    }

    /// Checks only the claims that have changed, because an overlap can be permanent. For example,
    /// a fixed address inside our block must not cause a datagram with every later record.
    void recordReplaced(MemberEntry peer, NodeRecord previous) {
        List<Claim> known = previous.content().claims();
        boolean collides =
                peer.record.content().claims().stream()
                        .anyMatch(claim -> !known.contains(claim) && self.claimsPartOf(claim));
        if (collides && peer.isNew) {
            sendLater(peer);
        } else if (collides) {
            send(peer, timers.now());
        }
    }

    /// Checks all claims of a peer that was unknown or unreachable until now.
    void becameAlive(MemberEntry peer) {
        if (self.sharesAddressesWith(peer.record)) {
            sendLater(peer);
        }
    }

    private void sendLater(MemberEntry peer) {
        timers.at(
                timers.now() + NEW_PEER_DELAY,
                (at, _) -> {
                    MemberEntry current = roster.get(peer.id);
                    if (current != null && self.sharesAddressesWith(current.record)) {
                        send(current, at);
                    }
                });
    }

    private void send(MemberEntry peer, long nowNanos) {
        if (peer.isPresent()) {
            sender.push(peer, GossipLayout.GOSSIP, List.of(GossipUpdate.node(self)), nowNanos);
        }
    }
}
