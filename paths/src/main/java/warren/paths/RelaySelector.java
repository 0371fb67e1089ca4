// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.paths.Peer.Summary;

/// Selects the relays that this node registers with, announces and uses for each peer.
final class RelaySelector {
    /// How many members are tried as relays at once.
    private static final int SEARCHED = 4;

    private final Relays relays;
    private final RelayEndpoints endpoints;
    private final NavigableMap<NodeId, Peer> peers;
    private List<NodeId> announced = List.of();
    private Map<NodeId, Endpoint> usable = Map.of();

    /// When to withdraw the announced relays; null while there are none, or they are needed.
    private @Nullable PathTime withdrawalAt;

    private boolean withdrawn;

    /// @param peers a live view, which this class only reads
    RelaySelector(Relays relays, RelayEndpoints endpoints, NavigableMap<NodeId, Peer> peers) {
        this.relays = relays;
        this.endpoints = endpoints;
        this.peers = peers;
    }

    /// The relays to announce in this node's record.
    List<NodeId> announced() {
        return announced;
    }

    /// The entry points whose relays answer over WebSocket, but not at their UDP port.
    Set<NodeId> closedPorts() {
        return usable.keySet().stream()
                .flatMap(id -> Stream.ofNullable(peers.get(id)))
                .filter(it -> it.summary().relayPort() == RelayPort.CLOSED)
                .map(Peer::id)
                .collect(Collectors.toSet());
    }

    /// Adopts the relays in this node's record while none are selected. After a withdrawal, the
    /// record is merely out of date.
    void adopt(List<NodeId> inRecord) {
        announced = announced.isEmpty() && !withdrawn ? inRecord : announced;
    }

    /// Whether [#select] is due although no peer has changed.
    boolean isStale(PathTime now) {
        return !relays.usable().equals(usable) || isWithdrawalDue(now);
    }

    private boolean isWithdrawalDue(PathTime now) {
        return withdrawalAt != null && now.hasReached(withdrawalAt);
    }

    /// Withdraws relays that have been unused for long. While none of them replies, they are kept:
    /// only members outside a NAT can tell this node that it is behind one.
    private void withdrawIfUnused(PathTime now) {
        if (announced.stream().noneMatch(relays::isUsable)
                || peers.values().stream().anyMatch(RelaySelector::needsRelay)) {
            withdrawalAt = null;
        } else if (withdrawalAt == null) {
            withdrawalAt = now.plus(Timings.UNUSED_RELAY);
        } else if (isWithdrawalDue(now)) {
            withdrawalAt = null;
            announced = List.of();
            withdrawn = true;
        }
    }

    private static boolean needsRelay(Peer peer) {
        Summary path = peer.summary();
        boolean running = peer.endpoints().alive() || path.health() == TunnelHealth.WITHOUT_AGENT;
        PathKind kind = path.kind();
        boolean indirect = kind != null && !kind.isDirectUdp() && kind != PathKind.WEBSOCKET_CLIENT;
        return path.outside() != null || path.cutOff() || (running && indirect);
    }

    /// Decides which relays to register with. A node behind NAT registers with all that others
    /// announce, so that they can reach it there. Any other node does so when it needs a relay
    /// itself.
    void select(NodeId self, PathTime now) {
        withdrawIfUnused(now);
        List<NodeId> others = new ArrayList<>();
        boolean needed = !announced.isEmpty();
        for (Peer peer : peers.values()) {
            others.addAll(peer.endpoints().relays());
            needed |= !peer.summary().isDirect() && !peer.endpoints().relays().isEmpty();
        }
        Set<NodeId> wanted = new HashSet<>(announced);
        if (needed) {
            wanted.addAll(others);
        }
        Set<NodeId> entryPoints = connectedEntryPoints();
        List<NodeId> candidates =
                new ArrayList<>(Relays.ranked(self, outsideNat(), others, peers.size()));
        List<NodeId> searched = new ArrayList<>(candidates.stream().limit(SEARCHED).toList());
        if (entryPoints.isEmpty() && searched.stream().allMatch(relays::isSilent)) {
            Set<NodeId> reserve = reserve();
            candidates.forEach(reserve::remove);
            List<NodeId> ranked = Relays.ranked(self, reserve, others, peers.size());
            candidates.addAll(ranked);
            ranked.stream().limit(SEARCHED).forEach(searched::add);
        }
        if (announced.size() < NodeContent.MAX_RELAYS) {
            wanted.addAll(searched);
        }
        candidates.addAll(Relays.ranked(self, entryPoints, others, peers.size()));
        wanted.addAll(entryPoints);
        wanted.retainAll(peers.keySet());
        Map<NodeId, Endpoint> at = new HashMap<>();
        Set<NodeId> overWebSocket = new HashSet<>(entryPoints);
        for (NodeId each : wanted) {
            Peer peer = Objects.requireNonNull(peers.get(each));
            Summary relay = peer.summary();
            if (relay.isDirect() && relay.kind() != PathKind.WEBSOCKET_CLIENT) {
                Endpoint tunnel = Objects.requireNonNull(relay.at());
                if (relay.relayPort() != RelayPort.OPEN) {
                    tunnel = peer.endpoints().overWebSocket();
                    overWebSocket.add(each);
                }
                at.put(each, endpoints.add(each, tunnel, peer.endpoints().alive()));
            }
        }
        relays.want(wanted, at, overWebSocket, now);
        // Without UDP, a relay on the same LAN still replies, but reaches nobody else.
        Collection<NodeId> allowed = entryPoints.isEmpty() ? peers.keySet() : candidates;
        announced =
                relays.choose(announced.stream().filter(allowed::contains).toList(), candidates);
        usable = relays.usable();
        endpoints.confirm(usable);
    }

    List<Endpoint> relaysTo(NodeId self, Peer peer) {
        if (peer.summary().isDirect() || usable.isEmpty()) {
            return List.of();
        }
        Set<NodeId> both = new HashSet<>(peer.endpoints().relays());
        both.addAll(announced);
        // Entry points first, because a node without UDP reaches no other relay.
        List<NodeId> entryPoints = both.stream().filter(this::isEntryPoint).toList();
        entryPoints.forEach(both::remove);
        return Stream.of(entryPoints, both)
                .flatMap(it -> relays.of(self, peer.id(), it).stream())
                .toList();
    }

    /// The new endpoint of the peer's relay, if this node's registration there has moved from UDP
    /// to WebSocket or back; otherwise null. A relay ignores packets from a former registration.
    @Nullable Endpoint movedRelay(Peer peer) {
        Summary path = peer.summary();
        Endpoint registered = path.relay() == null ? null : usable.get(path.relay());
        boolean moved =
                registered != null
                        && PathKind.usesWebSocket(peer.kind(registered))
                                != PathKind.usesWebSocket(path.kind());
        return moved ? registered : null;
    }

    private boolean isEntryPoint(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && peer.endpoints().entryPoint();
    }

    /// Those that this node reaches over WebSocket.
    private Set<NodeId> connectedEntryPoints() {
        return peers.values().stream()
                .filter(it -> it.summary().kind() == PathKind.WEBSOCKET)
                .map(Peer::id)
                .collect(Collectors.toSet());
    }

    private static boolean isReachedByUdp(Peer peer) {
        return peer.summary().isDirect()
                && peer.endpoints().alive()
                && !PathKind.usesWebSocket(peer.summary().kind());
    }

    /// The preferred relays of a node behind NAT: the members outside its NAT, which other nodes
    /// there also reach, unless they need relays themselves.
    private Set<NodeId> outsideNat() {
        return peers.values().stream()
                .filter(it -> it.summary().outside() != null && it.endpoints().relays().isEmpty())
                .filter(RelaySelector::isReachedByUdp)
                .map(Peer::id)
                .collect(Collectors.toSet());
    }

    /// The members to ask if no preferred relay answers, or if there is none, as for a node without
    /// NAT. Any directly reachable member qualifies, but only while another is unreachable.
    private Set<NodeId> reserve() {
        List<Peer> cutOff = peers.values().stream().filter(it -> it.summary().cutOff()).toList();
        Set<NodeId> reserve = new HashSet<>();
        if (!cutOff.isEmpty()) {
            peers.values().stream()
                    .filter(RelaySelector::isReachedByUdp)
                    .forEach(it -> reserve.add(it.id()));
        }
        if (cutOff.size() == 1) {
            // That member may still answer probes, but it cannot be the relay to itself.
            reserve.remove(cutOff.getFirst().id());
        }
        return reserve;
    }
}
