// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Laptop;
import warren.lab.Machine;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;
import warren.systemtest.Dist;
import warren.systemtest.EchoServer;

/// Exposed machines and limited devices. Both sites use 192.168.1.0/24, and their machines have no
/// default route. Both nodes drop incoming and forwarded packets by default, as ufw does.
///
///     office 192.168.1.20 ── a ─┬─ laptop, whose gateway is a
///       shop 192.168.1.20 ── b ─┘
@Tag("root")
@Scenario
final class ExposeTest {
    @AutoClose private static Lan lan;
    @AutoClose private static Machine office;
    @AutoClose private static Machine shop;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Laptop laptop;

    @BeforeAll
    static void start() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        laptop = new Laptop(lan.machine("laptop", 3));
        office = site(a, "office");
        shop = site(b, "shop");
        a.init();
        b.join(a);
        a.container("app", null);
        a.container("job", null);
        laptop.up(a.warren("device", "add", "laptop").orFail().out());
    }

    private static Machine site(WarrenNode node, String name) {
        Machine machine = new Machine(name);
        Machine.connect(machine, "eth0", node.machine(), "lan");
        machine.sh("ip address add 192.168.1.20/24 dev eth0; ip link set eth0 up");
        machine.start(
                machine.file("/run/echo.log"),
                EchoServer.server(name, "192.168.1.20:445", "192.168.1.20:22"));
        node.machine()
                .sh(
                        "ip address add 192.168.1.2/24 dev lan; ip link set lan up; iptables -P FORWARD DROP; iptables -P INPUT DROP;"
                                + " for link in lo eth0; do iptables -A INPUT -i $link -j ACCEPT; done; iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT");
        return machine;
    }

    private static String address(String name) {
        return a.json("containers")
                .valueStream()
                .filter(it -> it.path("name").stringValue().equals(name))
                .map(it -> it.path("address").stringValue())
                .findFirst()
                .orElseThrow();
    }

    private static void awaitAnswers(
            Function<String[], Command.Result> client, String expected, String... targets) {
        Supplier<String> ask =
                () ->
                        client.apply(EchoServer.client(List.of(targets)))
                                .out()
                                .strip()
                                .replace('\n', ' ');
        Await.until(
                List.of(targets) + " answer " + expected,
                Await.TIMEOUT,
                () -> ask.get().equals(expected),
                () -> ask.get() + a.log() + b.log());
    }

    private static Function<String[], Command.Result> in(String container) {
        return it -> a.inContainer(container, it);
    }

    private static Path netns(String container) {
        return a.machine().file("/run/netns/" + container);
    }

    private static void assertContains(String words, Command.Result result) {
        assertTrue((result.out() + result.err()).contains(words), result::toString);
    }

    @Test
    @Order(1)
    void aDeviceReachesBothSitesWithItsOldFile() {
        assertEquals(
                "",
                a.warren("expose", "add", "office", "192.168.1.20", "--ports", "445,2049")
                        .orFail()
                        .err());
        b.warren(
                        "expose",
                        "add",
                        "shop",
                        "192.168.1.20",
                        "--ports",
                        "445,2049",
                        "--allow",
                        "app,laptop")
                .orFail();

        awaitAnswers(
                laptop.machine()::run,
                "office shop",
                "office.warren.internal:445",
                "shop.warren.internal:445");
        awaitAnswers(
                in("app"),
                "office shop refused refused",
                address("office") + ":445",
                address("shop") + ":445",
                address("office") + ":22",
                address("shop") + ":22");
        assertFalse(PortProbe.responds(netns("job"), address("shop"), "445/tcp"));
        // The node's own datagram from an exposed port is a request, and not a reply.
        assertContains(
                "office",
                a.machine()
                        .run(
                                "perl",
                                "-MIO::Socket::INET",
                                "-e",
                                "alarm 10; $s = IO::Socket::INET->new(PeerAddr => shift, LocalPort => 445, Proto => 'udp'); $s->send('?'); $s->recv($reply, 9); print $reply",
                                address("office") + ":445"));
        assertEquals(
                "",
                a.inContainer(
                                "app",
                                "dig",
                                "+short",
                                "@169.254.1.1",
                                "shop.warren.internal",
                                "AAAA")
                        .out());
    }

    @Test
    @Order(2)
    void whyTestsTheMachineItself() {
        a.assertWhyPasses("app reaches shop", "app", "shop");
        Command.Result closed = a.warren("why", "app", "shop:22");
        assertContains("shop does not forward port 22/tcp", closed);
        assertContains(
                "add shop 192.168.1.20 --ports 445,2049,22/tcp --network warren --allow 'app,laptop'",
                closed);
        assertContains(
                "192.168.1.20:2049, which refuses connections",
                a.warren("why", "app", "shop:2049"));
        assertContains(
                "warren access set shop 'app,laptop,job:445'", a.warren("why", "job", "shop:445"));
        assertContains("cannot open connections", a.warren("why", "shop", "app"));
        office.sh("iptables -A INPUT -j DROP");
        assertContains("192.168.1.20:445, which does not answer", a.warren("why", "app", "office"));
        office.sh("iptables -F");
        List.of(a, b).forEach(WarrenNode::awaitHealthy);
    }

    @Test
    @Order(3)
    void anInternalNetworkReachesOnlyTheExposedPortsOfTheLanAndOfTheHost() {
        a.warren("network", "create", "back", "--internal", "--subnet", "10.100.200.0/24").orFail();
        a.container("vault", "10.100.200.9");
        b.machine()
                .start(
                        b.machine().file("/run/echo.log"),
                        EchoServer.server(
                                "host",
                                "127.0.0.1:9100",
                                "192.168.1.2:9101",
                                "127.0.0.1:9102",
                                "0.0.0.0:9103"));
        b.warren("expose", "add", "nas", "192.168.1.20", "--ports", "445", "--network", "back")
                .orFail();
        b.warren("expose", "add", "local", "localhost", "--ports", "9100,9103", "--network", "back")
                .orFail();
        b.warren("expose", "add", "own", "192.168.1.2", "--ports", "9101,9103", "--network", "back")
                .orFail();

        awaitAnswers(
                in("vault"),
                "shop host host host host refused",
                address("nas") + ":445",
                address("local") + ":9100",
                address("own") + ":9101",
                address("local") + ":9103",
                address("own") + ":9103",
                address("local") + ":9102");
        assertFalse(PortProbe.responds(netns("vault"), "192.168.1.20", "445/tcp"));
        assertFalse(PortProbe.responds(netns("app"), address("nas"), "445/tcp"));
        assertContains("--network warren --allow app", a.warren("why", "app", "nas:445"));
    }

    @Test
    @Order(4)
    void aGuestReachesOnlyItsDestinationsOnBothNetworks() {
        a.configure("serve = 9100");
        a.upgrade(Dist.launcher());
        laptop.up(
                a.warren(
                                "device",
                                "add",
                                "guest",
                                "--network",
                                "warren",
                                "--network",
                                "back",
                                "--reach",
                                "office:445,nas.back:445,vault/udp")
                        .orFail()
                        .out());
        Path guest = laptop.machine().network();

        awaitAnswers(
                laptop.machine()::run,
                "office shop",
                "office.warren.internal:445",
                "nas.warren.internal:445");
        assertFalse(laptop.machine().succeeds("getent", "hosts", "app.warren.internal"));
        assertFalse(laptop.machine().succeeds("getent", "hosts", address("app")));
        for (String node : List.of("a", "b")) {
            String host =
                    a.machine().sh("dig +short @169.254.1.1 " + node + ".warren.internal").strip();
            assertFalse(laptop.reaches(host) || PortProbe.responds(guest, host, "9100/tcp"), node);
        }
        for (String name : List.of("app", "office", "local", "vault")) {
            assertFalse(PortProbe.responds(guest, address(name), "9100/tcp"), name);
        }
        for (WarrenNode node : List.of(a, b)) {
            for (String server : List.of("office:445", "nas:445")) {
                node.assertWhyPasses("guest reaches " + server, "guest", server);
            }
        }
        assertContains("vault/udp,local.back:9100'", a.warren("why", "guest", "local:9100"));
        // The guest has one address on each network, and rules protect it like a container.
        String onBack =
                a.inContainer("vault", "dig", "+short", "@169.254.1.1", "guest").out().strip();
        a.assertReaches("vault", onBack);
        a.warren("access", "set", "guest", "none", "--network", "back").orFail();
        assertFalse(a.reaches("vault", onBack));
        awaitAnswers(laptop.machine()::run, "shop", "nas.warren.internal:445");
        assertContains("guest   a", b.warren("device", "list", "--all"));
    }

    @Test
    @Order(5)
    void aConnectionSurvivesTheAgentAndTheMachineSurvivesAReboot() throws IOException {
        String address = address("shop");
        try (NetworkNamespace server = NetworkNamespace.open(shop.network());
                NetworkNamespace app = NetworkNamespace.open(netns("app"));
                ServerSocket listener = server.run(() -> new ServerSocket(2049));
                Socket client = app.run(() -> new Socket(InetAddress.ofLiteral(address), 2049));
                Socket accepted = listener.accept()) {
            b.stopAgent("KILL");
            b.startAgent();
            b.awaitHealthy();
            accepted.getOutputStream().write(7);
            client.setSoTimeout((int) Await.TIMEOUT.toMillis());
            assertEquals(7, client.getInputStream().read());
        }
        b.machine().reboot();
        b.startAgent();
        awaitAnswers(in("app"), "shop", address + ":445");
    }

    @Test
    @Order(6)
    void evictNamesTheDevicesAndNothingIsLeftBehind() {
        assertContains("these devices still trust a", b.warren("evict", "a", "--yes").orFail());
        b.warren("expose", "remove", "nas").orFail();
        assertEquals("3\n", b.machine().sh("pgrep -cfx 'sleep infinity'"));
        b.warren("leave", "--force").orFail();
        a.stopAgent("TERM");
        a.warren("teardown").orFail();
        for (WarrenNode node : List.of(a, b)) {
            assertFalse(node.machine().succeeds("pgrep", "-fx", "sleep infinity"));
        }
    }
}
