// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;

/// Everything that path discovery knows about one member.
final class Peer {
    /// What relay selection and the published path depend on. Cheap to build and compare.
    ///
    /// @param at the endpoint in use
    /// @param relay the member that forwards there; null if the path is direct
    /// @param outside this node's public endpoint as the peer sees it; null without a NAT
    /// @param awaited whether the first endpoint is still being probed for
    /// @param cutOff whether the peer is running, but this node does not reach it
    /// @param pathMtu the measured MTU of a direct path; 0 if unknown
    /// @param usefulSize see [Peer#usefulSize]
    record Summary(
            @Nullable Endpoint at,
            @Nullable PathKind kind,
            @Nullable NodeId relay,
            @Nullable Endpoint pending,
            @Nullable Endpoint verified,
            boolean works,
            @Nullable Endpoint outside,
            boolean awaited,
            boolean cutOff,
            int pathMtu,
            int usefulSize,
            @Nullable IpAddress vxlan,
            boolean vxlanBlocked,
            RelayPort relayPort,
            TunnelHealth health,
            @Nullable TunnelHealth avoided) {
        boolean isDirect() {
            return works && relay == null && at != null;
        }

        // Written out because the agent runs without C2, where the generated method takes 1.3 µs
        // instead of 70 ns. Each run of the path finder compares the summaries of all peers.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Summary it
                    && Objects.equals(at, it.at)
                    && kind == it.kind
                    && Objects.equals(relay, it.relay)
                    && Objects.equals(pending, it.pending)
                    && Objects.equals(verified, it.verified)
                    && works == it.works
                    && Objects.equals(outside, it.outside)
                    && awaited == it.awaited
                    && cutOff == it.cutOff
                    && pathMtu == it.pathMtu
                    && usefulSize == it.usefulSize
                    && Objects.equals(vxlan, it.vxlan)
                    && vxlanBlocked == it.vxlanBlocked
                    && relayPort == it.relayPort
                    && health == it.health
                    && avoided == it.avoided;
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(at);
        }
    }

    private final PeerPath path;
    private final PeerHealth health;
    private final RelayEndpoints relays;
    private final Transitions transitions;
    private final PathTime createdAt;

    /// This node's source endpoint as the peer saw it, by the endpoint that was probed.
    private final Map<Endpoint, Endpoint> seen = BoundedMap.byAge(8);

    /// The endpoints that have answered since the path was last lost.
    private final Set<Endpoint> answering = Collections.newSetFromMap(BoundedMap.byAge(8));

    private Topology topology;
    private PeerEndpoints endpoints;
    private Summary summary =
            new Summary(
                    null,
                    null,
                    null,
                    null,
                    null,
                    false,
                    null,
                    false,
                    false,
                    0,
                    TunnelCheck.USEFUL_SIZE,
                    null,
                    false,
                    RelayPort.OPEN,
                    TunnelHealth.PRESUMED,
                    null);
    private @Nullable Endpoint seenByRelay;
    private @Nullable ProbeSession session;
    private @Nullable VxlanPath vxlan;
    private RelayPort relayPort = RelayPort.OPEN;
    private boolean narrowRelay;
    private @Nullable IpAddress lookedUp;
    private boolean lookedUpIsNear;

    Peer(
            Topology topology,
            PeerEndpoints endpoints,
            RelayEndpoints relays,
            Transitions transitions,
            PathTime now) {
        this.transitions = transitions;
        this.topology = topology;
        this.endpoints = endpoints;
        this.relays = relays;
        this.createdAt = now;
        this.path =
                new PeerPath(
                        topology.self().compareTo(endpoints.id()) < 0,
                        this::kind,
                        transitions,
                        now);
        this.health = new PeerHealth(path, now);
    }

    NodeId id() {
        return endpoints.id();
    }

    PeerPath path() {
        return path;
    }

    Transitions transitions() {
        return transitions;
    }

    PeerHealth health() {
        return health;
    }

    PeerHealth.Need checkNeed(PathTime now) {
        return health.need(session != null && session.isTunnelBusy(now), now);
    }

    /// The size of the packets that the path must carry. MTU discovery cannot go lower, and does
    /// not run on indirect paths, which therefore have this size as their MTU.
    int usefulSize() {
        PathKind kind = path.kind();
        return kind == null || kind.isDirectUdp() || (kind.isRelay() && narrowRelay)
                ? TunnelCheck.USEFUL_SIZE
                : TunnelMtu.MIN;
    }

    /// Lowers the MTU of a relayed path that loses large packets. A leg that carries only the
    /// smallest supported path MTU is still good for IPv4.
    void narrowRelay() {
        narrowRelay |= path.isRelayed();
    }

    boolean hasNarrowRelay() {
        return narrowRelay && path.isRelayed();
    }

    /// Undoes [#narrowRelay].
    void widenRelay() {
        narrowRelay = false;
    }

    void setRelayPort(RelayPort next) {
        relayPort = next;
    }

    PeerEndpoints endpoints() {
        return endpoints;
    }

    Summary summary() {
        return summary;
    }

    /// Null while the tunnel does not have the peer.
    @Nullable ProbeSession session() {
        return session;
    }

    void setSession(@Nullable ProbeSession next) {
        session = next;
    }

    /// Null unless the peer may use VXLAN.
    @Nullable VxlanPath vxlan() {
        return vxlan;
    }

    /// @param vxlanAt when VXLAN probes may start
    void update(Topology next, PeerEndpoints nextEndpoints, PathTime vxlanAt, PathTime now) {
        if (!endpoints.trusted().containsAll(nextEndpoints.trusted())) {
            // VXLAN needs the tunnel on the trusted subnet, and the user is waiting for that.
            path.retryNow(now);
        }
        topology = next;
        lookedUp = null;
        endpoints = nextEndpoints;
        IpAddress address = endpoints.vxlan();
        if (vxlan == null || !vxlan.address().equals(address)) {
            vxlan = address == null ? null : new VxlanPath(address, transitions, vxlanAt);
        }
    }

    /// @param state null if the tunnel does not have the peer
    void observe(@Nullable PeerState state, Instant wallTime, PathTime now) {
        Endpoint at = state == null ? null : state.endpoint();
        if (state == null) {
            path.activity().absent(wallTime);
        } else {
            boolean usable = at != null && !topology.isInTunnel(at.address());
            path.observe(state, at != null && usable ? at.withoutSource() : null, wallTime, now);
        }
        if (session != null && state != null && at != null) {
            session.observe(at, state.txBytes(), vxlan != null, topology.underlay(), now);
        }
        path.tryCandidates(isAwaited(now) ? List.of() : endpoints.direct(), wallTime, now);
    }

    private boolean isAwaited(PathTime now) {
        return path.current() == null
                && !endpoints.relays().isEmpty()
                && now.since(createdAt) < Timings.FIRST_ENDPOINT;
    }

    /// Records where the peer's relay sees this node, and returns whether that has changed.
    boolean registered(Endpoint from) {
        boolean moved = !from.equals(seenByRelay);
        seenByRelay = from;
        return moved;
    }

    /// A relay that is in use stays one, even if its member has left or moved.
    private @Nullable NodeId relayAt(@Nullable Endpoint at) {
        if (at == null || endpoints.direct().contains(at)) {
            return null;
        }
        NodeId member = relays.memberAt(at);
        return member == null && at.equals(summary.at) ? summary.relay : member;
    }

    PathKind kind(Endpoint at) {
        PathKind webSocket = PathKind.ofLoopback(at);
        if (webSocket != null) {
            return webSocket;
        }
        if (relayAt(at) != null) {
            return PathKind.RELAY;
        }
        if (endpoints.trusted().contains(at.address())) {
            return PathKind.TRUSTED;
        }
        return isNear(at.address()) ? PathKind.NEAR : PathKind.FAR;
    }

    /// Remembers the last answer, because each run of the [PathFinder] asks several times, and a
    /// lookup visits all routes of the host.
    private boolean isNear(IpAddress address) {
        if (!address.equals(lookedUp)) {
            lookedUp = address;
            lookedUpIsNear = topology.underlay().isNear(address);
        }
        return lookedUpIsNear;
    }

    /// Records a reply, and returns whether the endpoint is new among those that answer.
    boolean reached(Endpoint at, Endpoint from, PathTime now) {
        seen.put(at, from);
        if (at.equals(path.current()) && path.activity().isBusy(now)) {
            health.probeAnswered();
        }
        path.answered(at, now);
        return !PathKind.usesWebSocket(kind(at)) && answering.add(at);
    }

    /// Whether a source endpoint that the peer has reported has an address of this host.
    boolean seesOwnAddress(Endpoint source) {
        return topology.underlay().has(source.address());
    }

    /// Whether the peer sees an address of this host although there are routers between them.
    boolean seesNoNat() {
        Endpoint at = summary.at();
        return at != null
                && summary.isDirect()
                && summary.outside() == null
                && seen.containsKey(at)
                && summary.kind == PathKind.FAR;
    }

    /// Updates the summary, and returns whether it has changed.
    boolean renew(PathTime now) {
        Endpoint at = path.current();
        PathKind kind = path.kind();
        boolean far = kind == PathKind.FAR; // on a link there is no NAT
        Endpoint outside = far ? seen.get(at) : null;
        if (!path.works() && summary.works()) {
            answering.clear();
        }
        boolean indirect = kind != null && !kind.isDirectUdp();
        narrowRelay &= indirect || path.isUnproven() || health.health().isFailure();
        Summary next =
                new Summary(
                        at,
                        kind,
                        relayAt(at),
                        path.pending(),
                        path.activity().sessionEndpoint(),
                        path.works() && !path.isUnproven(),
                        outside == null || seesOwnAddress(outside) ? null : outside,
                        isAwaited(now),
                        isCutOff(now),
                        (indirect || session == null) ? 0 : session.mtu(),
                        usefulSize(),
                        vxlan != null && vxlan.isOpen() ? vxlan.address() : null,
                        vxlan != null && vxlan.isBlocked(now),
                        relayPort,
                        health.health(),
                        path.failed().confirmed(now));
        if (next.equals(summary)) {
            return false; // keeps the old object, so that an idle node adds nothing to the old heap
        }
        summary = next;
        return true;
    }

    /// Whether the peer may be unreachable. If only the direction towards the peer is blocked, its
    /// packets still arrive, and gossip may reach it through other members. Then only the check
    /// shows the fault.
    boolean isFailing() {
        return !path.works() || !endpoints.alive() || health.health().isFailure();
    }

    /// If only the direction to the peer is blocked, its packets arrive, and only the check fails.
    private boolean isCutOff(PathTime now) {
        boolean unreachable = health.hasFailedWhileAlive() || path.isLost(now, Timings.CUT_OFF);
        return health.health().blamesPath() || (endpoints.alive() && unreachable);
    }

    /// The path as of the last [#renew].
    PathSnapshot.Path describe() {
        IpAddress verified = summary.verified == null ? null : summary.verified.address();
        return new PathSnapshot.Path(
                selected(),
                summary.pending,
                verified,
                summary.outside != null,
                summary.vxlanBlocked,
                answering,
                path.newSession(),
                summary.health,
                summary.avoided);
    }

    SelectedPath selected() {
        if (summary.at != null && PathKind.usesWebSocket(summary.kind)) {
            boolean toEntryPoint = summary.kind == PathKind.WEBSOCKET;
            return new SelectedPath.WebSocket(
                    summary.at, summary.relay, summary.usefulSize, toEntryPoint);
        }
        if (summary.at != null && summary.relay != null) {
            return new SelectedPath.Relayed(summary.at, summary.relay, summary.usefulSize);
        }
        List<Endpoint> candidates = summary.awaited ? List.of() : endpoints.direct();
        IpAddress remote = summary.vxlan;
        IpAddress target =
                remote != null || candidates.isEmpty() ? remote : candidates.getFirst().address();
        Underlay underlay = topology.underlay();
        int route = target == null ? underlay.mtuOfLinks() : underlay.mtuTo(target);
        // The host's own links may have changed since the measurement.
        int mtu = TunnelMtu.over(summary.pathMtu == 0 ? route : Math.min(summary.pathMtu, route));
        if (path.mayReturnToIndirect()) { // so that a failed trial resizes no container
            mtu = Math.min(mtu, TunnelMtu.MIN);
        }
        return remote == null
                ? new SelectedPath.Direct(candidates, mtu)
                : new SelectedPath.Vxlan(candidates, mtu, remote);
    }
}
