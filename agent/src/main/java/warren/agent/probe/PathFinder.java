// SPDX-License-Identifier: Apache-2.0
package warren.agent.probe;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import warren.agent.firewall.NftRuleset;
import warren.agent.host.ProbeSocket;
import warren.agent.path.PathSnapshot;
import warren.agent.path.PeerEndpoints;
import warren.agent.path.PeerPath;
import warren.agent.path.Relays;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;

/// Finds how each peer is reached: directly, or through a member that forwards. Sends the questions
/// that [PeerPath] and [Relays] ask for, and tells them the answers. Confined to the `paths` loop.
///
/// It looks at all peers several times a second, and there may be a thousand. What follows from all
/// of them together it works out only when the summary of one has changed.
final class PathFinder {

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The pause, for each peer, between two times that something is worked out from all of them.
    /// That takes about a hundredth of it.
    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final int MAX_PENDING = 10_000;

    /// What this node knows of itself and the others, by records and links.
    ///
    /// @param named the relays in its own record
    /// @param own whether an address is one of its own
    /// @param near whether an address is on one of its links
    record Topology(
            NodeId self,
            List<NodeId> named,
            Predicate<IpAddress> own,
            Predicate<IpAddress> near,
            List<PeerEndpoints> members) {}

    /// Sends a small question.
    interface Outbox {
        /// @return its counter, or -1 if the peer has no key yet
        long ask(NodeId peer, Endpoint to, int hops);
    }

    /// What a question is for.
    private enum Purpose {
        /// To reach the peer's tunnel there.
        REACH,
        /// To have the peer forward to this node.
        REGISTER,
        /// To have the peer ask this node. It goes through the tunnel.
        CALL
    }

    private record PendingProbe(NodeId peer, Endpoint to, Purpose purpose) {}

    private final ClusterId cluster;
    private final Outbox outbox;
    private final Relays relays = new Relays();
    private final NavigableMap<NodeId, TrackedPeer> peers = new TreeMap<>();
    private final RelaySelector selector = new RelaySelector(relays, peers);
    private final PathReporter reporter;
    private final Map<Long, PendingProbe> pending = BoundedMap.byAge(MAX_PENDING);
    private Topology topology =
            new Topology(new NodeId(0, 0), List.of(), _ -> true, _ -> true, List.of());
    private PathSnapshot snapshot = PathSnapshot.NONE;

    /// Whether [#updateTopology] was called, or another endpoint answered, since the last
    /// [#arrange].
    private boolean changed;

    private long arrangeNanos;

    PathFinder(ClusterId cluster, Outbox outbox, long nowNanos) {
        this.cluster = cluster;
        this.outbox = outbox;
        this.reporter = new PathReporter(peers, nowNanos);
    }

    void updateTopology(Topology now, long nowNanos) {
        topology = now;
        changed = true;
        selector.adopt(now.named());
        peers.keySet()
                .retainAll(
                        now.members().stream().map(PeerEndpoints::id).collect(Collectors.toSet()));
        for (PeerEndpoints reach : now.members()) {
            peers.computeIfAbsent(reach.id(), _ -> new TrackedPeer(now, reach, nowNanos))
                    .update(now, reach, nowNanos);
        }
    }

    /// Notes that this node has other addresses: nobody knows where it is now.
    void moved(long nowNanos) {
        relays.remind(nowNanos);
        peers.values().forEach(peer -> peer.path().moved(nowNanos));
    }

    void observe(NodeId id, PeerState state, long nowNanos) {
        TrackedPeer peer = peers.get(id);
        if (peer != null) {
            Endpoint at = state.endpoint();
            peer.path()
                    .observe(
                            at == null ? null : at.withoutSource(),
                            state.rxBytes(),
                            state.txBytes(),
                            nowNanos);
        }
    }

    /// Notes a question of a peer.
    ///
    /// @return whether to call [#run] now
    boolean askedBy(NodeId id, Endpoint from, long nowNanos) {
        TrackedPeer peer = peers.get(id);
        if (peer == null || peer.kind(from.withoutSource()) == PeerPath.Kind.RELAY) {
            return false; // a relay asks whether this node is where it says, and not for a path
        }
        return from.address().equals(inside(peer))
                ? peer.path().called(nowNanos)
                : peer.path().askedFrom(from.withoutSource(), nowNanos);
    }

    private IpAddress inside(TrackedPeer peer) {
        return NodeAddress.of(cluster, peer.reach().id());
    }

    /// Notes an answer, also to a question about the path's MTU.
    ///
    /// @param seen from where the question came
    /// @return whether to call [#run] now
    boolean answered(NodeId id, long counter, Endpoint from, Endpoint seen, long nowNanos) {
        TrackedPeer peer = peers.get(id);
        if (peer == null) {
            return false;
        }
        PendingProbe request = pending.get(counter);
        if (request == null) {
            // About the MTU, or an old answer that somebody repeats: it moves no path.
            Endpoint at = from.withoutSource();
            if (at.equals(peer.path().current())) {
                changed |= peer.reached(at, seen, nowNanos);
            }
            return false;
        }
        if (!request.peer().equals(id)) {
            return false;
        }
        pending.remove(counter);
        switch (request.purpose()) {
            case REACH -> changed |= peer.reached(request.to(), seen, nowNanos);
            case REGISTER -> {
                relays.answered(peer.reach().id(), nowNanos);
                Endpoint tunnel = peer.path().current();
                if (peer.registered(seen) && tunnel != null && peer.summary().isDirect()) {
                    // This node's NAT has changed. Other members have to know its new endpoint.
                    ask(peer, tunnel, Purpose.REACH, 0);
                }
            }
            case CALL -> peer.path().answeredInside(nowNanos);
        }
        return true;
    }

    /// Sends what is due, and returns when to call again.
    long run(long nowNanos) {
        relays.dueProbes(nowNanos)
                .forEach(
                        (id, at) -> {
                            TrackedPeer relay = peers.get(id);
                            if (relay != null) { // or it has just left
                                ask(relay, at, Purpose.REGISTER, 0);
                            }
                        });
        Set<Endpoint> inUse = new HashSet<>();
        for (TrackedPeer peer : peers.values()) {
            PeerPath.Round round = peer.path().next(nowNanos);
            round.direct().forEach(at -> ask(peer, at, Purpose.REACH, round.hops()));
            if (round.call()) {
                Endpoint inside = Endpoint.of(inside(peer), NftRuleset.INSIDE_PORT);
                ask(peer, inside, Purpose.CALL, 0);
            }
            if (peer.path().isBusy(nowNanos) && peer.path().isRelayed()) {
                inUse.add(Objects.requireNonNull(peer.path().current()));
            }
        }
        relays.use(inUse, nowNanos);
        if (arrangeNanos - nowNanos > 0) {
            return earlier(arrangeNanos, dueNanos(nowNanos));
        }
        arrangeNanos = nowNanos + peers.size() * PAUSE_NANOS;
        boolean unadvertised = snapshot.nat() != null && !snapshot.nat().advertised();
        if (isRenewed(nowNanos) || changed || unadvertised) {
            arrange(nowNanos);
        }
        return dueNanos(nowNanos);
    }

    private long dueNanos(long nowNanos) {
        long next = earlier(nowNanos + PERIOD_NANOS, relays.dueNanos(nowNanos));
        for (TrackedPeer peer : peers.values()) {
            next = earlier(next, peer.path().dueNanos(nowNanos));
        }
        return next;
    }

    /// Updates the summary of all peers.
    ///
    /// @return whether that of one has changed, or which relays are usable
    private boolean isRenewed(long nowNanos) {
        boolean any = selector.isStale();
        for (TrackedPeer peer : peers.values()) {
            any |= peer.renew(nowNanos);
        }
        return any;
    }

    /// Chooses relays, tells all peers' paths which they may use, and prepares [#snapshot].
    private void arrange(long nowNanos) {
        changed = false;
        selector.select(topology.self(), nowNanos);
        for (TrackedPeer peer : peers.values()) {
            peer.path().know(peer.reach(), selector.relaysTo(topology.self(), peer), nowNanos);
        }
        snapshot = reporter.describe(selector.named(), nowNanos);
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private void ask(TrackedPeer peer, Endpoint at, Purpose purpose, int hops) {
        long counter = outbox.ask(peer.reach().id(), at, hops == 0 ? ProbeSocket.HOPS : hops);
        if (counter >= 0) {
            pending.put(counter, new PendingProbe(peer.reach().id(), at, purpose));
        }
    }

    boolean isRelayed(NodeId id) {
        TrackedPeer peer = peers.get(id);
        return peer != null && peer.path().isRelayed();
    }

    /// What the other loops may know of the paths, as [#run] left them.
    PathSnapshot snapshot() {
        return snapshot;
    }

    /// The endpoints to set, once each.
    Map<NodeId, Endpoint> takeChoices() {
        Map<NodeId, Endpoint> choices = new HashMap<>();
        peers.forEach(
                (id, peer) -> {
                    Endpoint choice = peer.path().takeChoice();
                    if (choice != null) {
                        choices.put(id, choice);
                    }
                });
        return choices;
    }
}
