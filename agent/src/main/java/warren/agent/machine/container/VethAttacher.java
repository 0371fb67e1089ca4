// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.NodeNetwork;
import warren.control.RefusedException;
import warren.linux.namespace.NamespaceException;
import warren.linux.namespace.NamespaceId;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Family;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.MacAddress;
import warren.linux.route.NewLink;
import warren.linux.route.Route;
import warren.linux.route.RouteFilter;
import warren.linux.route.Rtnetlink;
import warren.linux.sysctl.LinkSetting;
import warren.linux.sysctl.Sysctl;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Connects real containers by veth pairs.
public record VethAttacher(Rtnetlink host) implements Attacher {
    private static final Logger LOG = System.getLogger(VethAttacher.class.getName());

    private static final List<IpPrefix> DEFAULT_ROUTES =
            List.of(IpPrefix.parse("0.0.0.0/0"), IpPrefix.parse("::/0"));

    /// The DNS server, which needs a route even if another network has the default route.
    private static final IpPrefix RESOLVER = IpPrefix.of(NodeNetwork.GATEWAY_IPV4);

    /// The kernel's default metric for IPv6. Other networks' default routes win over ours, even if
    /// added later: those networks publish ports, and replies must return through them.
    private static final int PRIORITY = 1024;

    /// An internal network has default routes only so that queries to the host's name servers reach
    /// the agent's resolver.
    private static final int INTERNAL_PRIORITY = 2048;

    public static VethAttacher open() throws IOException {
        return new VethAttacher(Rtnetlink.open());
    }

    @Override
    public NamespaceId identify(Path netns) throws IOException {
        try (NetworkNamespace namespace = NetworkNamespace.open(netns);
                NetworkNamespace own = NetworkNamespace.current()) {
            if (namespace.id().equals(own.id())) {
                throw RefusedException.of(
                        netns + " is the node's own network namespace",
                        "specify the container's namespace");
            }
            return namespace.id();
        } catch (NamespaceException e) {
            throw RefusedException.of(String.valueOf(e.getMessage()), null);
        }
    }

    @Override
    public void attach(
            Container container, IpAddress ipv6, List<IpPrefix> network, boolean internal, int mtu)
            throws IOException {
        if (container.isDocker()) {
            detach(container);
            host.linkAdd(pair(container, null, mtu));
            return;
        }
        try (NetworkNamespace namespace = container.openNamespace();
                Rtnetlink inside = Rtnetlink.open(namespace)) {
            requireFreeName(inside, container);
            detach(container);
            host.linkAdd(pair(container, namespace, mtu));
            try {
                namespace.run(() -> prepare(container));
                configure(inside, container, ipv6, network, internal);
            } catch (IOException e) {
                undo(container, e);
                throw e;
            }
        }
    }

    private static void requireFreeName(Rtnetlink inside, Container container) throws IOException {
        if (inside.link(container.interfaceName()) != null) {
            throw RefusedException.of(
                    container.netns() + " already has an interface " + container.interfaceName(),
                    "if `warren containers` does not list it yet, choose another name with --ifname");
        }
    }

    /// The host's end stays down: the reconciler brings it up once the ruleset and its sysctls are
    /// in place.
    ///
    /// Both ends get explicit MAC addresses. With `MACAddressPolicy=persistent`, udev replaces an
    /// address that the kernel chose, which leaves a stale neighbour entry at the other end.
    private static NewLink pair(
            Container container, @Nullable NetworkNamespace namespace, int mtu) {
        return new NewLink.Veth(
                container.hostInterface(),
                NodeNetwork.marked().withMtu(mtu).withAddress(randomMac()),
                new NewLink.Peer(container.interfaceName(), mtu, randomMac(), namespace));
    }

    /// A locally administered unicast address.
    private static MacAddress randomMac() {
        return new MacAddress((0x02L << 40) | ThreadLocalRandom.current().nextLong(1L << 40));
    }

    /// Enables IPv6 inside the container, because many runtimes start containers with IPv6 off.
    private static boolean prepare(Container container) throws IOException {
        Sysctl ipv6 = Sysctl.of(LinkSetting.IPV6_DISABLE, container.interfaceName());
        return ipv6.exists() && ipv6.write(0);
    }

    /// Routes the container's network through this link, and adds default routes only if it has
    /// none. A container can therefore be on several networks.
    private static void configure(
            Rtnetlink inside,
            Container container,
            IpAddress ipv6,
            List<IpPrefix> network,
            boolean internal)
            throws IOException {
        Link loopback = inside.link("lo");
        if (loopback != null) {
            inside.linkSet(loopback.index(), LinkSettings.NONE.withUp(true));
        }
        Link link = inside.link(container.interfaceName());
        if (link == null) {
            throw new IOException("the interface of " + container.name() + " has disappeared");
        }
        inside.linkSet(link.index(), LinkSettings.NONE.withUp(true));
        inside.addressAdd(
                LocalSubnet.address(link.index(), container.address(), network.getFirst()));
        inside.addressAdd(LocalSubnet.address(link.index(), ipv6, network.getLast()));
        List<Route> present = routes(inside);
        if (has(present, RESOLVER)) {
            inside.routeReplace(byGateway(NodeNetwork.FURTHER_RESOLVERS, link, PRIORITY));
        }
        for (IpPrefix each : network) {
            inside.routeReplace(byGateway(each, link, PRIORITY));
        }
        addSharedRoutes(inside, present, link, internal);
        inside.routeReplace(LocalSubnet.onLink(link.index(), network.getFirst()));
    }

    /// Adds the routes that only one link of a container can have. The route to the gateway follows
    /// the default route, because the host masquerades its own connections to a published port.
    private static void addSharedRoutes(
            Rtnetlink inside, List<Route> present, Link link, boolean internal) throws IOException {
        boolean takesDefault = !hasDefaultRoute(present);
        if (takesDefault) {
            for (IpPrefix each : DEFAULT_ROUTES) {
                inside.routeReplace(byGateway(each, link, internal ? INTERNAL_PRIORITY : PRIORITY));
            }
        }
        if (!has(present, RESOLVER) || (takesDefault && !internal)) {
            inside.routeReplace(byGateway(RESOLVER, link, PRIORITY));
        }
    }

    @Override
    public void restoreRoutes(Container container, List<IpPrefix> network, boolean internal)
            throws IOException {
        try (NetworkNamespace namespace = container.openNamespace();
                Rtnetlink inside = Rtnetlink.open(namespace)) {
            Link link = inside.link(container.interfaceName());
            if (link == null) {
                return; // the next sweep attaches the container again
            }
            List<Route> present = routes(inside);
            for (IpPrefix each : network) {
                if (!has(present, each)) {
                    inside.routeReplace(byGateway(each, link, PRIORITY));
                }
            }
            inside.routeReplace(byGateway(NodeNetwork.FURTHER_RESOLVERS, link, PRIORITY));
            addSharedRoutes(inside, present, link, internal);
            inside.routeReplace(LocalSubnet.onLink(link.index(), network.getFirst()));
        }
    }

    private static boolean has(List<Route> routes, IpPrefix destination) {
        return routes.stream()
                .anyMatch(it -> it.gateway() != null && it.destination().equals(destination));
    }

    /// Whether the container has a default route, IPv4 or IPv6. If so it keeps it, for both
    /// families.
    private static boolean hasDefaultRoute(List<Route> routes) {
        return routes.stream()
                .anyMatch(
                        it ->
                                it.type() == Route.Type.UNICAST
                                        && it.destination().length() == 0
                                        && it.priority() != INTERNAL_PRIORITY);
    }

    private static List<Route> routes(Rtnetlink inside) throws IOException {
        List<Route> all = new ArrayList<>();
        for (Family family : Family.values()) {
            all.addAll(inside.routes(RouteFilter.all(family)));
        }
        return all;
    }

    private static Route byGateway(IpPrefix destination, Link link, int priority) {
        boolean ipv4 = destination.address().isV4();
        IpAddress gateway = ipv4 ? NodeNetwork.GATEWAY_IPV4 : NodeNetwork.GATEWAY_IPV6;
        return Route.to(destination)
                .viaOnlink(gateway)
                .dev(link.index())
                .priority(priority)
                .build();
    }

    private void undo(Container container, IOException failure) {
        try {
            detach(container);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    @Override
    public void detach(Container container) throws IOException {
        Link link = host.link(container.hostInterface());
        if (link != null) {
            host.linkDelete(link.index());
        }
    }

    @Override
    public boolean isAlive(Container container) throws IOException {
        if (container.isDocker()) {
            return host.link(container.hostInterface()) != null;
        }
        try (NetworkNamespace namespace = NetworkNamespace.open(container.netns())) {
            return namespace.id().equals(container.namespace());
        } catch (NamespaceException e) {
            // If it cannot be checked, it counts as alive: an address is freed only when its
            // container is certainly gone.
            return switch (e.reason()) {
                case GONE, NOT_A_NAMESPACE -> false;
                case PERMISSION, FAILED -> true;
            };
        }
    }

    @Override
    public @Nullable ContainerLink link(Container container) throws IOException {
        try (NetworkNamespace namespace = container.openNamespace();
                Rtnetlink inside = Rtnetlink.open(namespace)) {
            Link link = inside.link(container.interfaceName());
            Link end = host.link(container.hostInterface());
            if (link == null || end == null || link.peer() != end.index()) {
                return null;
            }
            List<IpAddress> addresses =
                    inside.addresses().stream()
                            .filter(assigned -> assigned.link() == link.index())
                            .map(AssignedAddress::address)
                            .toList();
            List<Route> routes = routes(inside);
            routes.removeIf(route -> route.link() != link.index() || route.gateway() == null);
            return new ContainerLink(
                    end.name(),
                    String.valueOf(link.address()),
                    link.mtu(),
                    link.up(),
                    addresses,
                    routes);
        }
    }

    @Override
    public @Nullable LinkFault fault(Container container, IpPrefix network) {
        try (NetworkNamespace namespace = container.openNamespace()) {
            Link end = host.link(container.hostInterface());
            return end == null
                    ? LinkFault.DELETED
                    : LinkInspection.run(namespace, end, container.address(), network);
        } catch (IOException e) { // it is starting or stopping
            LOG.log(Level.DEBUG, "container not inspected reason={0}", e.getMessage());
            return null;
        }
    }

    @Override
    public boolean lacksIpv6(Container container, IpAddress ipv6) {
        try {
            Link end = host.link(container.hostInterface());
            List<IpAddress> addresses =
                    end == null
                            ? List.of()
                            : host.addressesBehind(end).stream()
                                    .map(AssignedAddress::address)
                                    .toList();
            return addresses.contains(container.address()) && !addresses.contains(ipv6);
        } catch (IOException e) { // it is starting or stopping
            LOG.log(Level.DEBUG, "container not inspected reason={0}", e.getMessage());
            return false;
        }
    }

    @Override
    public void resize(Container container, int mtu) throws IOException {
        try (NetworkNamespace namespace = container.openNamespace();
                Rtnetlink inside = Rtnetlink.open(namespace)) {
            Link end = host.link(container.hostInterface());
            // By index, because an engine renames it.
            Link link = end == null ? null : inside.link(end.peer());
            if (link == null || end == null || link.peer() != end.index()) {
                return;
            }
            if (link.mtu() != mtu) {
                inside.linkSet(link.index(), LinkSettings.NONE.withMtu(mtu));
                LOG.log(Level.INFO, "container resized name={0} mtu={1}", container.name(), mtu);
            }
        }
    }

    @Override
    public void close() {
        host.close();
    }
}
