// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.TrustRequest;
import warren.lab.Await;
import warren.lab.Capture;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;

/// Anti-spoofing, isolation, access rules and encryption between two real nodes on the guest's
/// kernel, with the fast path on and off, through kernel WireGuard and by VXLAN. The tests count
/// the pings that arrive, whether or not a reply comes back.
///
///     web, guest, isolatedA ── a 10.9.0.1 ─┬─ outsider 10.9.0.9, the default gateway
///        app, db, isolatedB ── b 10.9.0.2 ─┘
@Tag("kernel")
@Tag("long")
class KernelSecurityTest {
    private static final int EMPTY_CAPTURE = 24;

    /// Pings once, and waits only briefly for a reply.
    private static final String PING = "ping -c1 -W0.1 ";

    /// @param addresses IPv4, then IPv6
    private record Container(WarrenNode node, String name, List<String> addresses) {
        String sh(String script) {
            return node.inContainer(name, "sh", "-c", script).out();
        }

        void send(String pings) {
            assertSent(pings, sh(pings));
        }

        long pingsReceived() {
            return Long.parseLong(
                    sh("nstat -asz IcmpInEchos Icmp6InEchos | awk '{ n += $2 } END { print n }'")
                            .strip());
        }
    }

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Machine outsider;
    private static Container web;
    private static Container guest;
    private static Container isolatedA;
    private static Container app;
    private static Container db;
    private static Container isolatedB;

    @BeforeAll
    static void twoNodes() {
        lan = new Lan();
        a = new WarrenNode(lan.machine("a", 1), System.getProperty("warren.launcher"));
        b = new WarrenNode(lan.machine("b", 2), System.getProperty("warren.launcher"));
        outsider = lan.gateway("outsider", 9);
        for (WarrenNode node : List.of(a, b)) {
            // Forwarding is on and no reverse path filter applies, so only Warren stops a packet.
            node.machine()
                    .sh(
                            """
                            rm /etc/warren/agent.conf
                            echo 1 >/proc/sys/net/ipv4/ip_forward
                            echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter
                            """);
        }
        a.init();
        b.join(a);
        web = attach(a, "web", "10.100.0.2", null);
        guest = attach(a, "guest", "10.100.0.3", null);
        isolatedA = attach(a, "isolated-a", "10.100.200.2", null);
        app = attach(b, "app", "10.100.0.4", null);
        db = attach(b, "db", "10.100.0.5", "web, guest:80");
        isolatedB = attach(b, "isolated-b", "10.100.200.3", null);
    }

    private static Container attach(WarrenNode node, String name, String ipv4, String rule) {
        node.container(name, ipv4, rule);
        String ipv6 =
                node.machine()
                        .sh("ip -n " + name + " -6 -o address show scope global")
                        .replaceFirst("(?s).*inet6 ([^/ ]*).*", "$1");
        return new Container(node, name, List.of(ipv4, ipv6));
    }

    @ParameterizedTest
    @CsvSource({"auto, vxlan", "auto, direct", "off, vxlan", "off, direct"})
    void allGuaranteesHold(String fastPath, String path) {
        select(fastPath, path);
        assertAll(
                KernelSecurityTest::aContainerCannotSendFromAnotherAddress,
                () -> anOutsiderReachesNoContainer(path),
                KernelSecurityTest::networksAreIsolated,
                KernelSecurityTest::aRuleAdmitsOnlyItsClientsAndPorts,
                () -> trafficIsReadableOnlyOnATrustedLan(path),
                KernelSecurityTest::noOverlayAddressLeavesByAForeignRoute,
                KernelSecurityTest::aFlushedRulesetOpensNothing);
    }

    /// Replies that the flowtable forwards skip the ruleset, so they lack its mark.
    @Test
    void aFlowtableStopsNoConnection() {
        Machine host = b.machine();
        host.sh(
                """
                nft 'table inet own {
                    flowtable fast { hook ingress priority 0; devices = { eth0 }; };
                    chain flows { type filter hook forward priority 0; ip protocol tcp flow add @fast; };
                }'
                """);
        try {
            Await.until(
                    "the routing rules stand in", () -> host.sh("ip rule").contains("blackhole"));
            outsider.start(outsider.file("/run/iperf3.log"), "iperf3", "--server", "--one-off");
            Await.until("listening", () -> !outsider.sh("ss -Htln sport = 5201").isBlank());
            b.inContainer(app.name, "timeout", "60", "iperf3", "-R", "-n", "1M", "-c", "10.9.0.9")
                    .orFail();
        } finally {
            host.sh("nft delete table inet own");
        }
        Await.until("the routing rules are gone", () -> !host.sh("ip rule").contains("blackhole"));
    }

    private static void select(String fastPath, String path) {
        for (WarrenNode node : List.of(a, b)) {
            if (!node.ask(agent -> agent.fastPath()).mode().equals(fastPath)) {
                node.machine().write("/etc/warren/agent.conf", "fast-path = " + fastPath + "\n");
                node.stopAgent("TERM");
                node.startAgent();
                node.awaitAlivePeers(1);
            }
            boolean trusted = !node.ask(agent -> agent.trust()).subnets().isEmpty();
            if (trusted != path.equals("vxlan")) {
                node.ask(agent -> agent.trust(new TrustRequest("10.9.0.0/24", trusted)));
            }
        }
        int fast = fastPath.equals("off") ? 0 : 3;
        for (WarrenNode node : List.of(a, b)) {
            node.await(
                    "the path is " + path + ", and the fast path " + fastPath,
                    agent ->
                            agent.peers().getFirst().path().equals(path)
                                    && agent.fastPath().containers() == fast);
        }
        db.addresses.forEach(address -> a.awaitPing(web.name, address));
        isolatedB.addresses.forEach(address -> a.awaitPing(isolatedA.name, address));
    }

    private static void aContainerCannotSendFromAnotherAddress() {
        assertNothingArrives(db, web, () -> guest.send(forged(web, db)));
        assertNothingArrives(db, web, () -> app.send(forged(web, db)));
        assertNothingArrives(web, app, () -> guest.send(forged(app, web)));
        assertNothingArrives(isolatedB, isolatedA, () -> guest.send(forged(isolatedA, isolatedB)));
    }

    private static void anOutsiderReachesNoContainer(String path) {
        outsider.sh(
                "ip route replace 10.100.0.4 via 10.9.0.2; ip route replace %s via fd09::2"
                        .formatted(app.addresses.getLast()));
        assertNothingArrives(app, web, () -> sendAsOutsider(pings(app) + forged(web, app)));
        if (path.equals("vxlan")) {
            outsider.sh(
                    """
                    ip link add forged address %s up type vxlan id %s dstport 4789 srcport 512 1023 remote 10.9.0.2 noudpcsum
                    ip route replace 10.100.0.4 dev forged
                    ip neighbour add 10.100.0.4 lladdr %s dev forged
                    """
                            .formatted(
                                    vxlan(a, "link/ether"),
                                    vxlan(b, "vxlan id"),
                                    vxlan(b, "link/ether")));
            try {
                assertNothingArrives(app, web, () -> sendAsOutsider(forged(web, app)));
            } finally {
                outsider.sh("ip link delete forged");
            }
        }
    }

    private static void networksAreIsolated() {
        assertNothingArrives(
                isolatedB,
                isolatedA,
                () -> List.of(web, app).forEach(it -> it.send(pings(isolatedB))));
        assertNothingArrives(
                app, web, () -> List.of(isolatedA, isolatedB).forEach(it -> it.send(pings(app))));
    }

    private static void aRuleAdmitsOnlyItsClientsAndPorts() {
        assertNothingArrives(db, web, () -> List.of(guest, app).forEach(it -> it.send(pings(db))));
        for (String address : db.addresses) {
            assertEquals(
                    List.of(true, false, false),
                    List.of(
                            isReset(guest, address, 80, 60),
                            isReset(guest, address, 81, 1),
                            isReset(app, address, 80, 1)),
                    address);
        }
    }

    private static void trafficIsReadableOnlyOnATrustedLan(String path) {
        String words = "in-the-clear";
        String pattern = HexFormat.of().formatHex(words.getBytes(StandardCharsets.US_ASCII));
        Capture capture = new Capture(lan, "greater 700 and less 900");
        for (String address : db.addresses) {
            a.inContainer(web.name, "ping", "-c1", "-W60", "-s700", "-p", pattern, address)
                    .orFail();
        }
        byte[] packets = capture.stop(it -> it.length > 4 * 700);

        assertEquals(
                path.equals("vxlan"),
                new String(packets, StandardCharsets.ISO_8859_1).contains(words));
    }

    private static void noOverlayAddressLeavesByAForeignRoute() {
        Capture capture = new Capture(lan, "ip and net 10.100.0.0/16");
        a.machine()
                .sh("ip route add 10.100.0.4 via 10.9.0.9 table 7; ip rule add priority 1 table 7");
        try {
            web.sh(PING + "10.100.0.4");
            a.machine().run("sh", "-c", PING + "10.100.0.4");
        } finally {
            a.machine().sh("ip rule delete priority 1 table 7; ip route flush table 7");
        }
        a.assertReaches(web.name, "10.100.0.4");

        assertEquals(EMPTY_CAPTURE, capture.stop(_ -> true).length);
    }

    private static void aFlushedRulesetOpensNothing() {
        Runnable attempts =
                () -> {
                    List.of(a, b).forEach(node -> node.machine().sh("nft flush ruleset"));
                    List.of(guest, app).forEach(it -> it.send(pings(db) + pings(isolatedB)));
                };
        List<Long> before = List.of(db.pingsReceived(), isolatedB.pingsReceived());
        a.agent().suspendDuring(() -> b.agent().suspendDuring(attempts));

        assertEquals(before, List.of(db.pingsReceived(), isolatedB.pingsReceived()));
        db.addresses.forEach(address -> a.awaitPing(web.name, address));
    }

    /// @param client may ping the target, and does so last, which shows that the count works
    private static void assertNothingArrives(Container target, Container client, Runnable attempt) {
        long before = target.pingsReceived();
        attempt.run();
        target.addresses.forEach(address -> client.node.assertReaches(client.name, address));
        assertEquals(before + 2, target.pingsReceived(), "pings at " + target.name);
    }

    private static void sendAsOutsider(String pings) {
        assertSent(pings, outsider.run("sh", "-c", pings).out());
    }

    /// @param pings a script with a ping on each line
    private static void assertSent(String pings, String output) {
        assertEquals(
                pings.lines().count(),
                output.lines().filter(it -> it.startsWith("1 packets transmitted")).count(),
                output);
    }

    private static String pings(Container target) {
        return PING + target.addresses.getFirst() + "\n" + PING + target.addresses.getLast() + "\n";
    }

    /// A script that pings the target from the addresses of `source`.
    private static String forged(Container source, Container target) {
        String script =
                "ip address add %1$s dev eth0 nodad; "
                        + PING
                        + "-I %1$s %2$s; ip address flush to %1$s\n";
        return script.formatted(source.addresses.getFirst(), target.addresses.getFirst())
                + script.formatted(source.addresses.getLast(), target.addresses.getLast());
    }

    /// No port is open, so a connection that reaches the container is reset.
    private static boolean isReset(Container client, String address, int port, int seconds) {
        return client.sh(
                        "LC_ALL=C timeout %d bash -c '</dev/tcp/%s/%d' 2>&1"
                                .formatted(seconds, address, port))
                .contains("refused");
    }

    /// The value that follows `words` in the description of a node's VXLAN interface.
    private static String vxlan(WarrenNode node, String words) {
        return node.machine()
                .sh("ip -d -o link show wrvx")
                .replaceFirst("(?s).* " + words + " (\\S+) .*", "$1");
    }
}
