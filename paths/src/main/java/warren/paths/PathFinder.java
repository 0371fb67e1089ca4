// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.port.FixedPorts;

/// Holds the [Peer]s. Sends the probes that they and the [Relays] want, delivers the replies and
/// builds the [PathSnapshot].
///
/// It visits up to a thousand peers several times a second, so what depends on all of them is
/// recomputed only when the summary of one has changed.
final class PathFinder {
    interface Outbox {
        /// Sends a probe and returns its counter, or -1 if the peer has no key yet.
        ///
        /// @param length of the UDP payload
        long send(Peer peer, Endpoint to, int hops, int length);
    }

    private final PathTime startedAt;
    private final NavigableMap<NodeId, Peer> peers = new TreeMap<>();
    private final Relays relays = new Relays();
    private final RelayEndpoints relayEndpoints = new RelayEndpoints();
    private final RelaySelector selector = new RelaySelector(relays, relayEndpoints, peers);
    private final Consumer<PathEvent> events;
    private final EntryPoints entryPoints;
    private final PathRequests requests;
    private final TunnelChecker checker;
    private final VxlanChecker vxlanChecker;
    private final FilterWatch filterWatch;
    private @Nullable Topology topology;
    private PathSnapshot snapshot = PathSnapshot.NONE;
    private @Nullable WebSocketNeeds webSockets;

    /// Whether [#recompute] has work that no summary shows.
    private boolean changed;

    private PathTime recomputeAt;
    private PathTime trustKnownAt;

    PathFinder(Outbox outbox, EchoOutbox echoes, Consumer<PathEvent> events, PathTime now) {
        this.events = events;
        this.entryPoints = new EntryPoints(new EntryOutbox(), relays, now);
        this.requests = new PathRequests(outbox, echoes);
        this.checker = new TunnelChecker(requests, entryPoints::requestChecks, now);
        this.vxlanChecker = new VxlanChecker(requests, now);
        this.filterWatch = new FilterWatch(requests, now);
        this.startedAt = now;
        this.recomputeAt = now;
        this.trustKnownAt = now;
    }

    Collection<Peer> peers() {
        return peers.values();
    }

    @Nullable Peer peer(NodeId id) {
        return peers.get(id);
    }

    PathSnapshot snapshot() {
        return snapshot;
    }

    /// Null until a run has seen the tunnel's endpoints, which may depend on the connections.
    @Nullable WebSocketNeeds webSockets() {
        return webSockets;
    }

    void entryPointPassed(NodeId id, PathTime now) {
        entryPoints.passed(id, now);
    }

    void updateTopology(Topology next, PathTime now) {
        Topology before = topology;
        topology = next;
        changed = true;
        if (!(before == null ? List.of() : before.trusted()).containsAll(next.trusted())) {
            trustKnownAt = now.plus(Timings.TRUST_SPREAD);
        }
        selector.adopt(next.relays());
        peers.keySet()
                .retainAll(
                        next.members().stream().map(PeerEndpoints::id).collect(Collectors.toSet()));
        for (PeerEndpoints member : next.members()) {
            Peer peer = peers.computeIfAbsent(member.id(), _ -> newPeer(next, member, now));
            if (member.alive() && !peer.endpoints().alive()) {
                relays.revived(member.id(), now);
            }
            peer.update(next, member, PathTime.later(trustKnownAt, now), now);
        }
        entryPoints.update(peers.values(), next.relays(), now);
        if (before != null
                && !before.underlay().ownAddresses().equals(next.underlay().ownAddresses())) {
            relays.reregister(now); // this node has moved, and must register its new address
            peers.values().forEach(peer -> peer.path().retrySoon(now));
        }
    }

    private Peer newPeer(Topology with, PeerEndpoints member, PathTime now) {
        NodeId id = member.id();
        Transitions transitions =
                (from, to, reason) -> events.accept(new PathEvent.Transition(id, from, to, reason));
        return new Peer(with, member, relayEndpoints, transitions, now);
    }

    /// Takes the tunnel's peers, and updates the snapshot at once.
    void observe(Map<NodeId, PeerState> states, Instant wallTime, PathTime now) {
        relayEndpoints.clear();
        peers.values().forEach(peer -> addRelayEndpoints(peer.endpoints(), states.get(peer.id())));
        peers.values().forEach(peer -> peer.observe(states.get(peer.id()), wallTime, now));
        changed |= renew(now);
        if (changed) {
            snapshot = describe(now);
        }
    }

    private void addRelayEndpoints(PeerEndpoints member, @Nullable PeerState state) {
        NodeId id = member.id();
        member.direct().forEach(at -> relayEndpoints.add(id, at, member.alive()));
        if (member.entryPoint()) {
            relayEndpoints.add(id, member.overWebSocket(), member.alive());
        }
        Endpoint current = state == null ? null : state.endpoint();
        if (current != null && !member.direct().contains(current)) {
            relayEndpoints.add(id, current, member.alive());
        }
    }

    void applied(PathSnapshot written, PathTime now) {
        for (Peer peer : peers.values()) {
            PathSnapshot.Path path = written.paths().get(peer.id());
            if (path != null && path.switchTo() != null) {
                peer.path().written(path.switchTo(), now);
            }
        }
    }

    /// Notes to which peers the kernel's routes use VXLAN, and returns whether to call [#run] now.
    boolean routed(Predicate<NodeId> usesVxlan) {
        boolean any = false;
        for (Peer peer : peers.values()) {
            VxlanPath vxlan = peer.vxlan();
            if (vxlan != null) {
                vxlan.setRouted(usesVxlan.test(peer.id()));
                any = true;
            }
        }
        return any;
    }

    /// Whether to ignore a peer's probes and replies from an endpoint. While a filter keeps this
    /// node on WebSocket, only the paths to entry points are retried. Every other peer would
    /// interrupt its traffic to learn the same, and older releases take a probe reply for a working
    /// path.
    boolean ignores(Peer peer, Endpoint from) {
        return peer.path().kind() == PathKind.WEBSOCKET_RELAY
                && !peer.health().health().isFailure()
                && !isInsideTunnel(peer, from)
                && peer.kind(from.withoutSource()) == PathKind.FAR
                && entryPoints.isUdpFiltered();
    }

    /// Handles the reply to an echo request, and returns whether to call [#run] now.
    ///
    /// @param addresses see [EchoOutbox.Receiver]
    boolean echoed(long number, List<IpAddress> addresses, PathTime now) {
        return requests.echoed(number, addresses, now);
    }

    /// See [TunnelChecker#isAlerted].
    boolean isAlerted(PathTime now) {
        return checker.isAlerted(now);
    }

    /// The length field for the reply to a peer's probe.
    static int replyLength(Peer peer, int length, PathTime now) {
        return length == ProbeLengths.ALERT && peer.path().activity().isReceiving(now)
                ? ProbeLengths.RECEIVING
                : length;
    }

    /// Handles a peer's probe, and returns whether to call [#run] now.
    boolean probedBy(Peer peer, Endpoint from, int length, PathTime now) {
        VxlanPath vxlan = peer.vxlan();
        if (length == ProbeLengths.ALERT) {
            checker.alerted(peer, now);
            if (vxlan != null) {
                vxlan.request(now);
            }
            boolean found = peer.path().alertedFrom(from.withoutSource(), now);
            return found || peer.health().check() == null;
        }
        if (length == ProbeLengths.VXLAN && vxlan != null) {
            vxlan.probed(now);
            return !vxlan.isOpen();
        }
        // A relay only verifies this node's endpoint, and a WebSocket client chooses for itself.
        if (!peer.kind(from.withoutSource()).isDirectUdp()) {
            return false;
        }
        if (!isInsideTunnel(peer, from)) {
            return peer.path().probedFrom(from.withoutSource(), now);
        }
        peer.path().called(now).forEach(at -> reach(peer, at, 0));
        return peer.path().isRelayed();
    }

    /// Whether a probe from this endpoint came through the tunnel.
    boolean isInsideTunnel(Peer peer, Endpoint from) {
        return from.address().equals(inside(peer));
    }

    private IpAddress inside(Peer peer) {
        return NodeAddress.of(Objects.requireNonNull(topology).cluster(), peer.id());
    }

    /// Handles the reply to any probe, and returns whether to call [#run] now.
    boolean answered(Peer peer, Probe reply, Endpoint from, PathTime now) {
        Endpoint at = from.withoutSource();
        // Only the reply to a pending request may change the endpoint, since others may be replays.
        if (at.equals(peer.path().current())) {
            changed |= peer.reached(at, Objects.requireNonNull(reply.seen()), now);
        }
        return requests.probeAnswered(peer, reply, now);
    }

    /// Takes [PathClock#lagNanos], and returns whether to call [#run] now.
    boolean clockLags(long lagNanos, PathTime now) {
        return relays.clockLags(lagNanos) && now.hasReached(relays.dueAt(now));
    }

    /// Sends the probes that are due, and returns when to call again.
    PathTime run(PathTime now) {
        for (Map.Entry<NodeId, Endpoint> due : relays.dueProbes(now).entrySet()) {
            Peer relay = peers.get(due.getKey());
            if (relay != null) { // or it has just left
                register(relay, due.getValue());
            }
        }
        checker.run(peers.values(), now);
        vxlanChecker.run(peers.values(), now);
        filterWatch.run(peers.values(), now);
        entryPoints.run(peers.values(), now);
        webSockets = topology == null ? null : entryPoints.needs();
        Set<Endpoint> inUse = new HashSet<>();
        for (Peer peer : peers.values()) {
            probe(peer, now);
            if (peer.path().activity().isBusy(now)) {
                inUse.addAll(peer.path().activeRelays());
            }
        }
        relays.use(inUse, now);
        if (now.isBefore(recomputeAt)) {
            return PathTime.earlier(recomputeAt, dueAt(now));
        }
        recomputeAt = now.plus(peers.size() * Timings.RUN_PAUSE_PER_PEER);
        boolean unadvertised = snapshot.nat() != null && !snapshot.nat().advertised();
        if ((renew(now) || selector.isStale(now) || changed || unadvertised) && topology != null) {
            recompute(topology.self(), now);
        }
        return dueAt(now);
    }

    private void probe(Peer peer, PathTime now) {
        EndpointSearch.Round round = peer.path().next(now);
        round.direct().forEach(at -> reach(peer, at, round.hops()));
        // The peer answers a call from its current endpoints, which this node must have probed.
        if (round.call() && peer.path().isUpToDate(peer.endpoints())) {
            call(peer);
        }
    }

    /// Tests an endpoint of the peer's tunnel.
    ///
    /// @param hops the probe's TTL; 0 for the default
    private void reach(Peer peer, Endpoint to, int hops) {
        requests.probe(
                peer,
                to,
                hops == 0 ? ProbeOutbox.HOPS : hops,
                Probe.LENGTH,
                (reply, now) -> {
                    changed |= peer.reached(to, Objects.requireNonNull(reply.seen()), now);
                    entryPoints.answered(peer, to, now);
                    return true;
                });
    }

    /// Asks the peer, through the tunnel, to probe this node.
    private void call(Peer peer) {
        Endpoint to = Endpoint.of(inside(peer), FixedPorts.INSIDE_TUNNEL);
        requests.probe(
                peer,
                to,
                Probe.LENGTH,
                (_, now) -> {
                    peer.path().callReplied(now);
                    entryPoints.answered(peer, to, now);
                    return true;
                });
    }

    /// Asks a member to relay to this node.
    private void register(Peer relay, Endpoint at) {
        requests.probe(
                relay,
                at,
                Probe.LENGTH,
                (reply, now) -> {
                    relays.answered(relay.id(), at, now);
                    entryPoints.registered(relay.id(), at);
                    Endpoint tunnel = relay.path().current();
                    boolean moved = relay.registered(Objects.requireNonNull(reply.seen()));
                    if (moved && tunnel != null && relay.summary().isDirect()) {
                        // This node's NAT mapping has changed, and other members need the new one.
                        reach(relay, tunnel, 0);
                    }
                    return true;
                });
    }

    private PathTime dueAt(PathTime now) {
        PathTime next = PathTime.earlier(now.plus(Timings.LONGEST_RUN_PAUSE), relays.dueAt(now));
        for (Peer peer : peers.values()) {
            next = PathTime.earlier(next, peer.path().dueAt(now));
        }
        next = filterWatch.dueAt(vxlanChecker.dueAt(next));
        return checker.dueAt(entryPoints.dueAt(next, now));
    }

    /// Updates all summaries, and returns whether one has changed.
    private boolean renew(PathTime now) {
        boolean any = false;
        for (Peer peer : peers.values()) {
            Peer.Summary before = peer.summary();
            if (peer.renew(now)) {
                PathChanges.report(peer, before, events);
                any = true;
            }
        }
        return any;
    }

    /// Selects relays, tells each peer which it may use, and updates the snapshot.
    private void recompute(NodeId self, PathTime now) {
        selector.select(self, now);
        boolean anyMoved = false;
        for (Peer peer : peers.values()) {
            peer.path().update(peer.endpoints(), selector.relaysTo(self, peer), now);
            NodeId relay = peer.summary().relay();
            if (relay != null && !peers.containsKey(relay)) {
                peer.path().relayDeparted(now);
            }
            Endpoint moved = selector.movedRelay(peer);
            if (moved != null && peer.endpoints().alive()) {
                peer.path().fallBackTo(moved, "the registration with the relay has moved", now);
                anyMoved = true;
            }
        }
        changed = anyMoved && renew(now);
        snapshot = describe(now);
    }

    private PathSnapshot describe(PathTime now) {
        Map<NodeId, PathSnapshot.Path> paths = new HashMap<>();
        peers.forEach((id, peer) -> paths.put(id, peer.describe()));
        List<Endpoint> seen =
                peers.values().stream()
                        .flatMap(it -> Stream.ofNullable(it.summary().outside()))
                        .toList();
        boolean denied = peers.values().stream().anyMatch(Peer::seesNoNat);
        boolean advertised =
                !selector.announced().isEmpty() || now.since(startedAt) >= Timings.FIRST_ENDPOINT;
        LocalNat nat = LocalNat.of(seen, denied, advertised);
        return new PathSnapshot(paths, selector.announced(), nat, selector.closedPorts());
    }

    private final class EntryOutbox implements EntryPoints.Outbox {
        @Override
        public void probe(Peer entryPoint, Endpoint to) {
            reach(entryPoint, to, 0);
        }

        @Override
        public void probe(
                Peer entryPoint, Endpoint to, int length, PathRequests.ProbeHandler handler) {
            requests.probe(entryPoint, to, length, handler);
        }

        @Override
        public void register(Peer entryPoint, Endpoint relay) {
            PathFinder.this.register(entryPoint, relay);
        }

        @Override
        public void call(Peer entryPoint) {
            PathFinder.this.call(entryPoint);
        }

        @Override
        public void test(NodeId entryPoint, boolean rejoin) {
            events.accept(new PathEvent.TestDue(entryPoint, rejoin));
        }
    }
}
