// SPDX-License-Identifier: Apache-2.0
package warren.agent.probe;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import warren.agent.path.Relays;
import warren.agent.probe.TrackedPeer.Summary;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.tunnel.relay.RelayOptions;

/// Selects the relays that this node registers with, announces and uses for each peer. Confined to
/// the `paths` loop.
final class RelaySelector {

    /// How many members are tried as relays at once.
    private static final int SEARCHED = 4;

    private final Relays relays;
    private final NavigableMap<NodeId, TrackedPeer> peers;
    private List<NodeId> named = List.of();
    private Map<NodeId, Endpoint> usable = Map.of();

    /// @param peers a live view, which this class only reads
    RelaySelector(Relays relays, NavigableMap<NodeId, TrackedPeer> peers) {
        this.relays = relays;
        this.peers = peers;
    }

    /// The relays to announce in this node's record.
    List<NodeId> named() {
        return named;
    }

    /// Adopts the relays in this node's record while none are selected.
    void adopt(List<NodeId> announced) {
        named = named.isEmpty() ? announced : named;
    }

    /// Whether the usable relays have changed since the last [#select].
    boolean isStale() {
        return !relays.usable().equals(usable);
    }

    /// Has relays forward to this node. A node behind a NAT registers at all that others name, so
    /// that they reach it there. Any other does when it needs a relay itself.
    void select(NodeId self, long nowNanos) {
        List<NodeId> others = new ArrayList<>();
        boolean needed = !named.isEmpty();
        for (TrackedPeer peer : peers.values()) {
            others.addAll(peer.reach().relays());
            needed |= !peer.summary().isDirect() && !peer.reach().relays().isEmpty();
        }
        Set<NodeId> wanted = new HashSet<>(named);
        if (needed) {
            wanted.addAll(others);
        }
        List<NodeId> candidates = Relays.ranked(self, able(), others, peers.size());
        if (named.size() < NodeContent.MAX_RELAYS) {
            candidates.stream().limit(SEARCHED).forEach(wanted::add);
        }
        wanted.retainAll(peers.keySet());
        Map<NodeId, Endpoint> at = new HashMap<>();
        for (NodeId each : wanted) {
            Summary relay = Objects.requireNonNull(peers.get(each)).summary();
            if (relay.isDirect()) {
                IpAddress address = Objects.requireNonNull(relay.at()).address();
                at.put(each, Endpoint.of(address, RelayOptions.PORT));
            }
        }
        relays.want(wanted, at, nowNanos);
        named = relays.choose(named.stream().filter(peers::containsKey).toList(), candidates);
        usable = relays.usable();
    }

    List<Endpoint> relaysTo(NodeId self, TrackedPeer peer) {
        if (peer.summary().isDirect() || usable.isEmpty()) {
            return List.of();
        }
        Set<NodeId> both = new HashSet<>(peer.reach().relays());
        both.addAll(named);
        return relays.of(self, peer.reach().id(), both);
    }

    /// The members that may forward for this node: those beyond its NAT, which others there reach
    /// too, unless they need relays themselves. Without a NAT, a node needs relays only if it does
    /// not reach a member that others do. Then any may do.
    private Set<NodeId> able() {
        Set<NodeId> beyond = new HashSet<>();
        Set<NodeId> direct = new HashSet<>();
        boolean cutOff = false;
        for (TrackedPeer peer : peers.values()) {
            cutOff |= peer.summary().cutOff();
            if (peer.summary().isDirect() && peer.reach().alive()) {
                direct.add(peer.reach().id());
                if (peer.summary().outside() != null && peer.reach().relays().isEmpty()) {
                    beyond.add(peer.reach().id());
                }
            }
        }
        return beyond.isEmpty() && cutOff ? direct : beyond;
    }
}
