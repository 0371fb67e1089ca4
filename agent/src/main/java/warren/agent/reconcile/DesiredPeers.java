// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import warren.agent.member.Ownership;
import warren.agent.path.Paths;
import warren.agent.path.SelectedPath;
import warren.agent.tunnel.DesiredPeer;
import warren.agent.tunnel.KeyOwners;
import warren.agent.tunnel.TunnelKeys;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.PeerState;
import warren.net.PublicKey;

/// Computes the peers that the device should have. Confined to the reconcile loop.
final class DesiredPeers {

    /// Shorter than the 30 s after which common NATs forget a UDP mapping.
    private static final int KEEPALIVE_SECONDS = 25;

    /// Has WireGuard try for a handshake at once where that is to show whose a key is.
    private static final int DISPUTED_KEEPALIVE_SECONDS = 5;

    private final TunnelKeys keys;
    private final KeyOwners owners;
    private final Paths paths;

    /// The peers that had no session in the last pass.
    private Set<NodeId> quiet = Set.of();

    /// The peers that a new device has taken over with a keepalive, which starts their handshake
    /// when the link comes up at the end of the pass. Empty in later passes.
    private Set<NodeId> resuming = Set.of();

    DesiredPeers(TunnelKeys keys, KeyOwners owners, Paths paths) {
        this.keys = keys;
        this.owners = owners;
        this.paths = paths;
    }

    /// Records which peers have no session.
    void observe(Map<NodeId, PeerState> peers, Instant now) {
        quiet = matching(peers, peer -> !PeerState.isFresh(peer.lastHandshake(), now));
    }

    /// @param inherited the peers of a device that started in this pass; otherwise empty
    void resume(Map<NodeId, PeerState> inherited) {
        resuming = matching(inherited, peer -> peer.persistentKeepalive() > 0);
    }

    private static Set<NodeId> matching(Map<NodeId, PeerState> peers, Predicate<PeerState> test) {
        return peers.entrySet().stream()
                .filter(each -> test.test(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /// The peers that the facts ask for.
    ///
    /// @param selectedPaths to each expected member
    List<DesiredPeer> compute(
            Ownership facts,
            Map<NodeId, SelectedPath> selectedPaths,
            PublicKey ownKey,
            long nowNanos) {
        keys.retain(facts.expected().stream().map(peer -> peer.record().identity()).toList());
        List<DesiredPeer> peers = new ArrayList<>();
        for (Member member : owners.owning(facts.expected(), ownKey, nowNanos)) {
            SelectedPath selected = selectedPaths.get(member.id());
            List<Endpoint> endpoints = selected == null ? List.of() : selected.endpoints();
            peers.add(
                    new DesiredPeer(
                            member.id(),
                            key(member),
                            keys.with(member.record(), quiet.contains(member.id()), nowNanos),
                            facts.allowedIps(member.record()),
                            endpoints,
                            keepalive(member)));
        }
        return peers;
    }

    private int keepalive(Member member) {
        if (owners.isUnresolved(key(member))) {
            return DISPUTED_KEEPALIVE_SECONDS;
        }
        return paths.hasNat(member.id()) || resuming.contains(member.id()) ? KEEPALIVE_SECONDS : 0;
    }

    private static PublicKey key(Member member) {
        return member.record().content().wireguardKey();
    }
}
