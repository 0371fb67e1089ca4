// SPDX-License-Identifier: Apache-2.0
package warren.agent.probe;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.path.PeerEndpoints;
import warren.agent.path.PeerPath;
import warren.cluster.node.BoundedMap;
import warren.net.Endpoint;
import warren.tunnel.relay.RelayOptions;

/// One peer's path and what its probe replies have shown. Confined to the `paths` loop.
final class TrackedPeer {

    /// How long a new peer behind a NAT waits for an endpoint that answers.
    static final long AWAITED_NANOS = TimeUnit.SECONDS.toNanos(4);

    /// How long a member that others reach is out of this node's reach before it looks for relays.
    private static final long CUT_OFF_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// All that others learn of a peer's path, and that the choice of relays depends on.
    ///
    /// @param at the endpoint in use
    /// @param outside this node's endpoint beyond its NAT, as the peer sees it; null if there is
    ///     none between
    /// @param awaited whether an endpoint is still looked for, and will be set
    /// @param cutOff whether it is out of this node's reach, and not of others'
    record Summary(
            @Nullable Endpoint at,
            boolean relayed,
            boolean works,
            @Nullable Endpoint outside,
            boolean awaited,
            boolean cutOff) {
        static final Summary NEW = new Summary(null, false, false, null, false, false);

        boolean isDirect() {
            return works && !relayed && at != null;
        }
    }

    private final PeerPath path;
    private final long sinceNanos;
    private PathFinder.Topology topology;
    private PeerEndpoints reach;
    private Summary summary = Summary.NEW;

    /// Where the peer sees this node's datagrams come from, by the endpoint that they went to.
    private final Map<Endpoint, Endpoint> seen = BoundedMap.byAge(8);

    /// The endpoints that have answered since the path was last lost.
    private final Set<Endpoint> answering = Collections.newSetFromMap(BoundedMap.byAge(8));

    private @Nullable Endpoint seenByRelay;

    TrackedPeer(PathFinder.Topology topology, PeerEndpoints reach, long nowNanos) {
        this.topology = topology;
        this.reach = reach;
        this.sinceNanos = nowNanos;
        this.path = new PeerPath(topology.self().compareTo(reach.id()) < 0, this::kind, nowNanos);
    }

    PeerPath path() {
        return path;
    }

    PeerEndpoints reach() {
        return reach;
    }

    Summary summary() {
        return summary;
    }

    Set<Endpoint> answering() {
        return answering;
    }

    void update(PathFinder.Topology newTopology, PeerEndpoints newReach, long nowNanos) {
        topology = newTopology;
        if (!newReach.trusted().equals(reach.trusted())) {
            path.moved(nowNanos);
        }
        reach = newReach;
    }

    /// Records where the peer's relay sees this node, and returns whether that has changed.
    boolean registered(Endpoint from) {
        boolean moved = !from.equals(seenByRelay);
        seenByRelay = from;
        return moved;
    }

    PeerPath.Kind kind(Endpoint at) {
        if (at.port() == RelayOptions.PORT && !reach.direct().contains(at)) {
            return PeerPath.Kind.RELAY;
        }
        if (reach.trusted().contains(at.address())) {
            return PeerPath.Kind.TRUSTED;
        }
        return topology.near().test(at.address()) ? PeerPath.Kind.NEAR : PeerPath.Kind.FAR;
    }

    /// Records a reply, and returns whether the endpoint is new among those that answer.
    boolean reached(Endpoint at, Endpoint from, long nowNanos) {
        seen.put(at, from);
        path.answered(at, nowNanos);
        return answering.add(at);
    }

    /// Whether the peer sees an address of this host although others are between the two.
    boolean seesNoNat() {
        Endpoint at = summary.at();
        return summary.isDirect()
                && summary.outside() == null
                && seen.containsKey(at)
                && kind(Objects.requireNonNull(at)) == PeerPath.Kind.FAR;
    }

    /// @return whether its summary has changed
    boolean renew(long nowNanos) {
        Endpoint at = path.current();
        boolean relayed = path.isRelayed();
        boolean far = at != null && kind(at) == PeerPath.Kind.FAR; // on a link there is no NAT
        Endpoint outside = far ? seen.get(at) : null;
        if (!path.works() && summary.works()) {
            answering.clear();
        }
        Summary before = summary;
        summary =
                new Summary(
                        at,
                        relayed,
                        path.works(),
                        outside == null || topology.own().test(outside.address()) ? null : outside,
                        at == null
                                && !reach.relays().isEmpty()
                                && nowNanos - sinceNanos < AWAITED_NANOS,
                        reach.alive() && path.isLost(nowNanos, CUT_OFF_NANOS));
        return !summary.equals(before);
    }
}
