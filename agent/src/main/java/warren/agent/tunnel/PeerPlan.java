// SPDX-License-Identifier: Apache-2.0
package warren.agent.tunnel;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.path.EndpointTrials;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PeerState;
import warren.net.PublicKey;
import warren.tunnel.relay.RelayOptions;

/// The changes that make a device's peers what they should be; none where nothing differs. At which
/// endpoint a peer is tried is the [EndpointTrials]' to say.
public final class PeerPlan {
    /// Seconds; only until the next changes. The first keepalive leaves at once.
    private static final int WAKING_KEEPALIVE = 25;

    private final EndpointTrials trials;
    private final boolean holdsEndpoints;
    private final Instant now;

    private PeerPlan(EndpointTrials trials, boolean holdsEndpoints, Instant now) {
        this.trials = trials;
        this.holdsEndpoints = holdsEndpoints;
        this.now = now;
    }

    /// @param byNode each node's peer in the device, which may still have its previous key
    /// @param holdsEndpoints see [Tunnel#holdsEndpoints]
    public static List<PeerConfig> changes(
            List<DesiredPeer> desired,
            List<PeerState> actual,
            Map<NodeId, PeerState> byNode,
            EndpointTrials trials,
            boolean holdsEndpoints,
            Instant now) {
        PeerPlan plan = new PeerPlan(trials, holdsEndpoints, now);
        Map<PublicKey, PeerState> present = new HashMap<>();
        actual.forEach(peer -> present.put(peer.publicKey(), peer));
        Set<PublicKey> wanted = new HashSet<>();
        desired.forEach(peer -> wanted.add(peer.publicKey()));
        trials.begin(desired.stream().map(DesiredPeer::id).collect(Collectors.toSet()));

        List<PeerConfig> changes = new ArrayList<>();

        for (DesiredPeer peerWanted : desired) {
            PeerState state = present.get(peerWanted.publicKey());
            if (state == null) {
                changes.add(plan.addition(peerWanted, byNode.get(peerWanted.id())));
            } else {
                changes.addAll(plan.change(peerWanted, state));
            }
        }
        // Last, so that the allowed IPs of a peer with a new key are never unrouted.
        for (PeerState peer : actual) {
            if (!wanted.contains(peer.publicKey())) {
                changes.add(PeerConfig.removal(peer.publicKey()));
            }
        }
        return changes;
    }

    private PeerConfig addition(DesiredPeer peerWanted, @Nullable PeerState former) {
        Endpoint endpoint =
                former == null
                        ? trials.first(peerWanted.id(), peerWanted.candidates(), now)
                        : trials.afterKeyChange(
                                peerWanted.id(), former, peerWanted.candidates(), now);
        return addition(peerWanted, endpoint, trials.isAwaited(peerWanted.id(), now));
    }

    private static PeerConfig addition(
            DesiredPeer peerWanted, @Nullable Endpoint endpoint, boolean awaited) {
        PeerConfig peer =
                PeerConfig.of(peerWanted.publicKey())
                        .withPresharedKey(peerWanted.presharedKey())
                        .withAllowedIps(peerWanted.allowedIps())
                        .withPersistentKeepalive(
                                awaited ? WAKING_KEEPALIVE : peerWanted.persistentKeepalive());
        return endpoint == null ? peer : peer.withEndpoint(endpoint);
    }

    private List<PeerConfig> change(DesiredPeer peerWanted, PeerState state) {
        PeerConfig nothing = PeerConfig.of(peerWanted.publicKey()).updatingOnly();
        PeerConfig change = nothing;
        if (!peerWanted.presharedKey().equals(state.presharedKey())) {
            change = change.withPresharedKey(peerWanted.presharedKey());
        }
        if (peerWanted.persistentKeepalive() != state.persistentKeepalive()) {
            change = change.withPersistentKeepalive(peerWanted.persistentKeepalive());
        }
        List<IpPrefix> taken = without(state.allowedIps(), peerWanted.allowedIps());
        List<IpPrefix> given = without(peerWanted.allowedIps(), state.allowedIps());
        if (!taken.isEmpty() || !given.isEmpty()) {
            change = change.changingAllowedIps(taken, given);
        }
        Endpoint endpoint = trials.next(peerWanted.id(), state, peerWanted.candidates(), now);
        if (endpoint != null && needsSession(endpoint, state)) {
            return List.of(
                    PeerConfig.removal(peerWanted.publicKey()),
                    addition(peerWanted, endpoint, true));
        }
        if (endpoint != null) {
            change = change.withEndpoint(endpoint);
        }
        return change.equals(nothing) ? List.of() : List.of(change);
    }

    /// Whether a change of endpoint needs a new session. It begins at once if the peer is added
    /// anew, and otherwise after 15 s. A relay forwards only sessions that began through it. And
    /// the kernel would learn the former endpoint again from packets of the old session.
    private boolean needsSession(Endpoint next, PeerState state) {
        Endpoint before = state.endpoint();
        return (next.port() == RelayOptions.PORT || !holdsEndpoints)
                && state.lastHandshake() != null
                && (before == null || !next.equals(before.withoutSource()));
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
