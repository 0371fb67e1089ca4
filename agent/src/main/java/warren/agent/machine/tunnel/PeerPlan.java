// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PeerState;
import warren.net.PublicKey;

/// Computes the changes that give a tunnel the desired peers. Pure.
public final class PeerPlan {
    /// Seconds. Setting a keepalive starts a handshake at once; the next changes remove it.
    static final int WAKING_KEEPALIVE = 25;

    private PeerPlan() {}

    /// @param byNode each node's peer in the tunnel, which may still have its previous key
    /// @param holdsEndpoints see [Tunnel#holdsEndpoints]
    public static List<PeerConfig> changes(
            List<DesiredPeer> desired,
            List<PeerState> actual,
            Map<NodeId, PeerState> byNode,
            boolean holdsEndpoints) {
        Map<PublicKey, PeerState> unwanted = new LinkedHashMap<>();
        actual.forEach(peer -> unwanted.put(peer.publicKey(), peer));
        List<PeerConfig> changes = new ArrayList<>();
        for (DesiredPeer peer : desired) {
            PeerState state = unwanted.remove(peer.publicKey());
            if (state == null) {
                changes.add(addition(peer, endpoint(byNode.get(peer.id())), peer.hadSession()));
            } else {
                changes.addAll(change(peer, state, holdsEndpoints));
            }
        }
        // Last, so that the allowed IPs of a peer with a new key are never unrouted.
        unwanted.keySet().forEach(key -> changes.add(PeerConfig.removal(key)));
        return changes;
    }

    private static @Nullable Endpoint endpoint(@Nullable PeerState state) {
        return state == null || state.endpoint() == null ? null : state.endpoint().withoutSource();
    }

    /// @param former its endpoint under its previous key
    private static PeerConfig addition(DesiredPeer peer, @Nullable Endpoint former, boolean wake) {
        PeerConfig config =
                PeerConfig.of(peer.publicKey())
                        .withPresharedKey(peer.presharedKey())
                        .withAllowedIps(peer.allowedIps())
                        .withPersistentKeepalive(
                                wake ? WAKING_KEEPALIVE : peer.persistentKeepalive());
        Endpoint endpoint = peer.endpoint() == null ? former : peer.endpoint();
        return endpoint == null ? config : config.withEndpoint(endpoint);
    }

    private static List<PeerConfig> change(
            DesiredPeer peer, PeerState state, boolean holdsEndpoints) {
        PeerConfig nothing = PeerConfig.of(peer.publicKey()).updatingOnly();
        PeerConfig change = nothing;
        Endpoint endpoint = peer.endpoint();
        if (endpoint != null && !endpoint.equals(endpoint(state))) {
            // Adding the peer again starts a new session without WireGuard's delay of 15 s.
            if (peer.newSession().appliesTo(state, holdsEndpoints)) {
                return List.of(PeerConfig.removal(peer.publicKey()), addition(peer, null, true));
            }
            change = change.withEndpoint(endpoint);
        }
        if (!peer.presharedKey().equals(state.presharedKey())) {
            change = change.withPresharedKey(peer.presharedKey());
        }
        if (peer.persistentKeepalive() != state.persistentKeepalive()) {
            change = change.withPersistentKeepalive(peer.persistentKeepalive());
        }
        List<IpPrefix> removed = without(state.allowedIps(), peer.allowedIps());
        List<IpPrefix> added = without(peer.allowedIps(), state.allowedIps());
        if (!removed.isEmpty() || !added.isEmpty()) {
            change = change.changingAllowedIps(removed, added);
        }
        return change.equals(nothing) ? List.of() : List.of(change);
    }

    private static List<IpPrefix> without(List<IpPrefix> all, List<IpPrefix> some) {
        if (all.equals(some)) {
            return List.of();
        }
        Set<IpPrefix> rest = new HashSet<>(all);
        rest.removeAll(new HashSet<>(some));
        return rest.stream().sorted().toList();
    }
}
