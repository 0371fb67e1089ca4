// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;
import warren.systemtest.Dist;

/// Joining a cluster and starting a container open nothing on the host b, and take nothing from it.
///
///     ca ── a ─┬─ b ── cb
///      gateway ┘  └─── office, a second network of b
@Tag("root")
final class UnchangedHostTest {
    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Machine gateway;
    private static String nodeB;

    @BeforeAll
    static void start() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        gateway = lan.gateway("gateway", 9);
        b.configure("serve = 9100", "serve-nodes = 2222");
        a.init();
        b.join(a);
        a.container("ca", "10.100.0.2");
        b.container("cb", "10.100.0.3");
        nodeB = b.json("status").at("/node/address").asString();
        a.awaitPing("ca", "10.100.0.3");
    }

    private static boolean connects(String prefix, String address, int port) {
        return a.machine()
                .succeeds(
                        "sh", "-c", prefix + " bash -c '</dev/tcp/%s/%d'".formatted(address, port));
    }

    private static <T> T on(Machine machine, NetworkNamespace.Work<T, IOException> work)
            throws IOException {
        try (NetworkNamespace namespace = NetworkNamespace.open(machine.network())) {
            return namespace.run(work);
        }
    }

    @Test
    void otherNodesReachOnlyTheListedPorts() throws IOException {
        String hostB =
                b.machine().sh("ip -4 -brief address show wg0 | grep -o '10[.]100[.0-9]*'").strip();
        try (var _ = on(b.machine(), () -> new ServerSocket(22));
                var _ = on(b.machine(), () -> new ServerSocket(2222));
                var _ = on(b.machine(), () -> new ServerSocket(9100))) {
            List<Integer> ports = List.of(22, 2222, 9100, 51821);
            assertEquals(
                    List.of(2222, 9100, 51821),
                    ports.stream().filter(it -> connects("", nodeB, it)).toList());
            assertEquals(
                    List.of(9100), ports.stream().filter(it -> connects("", hostB, it)).toList());
            assertEquals(
                    List.of(9100),
                    ports.stream().filter(it -> connects("ip netns exec ca", hostB, it)).toList());

            for (String target : List.of("b:22", "[" + nodeB + "]:22")) {
                String why = a.warren("why", "a", target).out();
                assertTrue(why.contains("add 22 to `serve-nodes`"), why);
            }
            String listed = "[" + nodeB + "]:2222";
            a.assertWhyPasses("a reaches " + listed, "a", listed);
        }
    }

    @Test
    void anOpenSessionSurvivesWhenItsPortCloses() throws IOException {
        try (ServerSocket server = on(a.machine(), () -> new ServerSocket(22))) {
            String nodeA = a.json("status").at("/node/address").asString();
            a.configure("serve-nodes = 22");
            a.upgrade(Dist.launcher());
            Await.until(
                    "the port is open",
                    () -> a.machine().sh("nft list table inet warren").contains("wr_served_nodes"));
            try (Socket client =
                            on(b.machine(), () -> new Socket(InetAddress.ofLiteral(nodeA), 22));
                    Socket session = server.accept()) {
                a.configure();
                a.upgrade(Dist.launcher());
                Await.until(
                        "the port is closed",
                        () -> !b.machine().succeeds("bash", "-c", "</dev/tcp/" + nodeA + "/22"));

                client.getOutputStream().write(7);
                session.setSoTimeout((int) Await.TIMEOUT.toMillis());
                assertEquals(7, session.getInputStream().read());
            }
        }
    }

    @Test
    void theHostRoutesIpv6OnlyOnceItsAdministratorWantsThat() {
        b.machine()
                .sh(
                        """
                        ip netns add office
                        ip link add eth1 up type veth peer name eth0 netns office
                        ip address add fd77::1/64 dev eth1 nodad
                        ip -n office link set eth0 up
                        ip -n office address add fd77::2/64 dev eth0 nodad
                        ip -n office route add default via fd77::1
                        """);
        gateway.sh("ip route add fd77::/64 via fd09::2");
        b.awaitPing("office", "fd77::1");
        b.awaitPing("cb", "fd09::9");

        assertFalse(b.reaches("office", "fd09::9"));
        assertFalse(gateway.succeeds("ping", "-c1", "-W1", "fd77::2"));

        b.machine()
                .sh(
                        "sysctl -qw net.ipv6.conf.all.forwarding=1; ip link set eth1 mtu 1499"); // the second starts a pass
        b.awaitPing("office", "fd09::9");
    }

    /// The last mark is NetBird's, which contains Warren's bit.
    @ParameterizedTest
    @ValueSource(strings = {"0", "0x2", "0x1bd20"})
    void theAdministratorsMarkOnEgressStaysAsItIs(String mark) {
        b.machine()
                .sh(
                        """
                        nft -f - <<EOF
                        table inet marks {
                            chain marking {
                                type filter hook prerouting priority -150;
                                ip daddr 10.9.0.9 meta mark set %1$s
                            }
                            chain checking {
                                type filter hook forward priority 0;
                                ip daddr 10.9.0.9 meta mark != %1$s drop
                            }
                        }
                        EOF
                        """
                                .formatted(mark));
        try {
            assertTrue(b.reaches("cb", "10.9.0.9"));
        } finally {
            b.machine().sh("nft delete table inet marks");
        }
    }

    /// The input chain is what the manual asks of a firewall. The NAT rules are Docker's for
    /// `-p 53:53`.
    @Test
    void port53StaysFreeAndQueriesPassAFirewallThatKnowsOnlyThatPort() throws IOException {
        b.container("plain", null);
        b.machine()
                .sh(
                        """
                        nft -f - <<EOF
                        table ip own {
                            chain inbound {
                                type filter hook input priority 0;
                                ip daddr 169.254.1.1 ct direction original th dport != 53 drop
                            }
                            chain published {
                                type nat hook prerouting priority -100;
                                fib daddr type local meta l4proto { tcp, udp } th dport 53 dnat to 10.9.0.9
                            }
                            chain published_locally {
                                type nat hook output priority -100;
                                fib daddr type local meta l4proto { tcp, udp } th dport 53 dnat to 10.9.0.9
                            }
                        }
                        EOF
                        """);
        try (var _ = on(b.machine(), () -> new ServerSocket(53));
                var _ = on(b.machine(), () -> new DatagramSocket(53))) {
            awaitAnswers();
            b.machine().sh("nft delete table ip own");
            awaitAnswers();
        }
    }

    /// Without its own rules, a container queries the host, as under gVisor.
    private static void awaitAnswers() {
        for (String client :
                List.of("", "ip netns exec plain nft flush ruleset; ip netns exec plain")) {
            for (String transport : List.of("+notcp", "+tcp")) {
                String query =
                        client
                                + " dig +short +time=1 +tries=1 @169.254.1.1 ca.warren.internal "
                                + transport;
                Await.until(
                        query,
                        () -> b.machine().run("sh", "-c", query).out().equals("10.100.0.2\n"));
            }
        }
    }
}
