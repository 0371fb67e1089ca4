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
            List<PeerWish> wished,
            List<PeerState> actual,
            Map<NodeId, PeerState> byNode,
            EndpointTrials trials,
            boolean holdsEndpoints,
            Instant now) {
        PeerPlan plan = new PeerPlan(trials, holdsEndpoints, now);
        Map<PublicKey, PeerState> present = new HashMap<>();
        actual.forEach(peer -> present.put(peer.publicKey(), peer));
        Set<PublicKey> wanted = new HashSet<>();
        wished.forEach(peer -> wanted.add(peer.publicKey()));
        trials.begin(wished.stream().map(PeerWish::id).collect(Collectors.toSet()));

        List<PeerConfig> changes = new ArrayList<>();

        for (PeerWish wish : wished) {
            PeerState state = present.get(wish.publicKey());
            if (state == null) {
                changes.add(plan.addition(wish, byNode.get(wish.id())));
            } else {
                changes.addAll(plan.change(wish, state));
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

    private PeerConfig addition(PeerWish wish, @Nullable PeerState former) {
        Endpoint endpoint =
                former == null
                        ? trials.first(wish.id(), wish.candidates(), now)
                        : trials.afterKeyChange(wish.id(), former, wish.candidates(), now);
        return addition(wish, endpoint, trials.isAwaited(wish.id(), now));
    }

    private static PeerConfig addition(
            PeerWish wish, @Nullable Endpoint endpoint, boolean awaited) {
        PeerConfig peer =
                PeerConfig.of(wish.publicKey())
                        .withPresharedKey(wish.presharedKey())
                        .withAllowedIps(wish.allowedIps())
                        .withPersistentKeepalive(
                                awaited ? WAKING_KEEPALIVE : wish.persistentKeepalive());
        return endpoint == null ? peer : peer.withEndpoint(endpoint);
    }

    private List<PeerConfig> change(PeerWish wish, PeerState state) {
        PeerConfig nothing = PeerConfig.of(wish.publicKey()).updatingOnly();
        PeerConfig change = nothing;
        if (!wish.presharedKey().equals(state.presharedKey())) {
            change = change.withPresharedKey(wish.presharedKey());
        }
        if (wish.persistentKeepalive() != state.persistentKeepalive()) {
            change = change.withPersistentKeepalive(wish.persistentKeepalive());
        }
        List<IpPrefix> taken = without(state.allowedIps(), wish.allowedIps());
        List<IpPrefix> given = without(wish.allowedIps(), state.allowedIps());
        if (!taken.isEmpty() || !given.isEmpty()) {
            change = change.changingAllowedIps(taken, given);
        }
        Endpoint endpoint = trials.next(wish.id(), state, wish.candidates(), now);
        if (endpoint != null && needsSession(endpoint, state)) {
            return List.of(PeerConfig.removal(wish.publicKey()), addition(wish, endpoint, true));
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
