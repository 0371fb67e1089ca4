// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import warren.cluster.node.OverlayNetwork;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// From address ownership to the network stack's state, in the syntax of `ip`.
class NodeNetworkTest {
    private final FakeKernel kernel = new FakeKernel();
    private Link tunnel;
    private Link port;
    private Link vxlan;
    private int peerMtu = 1420;

    @BeforeEach
    void links() {
        Link underlay = kernel.addLink("eth0", "veth", 1500, null);
        kernel.assign(underlay, "192.0.2.1/24");
        kernel.route(
                Route.to(IpPrefix.parse("0.0.0.0/0"))
                        .viaOnlink(IpAddress.parse("192.0.2.254"))
                        .dev(underlay.index())
                        .protocol(RtnetlinkConstants.RTPROT_BOOT)
                        .build());
        tunnel = kernel.addLink("wg0", "tun", 1500, Kernel.ALIAS);
        port = kernel.addLink("wr0011223344", "veth", 1500, Kernel.ALIAS);
    }

    @Test
    void configuresOnePeerAndOneContainer() throws IOException {
        apply(network(List.of("10.100.8.0/26", "fd22:0:0:0:0:0:a64:800/122"), true));
        assertEquals(
                """
                link eth0 mtu 1500 down
                link wg0 mtu 1420 up alias warren
                link wr0011223344 mtu 1420 up alias warren
                addr 192.0.2.1/24 dev eth0
                addr fd11::1/128 dev wg0
                addr 10.100.4.1/32 dev wg0
                addr fd22::a64:401/128 dev wg0
                addr 169.254.1.1/32 dev wr0011223344
                addr fe80::1/64 dev wr0011223344
                sysctl IPV4_DROP_UNICAST_IN_L2_MULTICAST wg0 = 1
                sysctl IPV4_DROP_UNICAST_IN_L2_MULTICAST wr0011223344 = 1
                sysctl IPV4_FORWARDING wg0 = 1
                sysctl IPV4_FORWARDING wr0011223344 = 1
                sysctl IPV4_RP_FILTER wg0 = 2
                sysctl IPV4_RP_FILTER wr0011223344 = 1
                sysctl IPV4_SRC_VALID_MARK wg0 = 1
                sysctl IPV4_SRC_VALID_MARK wr0011223344 = 1
                sysctl IPV6_ACCEPT_RA wr0011223344 = 0
                sysctl IPV6_FORWARDING wg0 = 1
                sysctl IPV6_FORWARDING wr0011223344 = 1
                route 0.0.0.0/0 via 192.0.2.254 dev eth0 proto 3 metric 0
                route fd11::/48 dev wg0 src fd11::1 proto 119 metric 1024
                route unreachable fd11::/48 proto 119 metric 1000000
                route unreachable 10.100.0.0/16 proto 119 metric 1000000
                route unreachable fd22::/48 proto 119 metric 1000000
                route 10.100.8.0/26 dev wg0 src 10.100.4.1 proto 119 metric 1024
                route fd22::a64:800/122 dev wg0 src fd22::a64:401 proto 119 metric 1024
                route 10.100.4.2/32 dev wr0011223344 src 10.100.4.1 proto 119 metric 1024
                route fd22::a64:402/128 dev wr0011223344 src fd22::a64:401 proto 119 metric 1024
                """,
                kernel.render());
    }

    @Test
    void applyingTheSameAgainChangesNothing() throws IOException {
        NodeNetwork network = network(List.of("10.100.8.0/26"), true);
        apply(network);
        int before = kernel.changes();
        apply(network);
        assertEquals(before, kernel.changes());
    }

    @Test
    void restoresOnlyFlushedRoutes() throws IOException {
        NodeNetwork network = network(List.of("10.100.8.0/26"), true);
        apply(network);
        String before = kernel.render();
        kernel.deleteOurRoutes();
        List<Change> repair = changes(network);
        assertTrue(repair.stream().allMatch(Change.AddRoute.class::isInstance), repair.toString());
        repair.forEach(kernel::apply);
        assertEquals(before, kernel.render());
    }

    @Test
    void replacesOwnRoutesButNeverForeignOnes() throws IOException {
        NodeNetwork network = network(List.of("10.100.8.0/26"), false);
        apply(network);
        kernel.route(
                Route.to(IpPrefix.parse("10.100.12.0/26"))
                        .dev(port.index())
                        .priority(1024)
                        .protocol(RtnetlinkConstants.RTPROT_BOOT)
                        .build());
        NodeNetwork wider = network(List.of("10.100.8.0/26", "10.100.12.0/26"), false);
        List<Change> changes = changes(wider);
        assertTrue(
                changes.stream().noneMatch(Change.ReplaceRoute.class::isInstance),
                changes.toString());
        assertEquals(
                List.of("10.100.12.0/26"),
                changes.stream()
                        .filter(Change.AddRoute.class::isInstance)
                        .map(change -> ((Change.AddRoute) change).route().destination().toString())
                        .toList());
    }

    @Test
    void removesTheRoutesOfARemovedPeer() throws IOException {
        apply(network(List.of("10.100.8.0/26", "10.100.0.3/32"), false));
        apply(network(List.of("10.100.0.3/32"), false));
        String text = kernel.render();
        assertTrue(text.contains("route 10.100.0.3/32 dev wg0"), text);
        assertTrue(!text.contains("10.100.8.0"), text);
        assertTrue(text.contains("route 0.0.0.0/0 via 192.0.2.254"), text);
    }

    @Test
    void aLowerPathMtuLowersTheRouteMtu() throws IOException {
        peerMtu = 1320;
        apply(network(List.of("10.100.8.0/26"), false));
        List<String> narrow =
                kernel.render().lines().filter(line -> line.contains("mtu 1320")).toList();
        assertEquals(
                List.of(
                        "route 10.100.8.0/26 dev wg0 src 10.100.4.1 proto 119 metric 1024 mtu 1320",
                        "route fd11::2/128 dev wg0 src fd11::1 proto 119 metric 1024 mtu 1320"),
                narrow);
    }

    @Test
    void onlyIpv4GetsAnMtuBelow1280() throws IOException {
        peerMtu = 1200;
        apply(network(List.of("10.100.8.0/26", "fd22:0:0:0:0:0:a64:800/122"), false));
        String routes = kernel.render();
        assertTrue(
                routes.contains(
                        "10.100.8.0/26 dev wg0 src 10.100.4.1 proto 119 metric 1024 mtu 1200"),
                routes);
        assertTrue(
                routes.contains(
                        "fd22::a64:800/122 dev wg0 src fd22::a64:401 proto 119 metric 1024 mtu 1280"),
                routes);
    }

    @Test
    void addsAndRemovesAVxlanPeer() throws IOException {
        NodeNetwork encrypted = network(List.of("10.100.8.0/26", "fd22::a64:800/122"), true);
        apply(encrypted);
        String before = kernel.render();
        VxlanInterface.ensure(
                kernel, kernel.snapshot(), IpPrefix.parse("fd11::/48"), IpAddress.parse("fd11::1"));
        vxlan = kernel.snapshot().link(VxlanInterface.NAME);
        apply(network(List.of("10.100.8.0/26", "fd22::a64:800/122"), true));
        assertEquals(
                List.of(
                        "link wrvx mtu 1420 up alias warren",
                        "neigh fe80::2 lladdr 02:00:00:00:00:02 dst 192.0.2.2",
                        "route 10.100.8.0/26 via fe80::2 dev wrvx src 10.100.4.1 proto 119 metric"
                                + " 1024",
                        "route fd22::a64:800/122 via fe80::2 dev wrvx src fd22::a64:401 proto 119"
                                + " metric 1024"),
                kernel.render()
                        .lines()
                        .filter(line -> line.matches("neigh.*|(link|route).* wrvx .*"))
                        .toList());
        List<Change> back = changes(encrypted);
        assertTrue(back.getLast() instanceof Change.DeleteLink, "after the routes: " + back);
        back.forEach(kernel::apply);
        assertEquals(
                before.lines().sorted().toList(),
                kernel.render().lines().filter(line -> !line.contains("wrvx")).sorted().toList());
    }

    @Test
    void aDetachedContainerLeavesNoRoute() throws IOException {
        apply(network(List.of(), true));
        apply(network(List.of(), false));
        String text = kernel.render();
        assertTrue(!text.contains("10.100.4.2"), text);
    }

    @Test
    void withoutContainersTheHostDoesNotForward() throws IOException {
        apply(network(List.of("10.100.8.0/26"), false));
        assertTrue(!kernel.render().contains("FORWARDING"), kernel.render());
    }

    /// Otherwise a container could add a route on the host with a router advertisement.
    @Test
    void aContainersLinkIsSetUpOnlyAfterItsSettings() throws IOException {
        List<String> order =
                changes(network(List.of(), true)).stream()
                        .map(
                                change ->
                                        switch (change) {
                                            case Change.SetLink(int link, _)
                                                    when link == port.index() ->
                                                    "up";
                                            case Change.Set(_, String link, _)
                                                    when link.equals(port.name()) ->
                                                    "setting";
                                            default -> "";
                                        })
                        .filter(word -> !word.isEmpty())
                        .toList();
        assertEquals("up", order.getLast(), order.toString());
        assertEquals(1, order.stream().filter("up"::equals).count(), order.toString());
    }

    @Test
    void closingTakesDownOnlyWarrensLinks() throws IOException {
        apply(network(List.of("10.100.8.0/26"), true));
        kernel.apply(new Change.SetLink(1, LinkSettings.NONE.withUp(true)));
        KernelPlan.closed(kernel.snapshot()).forEach(kernel::apply);
        List<String> up = kernel.render().lines().filter(line -> line.contains(" up")).toList();
        assertEquals(List.of("link eth0 mtu 1500 up"), up);
    }

    /// The records lag behind the local containers while a conflict is being resolved.
    @Test
    void aLocalContainerRouteBeatsAPeerRoute() throws IOException {
        List<String> same = List.of("10.100.4.2/32", "fd22::a64:402/128");
        apply(network(same, true));
        assertEquals(List.of(), changes(network(same, true)));
        assertEquals(port.name(), kernel.route(IpAddress.parse("10.100.4.2")));
    }

    @Test
    void removesAStaleTunnelAddress() throws IOException {
        kernel.assign(tunnel, "10.100.9.9/32");
        kernel.assign(tunnel, "fe80::1234/64");
        apply(network(List.of(), false));
        assertTrue(!kernel.render().contains("10.100.9.9"), kernel.render());
        assertTrue(kernel.render().contains("fe80::1234/64"), kernel.render());
        assertTrue(kernel.render().contains("192.0.2.1/24"), kernel.render());
    }

    private void apply(NodeNetwork network) throws IOException {
        changes(network).forEach(kernel::apply);
    }

    private List<Change> changes(NodeNetwork network) throws IOException {
        return KernelPlan.changes(network.desiredState(), kernel.snapshot(), kernel);
    }

    private NodeNetwork network(List<String> remote, boolean container) {
        Link host = Objects.requireNonNull(kernel.snapshot().link(port.name()));
        return new NodeNetwork(
                tunnel,
                vxlan,
                1420,
                IpPrefix.parse("fd11::/48"),
                IpAddress.parse("fd11::1"),
                List.of(IpPrefix.parse("10.100.0.0/16"), IpPrefix.parse("fd22::/48")),
                List.of(IpAddress.parse("10.100.4.1"), IpAddress.parse("fd22::a64:401")),
                List.of(
                        new NodeNetwork.Peer(
                                IpAddress.parse("fd11::2"),
                                remote.stream().map(IpPrefix::parse).toList(),
                                peerMtu,
                                vxlan == null ? null : IpAddress.parse("192.0.2.2"))),
                container
                        ? List.of(
                                new NodeNetwork.Port(
                                        host,
                                        IpAddress.parse("10.100.4.2"),
                                        IpAddress.parse("fd22::a64:402"),
                                        NodeNetwork.gateways(OverlayNetwork.DEFAULT.common()),
                                        false))
                        : List.of(),
                null);
    }
}
