// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.AgentClient;
import warren.control.TrustRequest;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Running;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;
import warren.systemtest.SteadyPing;

/// The fast path of two real nodes on a trusted LAN. The tests build on each other.
///
///     ca 10.100.0.2 ─┬ a 10.9.0.1 ──── 10.9.0.2 b ── cb 10.100.0.3
///     cz 10.100.0.4 ─┘
@Tag("root")
@Scenario
@Tag("long")
final class FastPathTest {
    private static final String LAN = "10.9.0.0/24";
    private static final String CA = "10.100.0.2";
    private static final String CB = "10.100.0.3";
    private static final String CZ = "10.100.0.4";
    private static final String STATEFUL =
            "nft 'table inet own { chain forward { type filter hook forward priority 0; ct state invalid drop; tcp dport 81 reject; }; }'";
    private static final String PROGRAM =
            "tc filter show dev wg0 ingress pref 65000 | grep -o ' id [0-9]*'";
    private static final String LEFTOVERS =
            "(tc qdisc show dev eth0; tc filter show dev wg0 ingress; ip -o link) | grep -e clsact -e 'pref 65000' -e wrfast || true";

    /// Prints when a link comes up and when a `clsact` qdisc is added, in the kernel's order.
    /// Neither `ip monitor` nor `tc monitor` shows both.
    private static final String LINK_AND_QDISC_EVENTS =
            """
            $| = 1;
            socket(S, 16, 3, 0) && bind(S, pack("SSLL", 16, 0, 0, 1 | 8)) or die $!;
            print "listening\\n";
            while (sysread(S, $_, 65536)) {
                my ($type, $flags, $changed) = unpack("x4 S x18 L L", $_);
                print "up\\n" if $type == 16 && $flags & $changed & 1;
                print "clsact\\n" if $type == 36 && /clsact/;
            }
            """;

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;

    @BeforeAll
    static void twoNodes() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        a.init();
        b.join(a);
        assertEquals("", a.machine().sh(LEFTOVERS), "without containers");
        a.container("ca", CA);
        a.container("cz", CZ);
        b.container("cb", CB);
        serve(a, "cz");
        serve(b, "cb");
        awaitFastPath(a, 2);
        awaitFastPath(b, 1);
        a.awaitPing("ca", CB);
    }

    private static void serve(WarrenNode node, String container) {
        node.machine().sh("mkdir /run/www; seq 2000000 >/run/www/file");
        node.machine()
                .sh(
                        "for port in 80 81; do ip netns exec "
                                + container
                                + " busybox httpd -p $port -h /run/www; done");
    }

    private static void awaitFastPath(WarrenNode node, int containers) {
        node.await(
                containers + " containers take the fast path",
                agent -> agent.fastPath().containers() == containers);
    }

    private static void awaitPaths(String path) {
        for (WarrenNode node : List.of(a, b)) {
            node.await(
                    "its path is " + path, agent -> agent.peers().getFirst().path().equals(path));
        }
        // A pass has chosen the path. This waits until it ends.
        List.of(a, b).forEach(node -> node.ask(AgentCalls::peers));
    }

    @Test
    @Order(1)
    void statusAndDoctorReportIt() {
        assertEquals(2, a.json("status").at("/fastPath/containers").asInt());
        assertTrue(a.warren("status").out().contains("active for 2 containers"));
        assertTrue(
                a.ask(AgentCalls::doctor).steps().stream()
                        .anyMatch(
                                it ->
                                        it.about().equals("fast path")
                                                && it.text().equals("active for 2 containers")));
    }

    @Test
    @Order(2)
    void qdiscsAreNoticedBeforeThePeriodicPass() {
        String link = Manual.find("dev (\\S+)", a.machine().sh("ip route get " + CZ)).getFirst();
        for (String change : List.of("add", "delete", "add", "delete")) {
            a.machine().sh("tc qdisc " + change + " dev " + link + " root pfifo");
            int expected = change.equals("add") ? 1 : 2;
            Await.until(
                    "the agent reacts",
                    Duration.ofSeconds(20),
                    () -> a.ask(AgentCalls::fastPath).containers() == expected);
        }
    }

    /// A running link drops what it sends while a qdisc is added.
    @Test
    @Order(2)
    void aNewLinkGetsItsQdiscBeforeItComesUp() {
        Running monitor =
                a.machine()
                        .start(
                                a.machine().file("/run/links.log"),
                                "perl",
                                "-e",
                                LINK_AND_QDISC_EVENTS);
        try {
            monitor.await(
                    "it listens", Await.TIMEOUT, () -> monitor.output().contains("listening"));
            a.container("new", null);
            awaitFastPath(a, 3);
            monitor.await(
                    "both events",
                    Await.TIMEOUT,
                    () -> monitor.output().contains("up") && monitor.output().contains("clsact"));
            assertEquals(
                    List.of("listening", "clsact", "up"),
                    monitor.output().lines().distinct().toList());
        } finally {
            monitor.signal("KILL");
            a.warren("detach", "new").orFail();
        }
        awaitFastPath(a, 2);
    }

    /// A later test sees the wait end.
    @Test
    @Order(2)
    void aCniContainerWaitsForOtherPlugins() {
        b.container("cni:late", null);

        b.await(
                "it waits",
                agent ->
                        agent.fastPath()
                                .summary()
                                .endsWith("not for cni:late: waiting for other CNI plugins"));
    }

    @Test
    @Order(2)
    void carriesTrafficOnOneNodeAndThroughTheTunnel() {
        assertFastDownloads(a, "cz", CZ);
        assertFastDownloads(b, "cb", CB);
    }

    @Test
    @Order(3)
    void aConnectionSurvivesEverySwitch() {
        a.machine().sh(STATEFUL); // so that conntrack knows the connection from its start
        awaitFastPath(a, 0);
        b.machine().sh("ip netns exec cb iperf3 --server --daemon");
        Await.until(
                "iperf3 listens",
                () -> b.inContainer("cb", "ss", "-Hltn", "sport = 5201").out().contains("LISTEN"));
        Running stream =
                a.machine()
                        .start(
                                a.machine().file("/run/iperf.log"),
                                ("ip netns exec ca iperf3 -t 3600 -b 100M -c " + CB).split(" "));
        try {
            awaitProgress();
            a.machine().sh("nft delete table inet own");
            awaitFastPath(a, 2);
            awaitProgress();
            a.machine().sh(STATEFUL);
            awaitFastPath(a, 0);
            awaitProgress();
            assertEquals(
                    7, a.inContainer("ca", "curl", "--noproxy", "*", CB + ":81").exit(), "refused");
            a.machine().sh("nft delete table inet own");
            awaitFastPath(a, 2);

            b.ask(agent -> agent.trust(new TrustRequest(LAN, false)));
            for (boolean remove : List.of(false, true, false)) {
                a.ask(agent -> agent.trust(new TrustRequest(LAN, remove)));
                awaitPaths(remove ? "direct" : "vxlan");
                awaitProgress();
            }
            assertTrue(stream.isAlive(), stream.output());
        } finally {
            stream.signal("KILL");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    @Order(3)
    void aDropRuleInTheRawTableApplies(String iptables) {
        String rule = " PREROUTING -p tcp --dport 80 -j DROP";
        String chain = (iptables.endsWith("nft") ? "ip" : iptables) + " raw PREROUTING";
        a.machine().sh(iptables + " -t raw -I" + rule);
        try {
            a.await(
                    "the fast path yields",
                    agent ->
                            agent.fastPath()
                                    .summary()
                                    .equals(
                                            "inactive: it would bypass the prerouting rules in "
                                                    + chain));
            assertEquals(
                    28,
                    a.inContainer("ca", "curl", "-m", "1", "--noproxy", "*", CZ).exit(),
                    "timed out");
        } finally {
            a.machine().sh(iptables + " -t raw -D" + rule);
        }
        awaitFastPath(a, 2);
        assertFastDownloads(a, "cz", CZ);
    }

    /// As when the host's firewall is restarted. Only the entry that conntrack had before tells the
    /// rules that the server's next packet is a reply.
    @Test
    @Order(3)
    void aDownloadSurvivesWhileRulesForItsPortAreAbsent() {
        String rules =
                "nft 'table inet own { chain forward { type filter hook forward priority 0; ct state established accept; tcp dport 90 accept; tcp sport 90 drop; }; }'";
        String send =
                "echo 1; until [ -e /run/second ]; do sleep 0.1; done; seq 2000000; until [ -e /run/third ]; do sleep 0.1; done; echo end";
        b.machine().write("/run/send", send);
        b.machine()
                .sh(
                        "ip netns exec cb setsid -f busybox nc -l -p 90 -e sh /run/send >/dev/null 2>&1");
        Await.until(
                "it listens",
                () -> b.inContainer("cb", "ss", "-Hltn", "sport = 90").out().contains("LISTEN"));
        a.machine().sh(rules);
        awaitFastPath(a, 0);
        String receive = "grep --line-buffered -x -e 1 -e 2000000 -e end </dev/tcp/" + CB + "/90";
        Running client =
                a.machine()
                        .start(
                                a.machine().file("/run/download.log"),
                                "ip",
                                "netns",
                                "exec",
                                "ca",
                                "bash",
                                "-c",
                                receive);
        client.await("it connects", Await.TIMEOUT, () -> client.output().equals("1\n"));

        a.machine().sh("nft delete table inet own");
        awaitFastPath(a, 2);
        b.machine().sh("touch /run/second");
        Await.until(
                "the client has acknowledged everything",
                () ->
                        client.output().contains("2000000")
                                && !b.inContainer("cb", "ss", "-Htin", "sport = 90")
                                        .out()
                                        .contains("unacked"));
        a.machine().sh(rules);
        awaitFastPath(a, 0);
        b.machine().sh("touch /run/third");

        Await.until("the download ends", () -> client.output().endsWith("end\n"));
        a.machine().sh("nft delete table inet own");
        awaitFastPath(a, 2);
    }

    /// Waits for more data than any TCP window holds.
    private static void awaitProgress() {
        long before = receivedBytes();
        Await.until("the stream goes on", () -> receivedBytes() > before + 15_000_000);
    }

    private static long receivedBytes() {
        return Manual.find(
                        "bytes_received:(\\d+)",
                        b.inContainer("cb", "ss", "-Htin", "sport = 5201").out())
                .stream()
                .mapToLong(Long::parseLong)
                .sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"tx off gro off", "tx off gro on", "tx on gro off"})
    @Order(4)
    void carriesVxlanWithAnyOffloads(String offloads) {
        List.of(a, b).forEach(node -> node.machine().sh("ethtool -K eth0 " + offloads));
        long before = vxlanBytes();

        assertFastDownloads(b, "cb", CB);

        long counted = vxlanBytes() - before;
        long size = 2 * Long.parseLong(a.machine().sh("stat -c %s /run/www/file").strip());
        assertTrue(counted > size && counted < 2 * size, counted + " bytes counted for " + size);
    }

    private static long vxlanBytes() {
        String metrics =
                a.machine()
                        .sh(
                                "curl -fsS --noproxy '*' --unix-socket "
                                        + AgentClient.SOCKET
                                        + " localhost/metrics");
        return (long)
                Double.parseDouble(
                        Manual.find("warren_receive_bytes_total.path=.vxlan.. (\\S+)", metrics)
                                .getFirst());
    }

    /// Older kernels leave the tunnel's offload state on a packet that was decapsulated.
    @Test
    @Order(5)
    void aContainerCanForwardWhatItReceives() {
        a.machine().disableTransmitOffloads();
        a.inContainer("cz", "sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
        a.inContainer(
                        "cz",
                        "nft",
                        nat("tcp dport 8080 dnat to " + CB + ":80", "ct status dnat masquerade"))
                .orFail();

        download(b, "cb", CZ + ":8080");
    }

    @Test
    @Order(6)
    void aPublishedPortIsReachableFromOtherContainers() {
        a.machine()
                .run("nft", nat("fib daddr type local tcp dport 8080 dnat to " + CZ + ":80", ""))
                .orFail();
        String overlayAddress =
                Manual.find("inet (10.100[0-9.]+)", a.machine().sh("ip -4 address show wg0"))
                        .getFirst();

        download(a, "ca", "10.9.0.1:8080");
        download(b, "cb", overlayAddress + ":8080");
    }

    private static String nat(String destination, String source) {
        return "table ip own { chain inbound { type nat hook prerouting priority -100; %s\n}; chain outbound { type nat hook postrouting priority 100; %s\n}; }"
                .formatted(destination, source);
    }

    @Test
    @Order(7)
    void aRestartReplacesTheProgramWithoutAGap() {
        awaitFastPath(b, 2);
        String program = a.machine().sh(PROGRAM);
        SteadyPing remote = new SteadyPing(a, "ca", CB);
        SteadyPing local = new SteadyPing(a, "ca", CZ);
        // The entry of b changes, because a new agent uses the tunnel until it has probed VXLAN.
        a.machine()
                .sh(
                        "nft 'table ip counting { chain routed { type filter hook postrouting priority 0; ip daddr "
                                + CZ
                                + " counter; }; }'");

        a.stopAgent("KILL");
        a.startAgent();
        awaitFastPath(a, 2);

        assertEquals(List.of(), remote.unanswered());
        assertEquals(List.of(), local.unanswered());
        String routed = a.machine().sh("nft list table ip counting");
        assertTrue(routed.contains("packets 0 "), routed);
        assertNotEquals(program, a.machine().sh(PROGRAM));
    }

    @Test
    @Order(9)
    void anUpgradeKeepsAConnectionToAPublishedPort() {
        a.upgradeWithTunnel(Fixtures.path("old-release", Fixtures.LAST_RELEASE));
        a.awaitPing("ca", CB);
        String request =
                "exec 3<>/dev/tcp/10.9.0.1/8080; echo connected; until [ -e /run/go ]; do sleep 0.1; done; printf 'GET /file HTTP/1.0\\r\\n\\r\\n' >&3; tail -n 1 <&3";
        Running client =
                a.machine()
                        .start(
                                a.machine().file("/run/client.log"),
                                "ip",
                                "netns",
                                "exec",
                                "ca",
                                "bash",
                                "-c",
                                request);
        client.await("it connects", Await.TIMEOUT, () -> client.output().contains("connected"));

        a.upgradeWithTunnel(Dist.launcher());
        a.await("the fast path is on", agent -> agent.fastPath().active());
        a.machine().sh("touch /run/go");

        Await.until("the client exits", () -> !client.isAlive());
        assertEquals("connected\n2000000\n", client.output());
    }

    @Test
    @Order(10)
    void offTeardownAndLeaveRemoveIt() {
        a.machine().write("/etc/warren/agent.conf", WarrenNode.CONFIGURATION + "fast-path = off\n");
        a.upgrade(Dist.launcher());
        a.await(
                "it is off",
                agent -> agent.fastPath().summary().equals("inactive: fast-path = off"));
        assertEquals("", a.machine().sh(LEFTOVERS));
        a.awaitPing("ca", CB);
        assertTrue(
                a.warren("doctor").out().matches("(?s).*\\bok +(a +)?fast path.*"),
                "not inconclusive");

        a.machine().write("/etc/warren/agent.conf", WarrenNode.CONFIGURATION);
        a.upgrade(Dist.launcher());
        a.ask(agent -> agent.trust(new TrustRequest(LAN, false)));
        awaitPaths("vxlan");
        a.stopAgent("TERM");
        for (WarrenNode node : List.of(a, b)) {
            assertTrue(node.machine().sh("tc qdisc show dev eth0").contains("clsact"));
        }
        a.warren("teardown").orFail();
        b.warren("leave", "--force").orFail();

        for (WarrenNode node : List.of(a, b)) {
            assertEquals(
                    "",
                    node.machine()
                            .sh(
                                    "(tc qdisc; ip -o link) | grep -e clsact -e wrfast -e wrsafe || true"));
        }
    }

    /// Over IPv4 and IPv6, from `ca`.
    private static void assertFastDownloads(WarrenNode server, String container, String ipv4) {
        String ipv6 =
                Manual.find(
                                "inet6 (fd[0-9a-f:]+)",
                                server.machine().sh("ip -n " + container + " address"))
                        .getFirst();
        long before = forwarded(a) + forwarded(b);
        download(a, "ca", ipv4);
        download(a, "ca", "[" + ipv6 + "]");
        assertEquals(before, forwarded(a) + forwarded(b), "packets on the normal path");
    }

    private static void download(WarrenNode node, String container, String server) {
        node.machine()
                .sh(
                        "ip netns exec %s curl -fsS -m 120 --noproxy '*' %s/file | cmp - /run/www/file"
                                .formatted(container, "'http://" + server + "'"));
    }

    private static long forwarded(WarrenNode node) {
        return Long.parseLong(node.machine().sh(Machine.COUNT_FORWARDED).strip());
    }
}
