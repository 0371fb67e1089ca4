// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.process.Tool;
import warren.linux.namespace.NamespaceId;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Family;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.linux.route.RouteFilter;
import warren.linux.route.Rtnetlink;
import warren.linux.testing.Namespaces;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Creates pairs between two network namespaces of the test's own.
@Tag("root")
class VethAttacherTest {
    private static final IpAddress IPV6 = IpAddress.parse("fd22::2");
    private static final List<IpPrefix> NETWORK =
            List.of(IpPrefix.parse("10.100.0.0/16"), IpPrefix.parse("fd22::/96"));

    private static Container container(NetworkNamespace at, NamespaceId attached) {
        return new Container(
                "wvp",
                ContainerNames.of("wvp"),
                at.path(),
                attached,
                IpAddress.parse("10.100.0.2"),
                "eth0");
    }

    /// If the host's end were up before it has its settings, a container could add a route on the
    /// host by a router advertisement.
    @Test
    void theHostEndStartsDown() throws IOException {
        try (var host = Namespaces.createUnnamed();
                var inside = Namespaces.createUnnamed();
                var attacher = host.run(() -> VethAttacher.open());
                var links = Rtnetlink.open(host)) {
            Container container = container(inside, inside.id());
            attacher.attach(container, IPV6, NETWORK, false, 1420);
            var end = Objects.requireNonNull(links.link(container.hostInterface()));
            assertFalse(end.up(), end.toString());
            assertEquals("warren", end.alias());
        }
    }

    /// udev leaves an address alone if its `addr_assign_type` is 3, `NET_ADDR_SET`.
    @Test
    void bothEndsHaveExplicitMacAddresses() throws Exception {
        try (var host = Namespaces.createUnnamed();
                var inside = Namespaces.createUnnamed();
                var attacher = host.run(VethAttacher::open)) {
            Container container = container(inside, inside.id());
            attacher.attach(container, IPV6, NETWORK, false, 1420);
            assertEquals("3", assignType(host, container.hostInterface()));
            assertEquals("3", assignType(inside, container.interfaceName()));
        }
    }

    private static String assignType(NetworkNamespace namespace, String link) throws Exception {
        String script = "mount -t sysfs sysfs /sys && cat /sys/class/net/$0/addr_assign_type";
        Process process =
                new ProcessBuilder(
                                "nsenter",
                                "--net=" + namespace.path(),
                                "unshare",
                                "--mount",
                                "sh",
                                "-c",
                                script,
                                link)
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output.strip();
    }

    /// The kernel reuses process ids, so the path may name the namespace of another process by now.
    @Test
    void anotherNamespaceAtTheContainersPathIsLeftAlone() throws IOException {
        try (var host = Namespaces.createUnnamed();
                var gone = Namespaces.createUnnamed();
                var other = Namespaces.createUnnamed();
                var attacher = host.run(() -> VethAttacher.open());
                var within = Rtnetlink.open(other)) {
            Container container = container(other, gone.id());
            assertThrows(
                    IOException.class,
                    () -> attacher.attach(container, IPV6, NETWORK, false, 1420));
            assertThrows(IOException.class, () -> attacher.resize(container, 1400));
            assertNull(within.link(Container.INTERFACE));
            assertTrue(within.routes(RouteFilter.all(Family.INET)).isEmpty());
        }
    }

    /// Whichever link comes first, each routes its own network.
    @Test
    void aContainerMayBeOnTwoNetworks() throws IOException {
        for (boolean separateFirst : new boolean[] {true, false}) {
            try (var host = Namespaces.createUnnamed();
                    var inside = Namespaces.createUnnamed();
                    var attacher = host.run(VethAttacher::open);
                    var within = Rtnetlink.open(inside)) {
                plugTwo(attacher, inside, separateFirst);
                assertEquals("eth0", linkTo(within, "10.100.0.0/16"));
                assertEquals("eth1", linkTo(within, "10.100.200.0/24"));
                assertEquals(separateFirst ? "eth1" : "eth0", linkTo(within, "0.0.0.0/0"));
            }
        }
    }

    @Test
    void theRemainingLinkGetsTheRoutesOfADeletedLink() throws IOException {
        try (var host = Namespaces.createUnnamed();
                var inside = Namespaces.createUnnamed();
                var attacher = host.run(VethAttacher::open);
                var within = Rtnetlink.open(inside)) {
            List<String> shared = List.of("0.0.0.0/0", "169.254.1.1/32", "169.254.53.0/24");
            plugTwo(attacher, inside, true);
            assertEquals("eth1", linkTo(within, "169.254.1.1/32"));
            within.linkDelete(Objects.requireNonNull(within.link("eth1")).index());

            attacher.restoreRoutes(container(inside, inside.id()), NETWORK, false);

            for (String destination : shared) {
                assertEquals("eth0", linkTo(within, destination), destination);
            }
        }
    }

    @Test
    void eachNetworkIsALocalSubnetWhoseTrafficUsesTheGateway() throws IOException {
        try (var host = Namespaces.createUnnamed();
                var inside = Namespaces.createUnnamed();
                var attacher = host.run(VethAttacher::open);
                var within = Rtnetlink.open(inside)) {
            plugTwo(attacher, inside, false);
            List<String> subnets = within.addresses().stream().map(AssignedAddress::cidr).toList();
            assertTrue(
                    subnets.containsAll(
                            List.of(
                                    "10.100.0.2/16",
                                    "fd22::2/96",
                                    "10.100.200.2/24",
                                    "fd22::c802/120")),
                    subnets.toString());
            for (String subnet : List.of("10.100.0.0/16", "10.100.200.0/24")) {
                List<String> bestFirst =
                        within.routes(RouteFilter.all(Family.INET)).stream()
                                .filter(route -> route.destination().equals(IpPrefix.parse(subnet)))
                                .sorted(Comparator.comparing(Route::priority))
                                .map(route -> Objects.toString(route.gateway(), "on-link"))
                                .toList();
                assertEquals(List.of("169.254.1.1", "on-link"), bestFirst, subnet);
            }
        }
    }

    /// Podman's networks, which may come later, have a metric of 100.
    @Test
    void prefersAnotherNetworksDefaultRoute() throws IOException {
        try (var host = Namespaces.createUnnamed();
                var inside = Namespaces.createUnnamed();
                var attacher = host.run(VethAttacher::open);
                var within = Rtnetlink.open(inside)) {
            attacher.attach(container(inside, inside.id()), IPV6, NETWORK, false, 1420);
            assertEquals("eth0", linkTo(within, "169.254.1.1/32"));
            for (Route route : within.routes(RouteFilter.all(Family.INET))) {
                assertTrue(route.gateway() == null || route.priority() > 100, route.toString());
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
    DELETED, ip link delete eth0
    DOWN, ip link set eth0 down
    NO_ROUTE, ip link set eth0 down; ip link set eth0 up
    NO_ROUTE, ip route flush table main
    NO_ROUTE, ip route flush via 169.254.1.1
    NO_ROUTE, ip route flush dev eth0; ip route add default dev lo
    NO_ADDRESS, ip address flush dev eth0
    , true
    , ip route flush 10.100.0.0/16
    , ip route del default; ip route add 0.0.0.0/1 dev lo; ip route add 128.0.0.0/1 dev lo
    , ip route flush dev eth0; ip route add 10.100.4.0/24 via 169.254.1.1 dev eth0 onlink table 9; ip rule add from 10.100.0.2 table 9
    , echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6
    """)
    void findsOnlyChangesThatCutAContainerOff(LinkFault expected, String script)
            throws IOException {
        try (var host = Namespaces.createUnnamed();
                var inside = Namespaces.createUnnamed();
                var attacher = host.run(VethAttacher::open)) {
            Container container = container(inside, inside.id());
            attacher.attach(container, IPV6, NETWORK, false, 1420);
            Tool.run(
                    "",
                    "nsenter",
                    "--net=" + host.path(),
                    "ip",
                    "link",
                    "set",
                    container.hostInterface(),
                    "up");
            Tool.run("", "nsenter", "--net=" + inside.path(), "sh", "-ec", script);
            assertEquals(expected, attacher.fault(container, NETWORK.getFirst()));
        }
    }

    private static void plugTwo(
            VethAttacher attacher, NetworkNamespace inside, boolean separateFirst)
            throws IOException {
        var separate =
                new Container(
                        "two",
                        ContainerNames.of("two"),
                        inside.path(),
                        inside.id(),
                        IpAddress.parse("10.100.200.2"),
                        "eth1");
        var networks = List.of(IpPrefix.parse("10.100.200.0/24"), IpPrefix.parse("fd22::c800/120"));
        if (separateFirst) {
            attacher.attach(separate, IpAddress.parse("fd22::c802"), networks, false, 1420);
        }
        attacher.attach(container(inside, inside.id()), IPV6, NETWORK, false, 1420);
        if (!separateFirst) {
            attacher.attach(separate, IpAddress.parse("fd22::c802"), networks, false, 1420);
        }
    }

    private static String linkTo(Rtnetlink within, String destination) throws IOException {
        for (Route route : within.routes(RouteFilter.all(Family.INET))) {
            if (route.destination().equals(IpPrefix.parse(destination))) {
                for (Link link : within.links()) {
                    if (link.index() == route.link()) {
                        return link.name();
                    }
                }
            }
        }
        return "none";
    }
}
