// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import warren.control.Explanation;
import warren.control.WhyRequest;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Paths;

/// `warren why` names the cause of faults that need a real kernel. Each test injects one and
/// removes it.
///
///     ca 10.100.0.2 ── a 10.9.0.1 ─┐
///     cb 10.100.0.3 ── b 10.9.0.2 ─┼─ lan
///                      c 10.9.0.3 ─┘
@Tag("root")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
final class WhyTest {
    private static final String CA = "10.100.0.2";
    private static final String CB = "10.100.0.3";

    /// An operator's own table, with one base chain.
    private static final String TABLE =
            "nft 'table inet own { chain own { type filter hook %s priority 0; %s; }; }'";

    private static final String HEALED = "nft delete table inet own";

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static WarrenNode c;

    @BeforeAll
    static void threeNodes() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        c = Dist.node(lan, "c", 3);
        // Traffic would move to a relay before a test has seen its fault, and stay there.
        List.of(a, b, c).forEach(node -> node.configure("relay = off"));
        a.init();
        b.join(a);
        c.join(a);
        a.container("ca", CA);
        b.container("cb", CB);
        a.awaitPing("ca", CB);
        for (WarrenNode node : List.of(a, b, c)) {
            node.await(
                    "all are connected",
                    agent ->
                            agent.status().peers() != null
                                    && agent.status().peers().connected() == 2);
        }
    }

    /// Retries until the verdict contains `words`: a fault takes a moment to show.
    private static void expect(WarrenNode node, String from, String to, String words) {
        String[] last = {""};
        node.await(
                "why " + from + " " + to + " says: " + words,
                agent -> {
                    String verdict = why(node, from, to).verdict();
                    if (!verdict.equals(last[0])) {
                        System.out.println("  " + verdict);
                        last[0] = verdict;
                    }
                    return verdict.contains(words);
                });
    }

    private static Explanation why(WarrenNode node, String from, String to) throws IOException {
        long before = System.nanoTime();
        Explanation found = node.control().why(new WhyRequest(from, to));
        System.out.printf(
                "why %s %s on %s: %d ms%n",
                from, to, node.machine().name(), (System.nanoTime() - before) / 1_000_000);
        return found;
    }

    @BeforeEach
    void awaitHealth() {
        a.awaitPing("ca", CB);
    }

    @AfterEach
    void removeFaults() {
        String all = HEALED + " || true; ip route del 10.100.0.3/32 dev eth0 || true";
        a.machine().sh(all);
        b.machine().sh(all + "; ip netns exec cb " + HEALED + " || true");
    }

    @Test
    @Order(1)
    void healthyPathIsReportedFromAnyNode() {
        Command.Result local = a.warren("why", "cb").orFail();
        String direct =
                "(?s)%s reaches cb\n.* to 10.100.0.3 on b .* is direct\n  - packets of 1420 bytes pass\n";
        assertTrue(local.out().matches(direct.formatted("a")), local.out());
        assertTrue(c.warren("why", "ca", "cb").orFail().out().matches(direct.formatted("ca")));
        Command.Result ping = a.warren("ping", "b").orFail();
        assertTrue(ping.out().startsWith("b: direct at "), ping.out());
        assertTrue(ping.out().contains("5 of 5"), ping.out());
        Command.Result doctor = a.warren("doctor");
        assertEquals(0, doctor.exit(), doctor.toString());
        System.out.println(local.out() + ping.out() + doctor.out());
    }

    @Test
    @Order(2)
    void localFirewallDropsTunnelInput() {
        a.machine().sh(TABLE.formatted("input", "udp dport 51820 drop"));
        expect(a, null, "b", "a does not reach b: this host's own firewall drops");
    }

    @Test
    @Order(3)
    void localFirewallDropsTunnelOutput() {
        a.machine().sh(TABLE.formatted("output", "udp sport 51820 drop"));
        expect(
                a,
                null,
                "b",
                "packets that leave from UDP 51820 (the rule is probably in the nftables chain inet own own)");
    }

    @Test
    @Order(3)
    void localFirewallDropsDecryptedPackets() {
        a.machine().sh(TABLE.formatted("input", "iifname != lo udp dport != 51820 drop"));
        expect(
                a,
                null,
                "b",
                "inet own own; the packets arrive through the tunnel); allow Warren's ports from");
    }

    /// Node c can still query b.
    @Test
    @Order(4)
    void peerFirewallDropsThisNode() {
        String from =
                "ip saddr 10.9.0.1 udp dport 51820 drop; ip6 saddr fd09::1 udp dport 51820 drop";
        b.machine().sh(TABLE.formatted("input", from));
        expect(a, null, "b", "on b, this host's own firewall drops");
    }

    /// No node can query b, but its packets still arrive.
    @Test
    @Order(5)
    void peerFirewallDropsAllNodes() {
        b.machine().sh(TABLE.formatted("input", "udp dport 51820 drop"));
        expect(a, null, "b", "a few seconds ago); allow inbound UDP 51820");
    }

    @Test
    @Order(5)
    void aLinkLosesLargePackets() {
        Paths.await(a, "b", "direct");
        Paths.await(b, "a", "direct");
        List.of(a, b, c).forEach(node -> node.machine().disableTransmitOffloads());
        lan.bridge()
                .sh(
                        "nft 'table bridge own { chain own { type filter hook forward priority 0;"
                                + " meta length > 1400 drop; }; }'");
        try {
            // The node may adapt its MTU before `why` has confirmed the loss.
            String first = a.ask(agent -> agent.why(new WhyRequest(null, "b"))).verdict();
            assertTrue(
                    first.contains("those of 1420 bytes are lost")
                            || first.startsWith("a reaches b"),
                    first);
            assertFalse(first.contains("1420 bytes pass"), first);
            // While the path to c counts as wider, 1320 is rounded down to a multiple of 16.
            a.await(
                    "why reports the new MTU",
                    _ ->
                            why(a, null, "b")
                                    .verdict()
                                    .matches(".*packets of 13(12|20) bytes pass.*"));
        } finally {
            lan.bridge().sh("nft delete table bridge own");
        }
    }

    @Test
    @Order(6)
    void foreignRouteDivertsPackets() {
        a.machine().sh("ip route del 10.100.0.0/26 proto 119 || ip route flush proto 119");
        expect(a, null, CB, "a reaches 10.100.0.3"); // the agent has restored it
        a.machine().sh("ip route add 10.100.0.3/32 dev eth0");
        expect(a, null, CB, "the route 10.100.0.3/32 dev eth0 takes overlay traffic");
        expect(b, "ca", "b", "ca reaches b");
    }

    @Test
    @Order(7)
    void peerDoesNotForward() {
        b.machine().sh("iptables -P FORWARD DROP"); // as Docker does: the agent opens it
        expect(a, null, CB, "a reaches 10.100.0.3");
        b.machine().sh(TABLE.formatted("forward", "policy drop"));
        expect(a, null, CB, "on b, this host's firewall drops all IPv4 packets between containers");
    }

    @Test
    @Order(7)
    void localHostDoesNotForward() {
        a.machine().sh(TABLE.formatted("forward", "policy drop"));
        expect(a, "ca", "cb", "ca does not reach cb: this host's firewall drops");
    }

    @Test
    @Order(7)
    void anotherVpnCapturesTunnelPackets() {
        a.machine()
                .sh(
                        "ip tuntap add vpn0 mode tun; ip link set vpn0 up; ip route add 10.9.0.2/31 dev vpn0; ip route add fd09::2/127 dev vpn0");
        try {
            expect(a, null, "b", "sends to 10.9.0.2 through the VPN interface vpn0");
        } finally {
            a.machine().sh("ip link del vpn0");
        }
    }

    @Test
    @Order(8)
    void theContainersOwnFirewallDropsPackets() {
        b.machine().sh("ip netns exec cb " + TABLE.formatted("input", "policy drop"));
        expect(c, "ca", "cb", "on b, container cb (10.100.0.3) does not answer its" + " own node");
    }

    @Test
    @Order(9)
    void theStatusSaysThatOnlyAnAgentIsDown() {
        b.stopAgent("KILL");
        a.awaitProblem("the agent of b has not answered");
        b.startAgent();
    }

    @Test
    @Order(10)
    void peerAgentOrMachineIsDown() {
        b.stopAgent("KILL");
        expect(a, null, "b", "(its tunnel is up); start the agent on b");
        b.stopTunnel();
        expect(a, null, "cb", "its host is up but refuses connections to Warren");
    }
}
