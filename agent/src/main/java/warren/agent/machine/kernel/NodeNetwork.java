// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ContainerNetwork;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.Route;
import warren.linux.sysctl.LinkSetting;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.paths.TunnelMtu;

/// Derives the complete desired state of a node's network stack from its inputs. Immutable;
/// [#desiredState] is pure.
///
/// @param tunnel the tunnel's link
/// @param vxlan the [VxlanInterface]; null if no peer uses it
/// @param mtu of the tunnel and of every container: the largest of all paths
/// @param nodes the prefix of all node addresses
/// @param nodeAddress this node's own
/// @param overlay the overlay network's prefixes, IPv4 and IPv6
/// @param hostAddresses the node's own addresses in the overlay network, at most one per family:
///     the source addresses of its own traffic to containers
/// @param peers the other nodes
/// @param containers this node's own
/// @param devices null if the node has none
public record NodeNetwork(
        Link tunnel,
        @Nullable Link vxlan,
        int mtu,
        IpPrefix nodes,
        IpAddress nodeAddress,
        List<IpPrefix> overlay,
        List<IpAddress> hostAddresses,
        List<Peer> peers,
        List<Port> containers,
        @Nullable DeviceLink devices) {

    /// Another node.
    ///
    /// @param prefixes its prefixes in the overlay network
    /// @param mtu of packets to it
    /// @param remote its underlay address for container traffic over VXLAN; null if that traffic
    ///     uses the tunnel
    public record Peer(
            IpAddress nodeAddress, List<IpPrefix> prefixes, int mtu, @Nullable IpAddress remote) {
        public Peer {
            prefixes = List.copyOf(prefixes);
        }
    }

    /// A container's attachment to the host.
    ///
    /// @param host the host's end of the pair
    /// @param gateways see [#gateways]
    /// @param reachesLoopback whether it exchanges packets with a loopback address of this host
    public record Port(
            Link host,
            IpAddress ipv4,
            IpAddress ipv6,
            List<IpAddress> gateways,
            boolean reachesLoopback) {
        public Port {
            gateways = List.copyOf(gateways);
        }
    }

    /// The WireGuard interface for devices, and their addresses.
    public record DeviceLink(Link link, List<IpAddress> addresses) {
        public DeviceLink {
            addresses = List.copyOf(addresses);
        }
    }

    /// The name prefix of the host's links to containers.
    public static final String CONTAINER_LINKS = "wr";

    /// The link that exists while the fast path is on. Older releases take it for a container's.
    public static final String FAST_PATH_LINK = CONTAINER_LINKS + "fast";

    /// The link that exists while the fail-closed filters are on. Older releases take it for a
    /// container's too.
    public static final String FAIL_CLOSED_LINK = CONTAINER_LINKS + "safe";

    private static final List<String> MARKER_LINKS = List.of(FAST_PATH_LINK, FAIL_CLOSED_LINK);

    /// Starts like the names of containers' links, so that the rules for those cover it.
    public static final String DEVICE_LINK = CONTAINER_LINKS + "dev";

    /// Fits a relayed path, and the mobile networks that devices use.
    public static final int DEVICE_MTU = 1280;

    /// The gateways of every container: link-local, so that they take no address of the overlay
    /// network, and the same everywhere.
    public static final IpAddress GATEWAY_IPV4 = IpAddress.parse("169.254.1.1");

    public static final IpAddress GATEWAY_IPV6 = IpAddress.parse("fe80::1");

    /// Further addresses of the resolver, inside containers that have several attachments.
    public static final IpPrefix FURTHER_RESOLVERS = IpPrefix.parse("169.254.53.0/24");

    /// The gateways by which Docker's containers reach a network, IPv4 and IPv6. Every isolated
    /// network has its own, because Docker refuses a container two routes to the same gateway.
    public static List<IpAddress> gateways(ContainerNetwork network) {
        return List.of(
                IpAddress.v4((int) GATEWAY_IPV4.low() + network.number()),
                IpAddress.v6(GATEWAY_IPV6.high(), GATEWAY_IPV6.low() + network.number()));
    }

    /// The kernel's default metric of IPv6 routes, set for IPv4 too, so that the kernel lists
    /// routes as they were requested.
    private static final int METRIC = 1024;

    /// The metric of the unreachable routes. Without them, unclaimed addresses, and all addresses
    /// while the tunnel is down, would follow the default route and leave the host.
    private static final int LAST_METRIC = 1_000_000;

    // The modes of the reverse path filter.
    private static final int UNFILTERED = 0;
    private static final int STRICT = 1;
    private static final int LOOSE = 2;

    public DesiredState desiredState() {
        DesiredState.Builder desired = new DesiredState.Builder();
        tunnelLink(desired);
        if (vxlan != null) {
            vxlanLink(desired, vxlan);
        }
        desired.routes.add(unreachable(nodes));
        for (IpPrefix prefix : overlay) {
            desired.routes.add(unreachable(prefix));
        }
        peers.forEach(peer -> peer(desired, peer));
        if (!containers.isEmpty() || devices != null) {
            forwarding(desired, tunnel);
            if (vxlan != null) {
                forwarding(desired, vxlan);
            }
        }
        containers.forEach(port -> container(desired, port));
        if (devices != null) {
            deviceLink(desired, devices);
        }
        return desired.build();
    }

    /// The additional state for one container.
    public DesiredState desiredState(Port port) {
        DesiredState.Builder desired = new DesiredState.Builder();
        container(desired, port);
        return desired.build();
    }

    /// The peer's node address gets a route of its own only if it needs a lower MTU.
    private void peer(DesiredState.Builder desired, Peer peer) {
        VxlanPeer near =
                vxlan == null || peer.remote() == null
                        ? null
                        : VxlanPeer.of(vxlan.index(), peer.nodeAddress(), peer.remote());
        if (near != null) {
            desired.peers.add(near);
        }
        for (IpPrefix prefix : peer.prefixes()) {
            Route.Builder route =
                    near == null
                            ? Route.to(prefix).dev(tunnel.index())
                            : Route.to(prefix).dev(near.link()).viaOnlink(near.gateway());
            desired.routes.add(route(route, sourceFor(prefix), routeMtu(peer, prefix)));
        }
        IpPrefix node = IpPrefix.of(peer.nodeAddress());
        if (routeMtu(peer, node) > 0) {
            desired.routes.add(route(node, tunnel.index(), nodeAddress, routeMtu(peer, node)));
        }
    }

    /// Returns 0 if the link's MTU fits the peer. IPv6 cannot use less than 1280. If the path MTU
    /// is lower, the tunnel's datagrams are fragmented.
    private int routeMtu(Peer peer, IpPrefix prefix) {
        int fitting = prefix.address().isV4() ? peer.mtu() : Math.max(peer.mtu(), TunnelMtu.MIN);
        return fitting < mtu ? fitting : 0;
    }

    private void tunnelLink(DesiredState.Builder desired) {
        desired.link(tunnel, mtu);
        filterSources(desired, tunnel, peerFilter());
        desired.set(LinkSetting.IPV6_DISABLE, tunnel, 0);
        desired.addresses.add(address(tunnel, nodeAddress));
        hostAddresses.forEach(host -> desired.addresses.add(address(tunnel, host)));
        desired.routes.add(route(nodes, tunnel.index(), nodeAddress, 0));
    }

    private void vxlanLink(DesiredState.Builder desired, Link link) {
        desired.link(link, mtu);
        filterSources(desired, link, peerFilter());
        desired.set(LinkSetting.IPV6_DISABLE, link, 0);
        desired.set(LinkSetting.IPV6_ACCEPT_RA, link, 0);
        // For the reverse path filter: see peerFilter.
        hostAddresses.stream()
                .filter(IpAddress::isV4)
                .forEach(host -> desired.addresses.add(address(link, host)));
    }

    /// The reverse path filter looks up the route to a packet's source, which [PolicyRules] allows
    /// only with the ruleset's mark. So the filter must use that mark, and then drops whatever the
    /// link would forward while the ruleset is missing. The last setting extends the fail-closed
    /// ingress filter to UDP.
    private static void filterSources(DesiredState.Builder desired, Link link, int mode) {
        desired.set(LinkSetting.IPV4_SRC_VALID_MARK, link, 1);
        desired.set(LinkSetting.IPV4_RP_FILTER, link, mode);
        desired.set(LinkSetting.IPV4_DROP_UNICAST_IN_L2_MULTICAST, link, 1);
    }

    /// Each direction selects VXLAN or the tunnel separately, so a strict filter would drop
    /// replies. So would the loose filter while the node has no IPv4 address on those links.
    private int peerFilter() {
        return hostAddresses.isEmpty() ? UNFILTERED : LOOSE;
    }

    /// IPv4 forwarding depends on the ingress link's setting; IPv6 also needs that of `all`. See
    /// [Forwarding].
    private static void forwarding(DesiredState.Builder desired, Link link) {
        desired.set(LinkSetting.IPV6_FORWARDING, link, 1);
        desired.set(LinkSetting.IPV4_FORWARDING, link, 1);
    }

    private void container(DesiredState.Builder desired, Port port) {
        Link host = port.host();
        desired.link(host, mtu);
        filterSources(desired, host, STRICT);
        desired.set(LinkSetting.IPV6_DISABLE, host, 0);
        desired.set(LinkSetting.IPV6_ACCEPT_RA, host, 0);
        desired.set(LinkSetting.IPV4_FORWARDING, host, 1);
        desired.set(LinkSetting.IPV6_FORWARDING, host, 1);
        if (port.reachesLoopback()) {
            desired.set(LinkSetting.IPV4_ROUTE_LOCALNET, host, 1);
        }
        Set<IpAddress> gateways = new LinkedHashSet<>(List.of(GATEWAY_IPV4, GATEWAY_IPV6));
        gateways.addAll(port.gateways());
        for (IpAddress gateway : gateways) {
            int length = gateway.isV4() ? 32 : 64;
            desired.addresses.add(AssignedAddress.bare(host.index(), gateway, length));
        }
        desired.routes.add(toLink(IpPrefix.of(port.ipv4()), host.index()));
        desired.routes.add(toLink(IpPrefix.of(port.ipv6()), host.index()));
    }

    /// The link has the resolver's address, because the node may have no container.
    private void deviceLink(DesiredState.Builder desired, DeviceLink devices) {
        Link link = devices.link();
        desired.link(link, DEVICE_MTU);
        filterSources(desired, link, STRICT);
        desired.set(LinkSetting.IPV6_DISABLE, link, 1);
        desired.set(LinkSetting.IPV4_FORWARDING, link, 1);
        desired.addresses.add(address(link, GATEWAY_IPV4));
        devices.addresses()
                .forEach(address -> desired.routes.add(toLink(IpPrefix.of(address), link.index())));
    }

    private Route toLink(IpPrefix prefix, int link) {
        return route(prefix, link, sourceFor(prefix), 0);
    }

    /// @param mtu 0 for the link's
    private static Route route(IpPrefix prefix, int link, @Nullable IpAddress source, int mtu) {
        return route(Route.to(prefix).dev(link), source, mtu);
    }

    private static Route route(Route.Builder route, @Nullable IpAddress source, int mtu) {
        route.priority(METRIC).mtu(mtu);
        if (source != null) {
            route.source(source);
        }
        return route.build();
    }

    private static Route unreachable(IpPrefix prefix) {
        return Route.to(prefix).type(Route.Type.UNREACHABLE).priority(LAST_METRIC).build();
    }

    private @Nullable IpAddress sourceFor(IpPrefix prefix) {
        boolean ipv4 = prefix.address().isV4();
        return hostAddresses.stream()
                .filter(address -> address.isV4() == ipv4)
                .findFirst()
                .orElse(null);
    }

    private static AssignedAddress address(Link link, IpAddress address) {
        return AssignedAddress.bare(link.index(), address, address.bits());
    }

    /// Whether this is the host's end of a container's veth pair.
    public static boolean isContainerLink(Link link) {
        return Snapshot.isOurs(link)
                && "veth".equals(link.kind())
                && link.name().startsWith(CONTAINER_LINKS)
                && !MARKER_LINKS.contains(link.name());
    }

    /// The initial settings of a Warren link: the alias that marks it.
    public static LinkSettings marked() {
        return LinkSettings.NONE.withAlias(Kernel.ALIAS);
    }
}
