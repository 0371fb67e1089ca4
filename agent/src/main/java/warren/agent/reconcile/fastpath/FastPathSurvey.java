// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.ebpf.Destination;
import warren.agent.machine.ebpf.FastPath;
import warren.agent.machine.ebpf.Filters;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.kernel.VxlanInterface;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.SharedSubnets;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.control.text.NameList;
import warren.linux.route.Link;
import warren.linux.route.MacAddress;
import warren.linux.route.Route;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Finds the containers and VXLAN peers that can use the fast path, and notes why others cannot.
/// Both directions of a connection must take the same path: conntrack marks a reply as invalid
/// unless conntrack has also seen the request. Confined to the reconcile loop.
final class FastPathSurvey {
    private static final int NAMES_SHOWN = 3;

    /// The kinds of link that receive their packets from another link.
    private static final Set<String> STACKED = Set.of("vlan", "macvlan", "ipvlan");

    private final FastPath fastPath;
    private final Kernel kernel;

    /// The names of the containers and nodes that take the normal path, grouped by reason.
    private final Map<String, List<String>> excluded = new TreeMap<>();

    /// The MAC addresses inside the containers, by the index of the host's end.
    private final Map<Integer, @Nullable MacAddress> macs = new HashMap<>();

    FastPathSurvey(FastPath fastPath, Kernel kernel) {
        this.fastPath = fastPath;
        this.kernel = kernel;
    }

    /// Makes the next [#run] read the MAC addresses of all other links again.
    void retain(IntPredicate links) {
        macs.keySet().removeIf(it -> !links.test(it));
    }

    private @Nullable MacAddress containerMac(Link link) throws IOException {
        MacAddress mac = macs.get(link.index());
        if (mac == null) {
            mac = fastPath.containerMac(link);
            macs.put(link.index(), mac);
        }
        return mac;
    }

    /// @param limits why a container must take the normal path; null if it need not
    FastPathPlan run(
            NetworkMap map,
            Function<Container, @Nullable String> limits,
            Snapshot snapshot,
            Filters filters,
            int tunnel)
            throws IOException {
        excluded.clear();
        Map<String, FastPathPlan.Port> ports = ports(map, limits, snapshot, filters);
        if (filters.hasForeignIngress(tunnel)) {
            exclude("other nodes", "another program has an ingress filter on the tunnel");
            return new FastPathPlan(0, ports, Map.of());
        }
        return new FastPathPlan(tunnel, ports, lans(map, snapshot, filters));
    }

    /// What the last survey left on the normal path, one sentence for each reason.
    List<String> exclusions() {
        List<String> sentences = new ArrayList<>();
        excluded.forEach(
                (reason, names) ->
                        sentences.add(
                                "not for " + NameList.of(names, NAMES_SHOWN) + ": " + reason));
        return List.copyOf(sentences);
    }

    private void exclude(String name, String reason) {
        excluded.computeIfAbsent(reason, _ -> new ArrayList<>()).add(name);
    }

    private Map<String, FastPathPlan.Port> ports(
            NetworkMap map,
            Function<Container, @Nullable String> limits,
            Snapshot snapshot,
            Filters filters)
            throws IOException {
        Map<String, Link> links = snapshot.linksByName();
        Map<String, FastPathPlan.Port> ports = new HashMap<>();
        for (Container container : map.local().containers()) {
            Link link = links.get(container.hostInterface());
            MacAddress mac = link == null || !link.carrier() ? null : containerMac(link);
            if (link == null || link.address() == null || mac == null) {
                exclude(container.title(), "the link is down");
                continue;
            }
            String limit = limits.apply(container);
            if (map.local().isDisconnected(container)) {
                exclude(container.title(), "address or subnet conflict");
            } else if (limit != null) {
                exclude(container.title(), limit);
            } else if (filters.isForeign(link.index())) {
                exclude(container.title(), "another program has a qdisc or tc filter on the link");
            } else if (container.isCni() && !filters.hasQdisc(link.index())) { // see FailClosedStep
                exclude(container.title(), "waiting for other CNI plugins");
            } else {
                ports.put(
                        container.name(), new FastPathPlan.Port(link.index(), link.address(), mac));
            }
        }
        return ports;
    }

    private Map<NodeId, Destination.Lan> lans(NetworkMap map, Snapshot snapshot, Filters filters)
            throws IOException {
        Link device = snapshot.link(VxlanInterface.NAME);
        if (device == null) {
            return Map.of();
        }
        String nodeObstacle = vxlanObstacle(device, filters);
        HostNetwork underlay = new HostNetwork(snapshot);
        MacAddress own = VxlanInterface.mac(NodeAddress.of(map.cluster().id(), map.own().id()));
        Map<NodeId, Destination.Lan> lans = new HashMap<>();
        for (Member peer : map.peers()) {
            IpAddress remote = map.vxlanSender(peer.record());
            if (remote == null) {
                continue;
            }
            Route route = kernel.routeTo(remote);
            IpPrefix subnet = SharedSubnets.around(remote, map.local().vxlan().trusted());
            String obstacle =
                    nodeObstacle != null
                            ? nodeObstacle
                            : routeObstacle(route, subnet, snapshot, filters);
            if (obstacle == null && underlay.hasMultipathRoute(remote)) {
                obstacle = "its route has several next hops";
            }
            if (obstacle != null) {
                exclude("node " + peer.record().name(), obstacle);
                continue;
            }
            Link link = requireNonNull(snapshot.link(requireNonNull(route).link()));
            var lan =
                    new Destination.Lan(
                            link.index(),
                            isOnBridge(link, snapshot),
                            Objects.requireNonNullElse(route.gateway(), remote),
                            requireNonNull(route.source()),
                            remote,
                            own,
                            VxlanInterface.mac(peer.address()));
            lans.put(peer.id(), lan);
        }
        return lans;
    }

    /// Why no VXLAN traffic can take the fast path; null if it can.
    private @Nullable String vxlanObstacle(Link device, Filters filters) throws IOException {
        if (!fastPath.supportsVxlan()) {
            return "VXLAN needs Linux 5.13";
        }
        return filters.isForeign(device.index())
                ? "another program has a qdisc or tc filter on " + VxlanInterface.NAME
                : null;
    }

    /// Why the fast path cannot use the route to a peer; null if it can.
    private static @Nullable String routeObstacle(
            @Nullable Route route, IpPrefix trusted, Snapshot snapshot, Filters filters)
            throws IOException {
        IpAddress source =
                (route == null || route.type() != Route.Type.UNICAST) ? null : route.source();
        Link link = route == null ? null : snapshot.link(route.link());
        if (source == null || link == null || link.address() == null || link.master() != 0) {
            return "VXLAN needs a route on an Ethernet link that is not in a VRF";
        }
        if (!trusted.contains(source)) {
            return "its route leaves the trusted subnet";
        }
        return filters.hasForeignIngress(link.index())
                ? "another program has an ingress filter on the LAN's link"
                : null;
    }

    private static boolean isOnBridge(Link link, Snapshot snapshot) {
        boolean stacked = STACKED.contains(String.valueOf(link.kind())) && link.peerNamespace() < 0;
        Link lower = stacked ? snapshot.link(link.peer()) : null;
        return lower == null ? "bridge".equals(link.kind()) : isOnBridge(lower, snapshot);
    }
}
