// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.config.Settings.FastPathMode;
import warren.agent.machine.kernel.ByteCounts;
import warren.agent.reconcile.FastPathDifferentialTest.Lan;

/// When the fast path runs, and what it leaves in a real kernel.
@Tag("root")
class FastPathStepTest {
    private static final String LOCAL = "10.100.4.2";
    private static final String REMOTE = "10.100.8.2";
    private static final String CHAIN =
            "nft 'table %s { chain %s { type filter hook forward priority 0; %s }; }'";

    private final RandomPackets packets = new RandomPackets(1, false);

    @TempDir Path directory;
    @AutoClose private WiredNode node;

    @Test
    void yieldsToEachChainThatFiltersContainers() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        Map<String, String> chains =
                Map.of(
                        "inet own forward",
                        "tcp dport 9 drop;",
                        "ip6 own closed",
                        "policy drop;",
                        "ip mangle FORWARD",
                        "meta mark set 1;");
        for (var chain : chains.entrySet()) {
            String table = chain.getKey().replaceFirst(" \\S+$", "");
            node.sh(CHAIN.formatted(table, chain.getKey().replaceAll(".* ", ""), chain.getValue()));
            node.pass();
            assertEquals(
                    "inactive: it would bypass the forward rules in " + chain.getKey(),
                    node.fastPath.status().summary());
            assertEquals("", node.sh("ip -o link | grep wrfast || true"));

            node.sh("nft delete table " + table);
            node.pass();
            assertFast(true);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    ip rule add to 10.100.8.2 prohibit priority 100 | the IPv4 routing rule with priority 100
    ip rule add to 10.100.0.0/16 blackhole priority 100 | the IPv4 routing rule with priority 100
    ip rule add to 10.100.8.0/24 lookup 7 priority 100 | the IPv4 routing rule with priority 100
    ip rule add to 10.100.0.0/16 from 10.100.4.9 lookup main priority 50; ip rule add to 10.100.8.2 prohibit priority 100 | the IPv4 routing rule with priority 100
    ip route add blackhole 10.100.8.2 | the route that blocks 10.100.8.2/32
    iptables-nft -A INPUT -p udp --sport 0:1023 -j DROP | the input rules in ip filter INPUT
    """)
    void yieldsToRoutingAndToRulesForVxlan(String command, String obstacle) throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        node.sh(command);
        node.pass();
        assertEquals("inactive: it would bypass " + obstacle, node.fastPath.status().summary());

        node.sh(command.replace(" add ", " delete ").replace(" -A ", " -D "));
        node.pass();
        assertFast(true);
    }

    /// The first two rules are Tailscale's, and the next two are wg-quick's.
    @Test
    void routingRulesThatContainerTrafficNeverReachesLeaveItOn() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        node.sh(
                """
                for family in -4 -6; do
                    ip $family rule add fwmark 0x80000/0xff0000 unreachable priority 5250
                    ip $family rule add lookup 52 priority 5270
                    ip $family rule add not fwmark 51820 lookup 51820
                    ip $family rule add lookup main suppress_prefixlength 0
                done
                ip rule add to 198.51.100.0/24 prohibit priority 10
                ip rule add to 10.100.8.2 blackhole priority 20 protocol 119 fwmark 7
                ip rule add to 10.100.8.2 prohibit priority 40000
                ip route add blackhole 10.0.0.0/8
                """);
        node.pass();
        assertFast(true);
    }

    /// A link drops what it sends while a qdisc is added or deleted.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void qdiscsStayUntilRemoval(boolean restart) throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        String list = "tc qdisc | grep clsact | grep -v wrvx";
        String qdiscs = node.sh(list);
        if (restart) {
            node.restartAgent();
        }

        node.pass(List.of());
        assertEquals(qdiscs, node.sh(list), "without VXLAN");
        assertEquals(List.of(), outputOf(packets.vxlan(REMOTE, LOCAL)));

        node.sh(CHAIN.formatted("inet own", "forward", "counter;"));
        node.pass(List.of());
        assertEquals(qdiscs, node.sh(list), "while inactive");

        node.removeFastPath();
        assertEquals(
                qdiscs.replaceAll(".* dev eth.*\n", ""),
                node.sh(list),
                "Warren's own links need theirs");
        assertEquals("", node.sh("tc filter show dev wg0 ingress pref 65000"));
    }

    @Test
    void theTunnelAndTheVxlanLinkFailClosed() throws IOException {
        node = new WiredNode(FastPathMode.OFF, directory);
        for (String link : List.of(WiredNode.TUNNEL, "wrvx")) {
            for (String direction : List.of("ingress", "egress")) {
                String filters = node.sh("tc filter show dev " + link + " " + direction);
                assertTrue(filters.contains("wr_" + direction), link + ": " + filters);
            }
        }
    }

    @Test
    void ignoresChainsThatDoNot() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        node.sh(CHAIN.formatted("inet filter", "forward", ""));
        node.sh(CHAIN.formatted("ip docker-bridges", "filter-FORWARD", "oifname docker0 drop;"));
        node.sh(
                "iptables-nft -P FORWARD DROP; iptables-nft -A FORWARD -m conntrack --ctstate INVALID -j DROP");
        node.pass();

        assertFast(true);
    }

    @Test
    void onIgnoresAllChains() throws IOException {
        node = new WiredNode(FastPathMode.ON, directory);
        node.sh(CHAIN.formatted("inet own", "forward", "policy drop;"));
        node.pass();

        assertFast(true);
    }

    @Test
    void aPassAfterAnEventReadsOnlyTheFiltersOfThatLink() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        String link = WiredNode.container(LOCAL).hostInterface();
        node.sh("tc filter add dev " + link + " egress bpf bytecode '1,6 0 0 0'");

        node.passAfterEvent(WiredNode.LAN);
        assertFast(true);

        node.passAfterEvent(link);
        assertFast(false);
    }

    @Test
    void aQdiscOrFilterKeepsItsContainerOnTheNormalPath() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        String link = WiredNode.container(LOCAL).hostInterface();
        node.sh("tc filter add dev " + link + " egress bpf bytecode '1,6 0 0 0'");
        node.pass();

        assertFast(false);
        assertEquals(
                "active for 3 containers; not for n10.100.4.2, n10.100.8.7: another program has a qdisc or tc filter on the link",
                node.fastPath.status().summary());
        assertEquals("", node.sh("tc filter show dev " + link + " ingress pref 65000"));
        assertTrue(node.sh("tc filter show dev " + link + " egress").contains("bytecode"));
    }

    @ParameterizedTest
    @ValueSource(strings = {WiredNode.LAN, WiredNode.TUNNEL})
    void anotherIngressFilterStaysAndItsPeersTakeTheNormalPath(String link) throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        node.sh("tc filter add dev " + link + " ingress bpf bytecode '1,6 0 0 0'");
        node.pass();

        assertFast(false);
        assertTrue(node.fastPath.status().summary().contains("has an ingress filter"));
        String left = node.sh("tc filter show dev " + link + " ingress");
        assertTrue(left.contains("bytecode") && !left.contains("pref 65000"), left);
    }

    @Test
    void conntrackForgetsOnlyTheConnectionsThatLeaveTheFastPath() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        trackConnections();
        assertEquals(Set.of(2, 3), node.tcpInitiators());

        node.sh("tc qdisc add dev " + WiredNode.container(LOCAL).hostInterface() + " root pfifo");
        node.pass();

        assertEquals(Set.of(3), node.tcpInitiators());
    }

    @Test
    void conntrackAlsoForgetsThemIfThePassFails() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        trackConnections();

        node.distrust();
        assertEquals(Set.of(2, 3), node.tcpInitiators());
        node.failPass(false);

        assertEquals(Set.of(), node.tcpInitiators());
    }

    /// Opens connections from two containers on the normal path, and turns the fast path on again.
    private void trackConnections() throws IOException {
        node.sh("ip link delete wrfast; sysctl -qw net.netfilter.nf_conntrack_checksum=0");
        for (int i = 0; i < 100; i++) {
            node.inject(packets.fromContainer(LOCAL, REMOTE));
            node.inject(packets.fromContainer("10.100.4.3", REMOTE));
        }
        node.pass();
    }

    @Test
    void aDeletedFilterOrMarkerIsRestored() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        for (String damage :
                List.of(
                        "ip link delete wrfast",
                        "tc qdisc delete dev "
                                + WiredNode.container(LOCAL).hostInterface()
                                + " clsact")) {
            node.sh(damage);
            assertFast(false);
            node.pass();
            assertFast(true);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void distrustStopsPlaintextInBothDirectionsBeforeTheNextPass(boolean restart)
            throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        assertEquals(List.of(WiredNode.LAN), outputOf(packets.fromContainer(LOCAL, REMOTE)));
        assertEquals(List.of(LOCAL), outputOf(packets.vxlan(REMOTE, LOCAL)));
        assertEquals(new ByteCounts(100, 100), node.fastPath.vxlanBytes());

        if (restart) {
            node.restartAgent();
        }
        node.distrust();

        assertEquals(List.of(), outputOf(packets.fromContainer(LOCAL, REMOTE)));
        assertEquals(List.of(), outputOf(packets.vxlan(REMOTE, LOCAL)));
    }

    @Test
    void aFailedPassKeepsItOnlyIfItIsKnownToBeSafe() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        node.failPass(true);
        assertFast(true);

        node.restartAgent();
        assertFast(true);
        node.failPass(true);
        assertFast(false);

        node.pass();
        node.sh("nft flush table inet warren");
        node.failPass(false);
        assertEquals(List.of(), outputOf(packets.fromContainer(LOCAL, REMOTE)));

        node.pass();
        assertFast(true);
        node.sh(CHAIN.formatted("inet own", "forward", "counter;"));
        node.failPass(true);
        assertFast(false);
    }

    @ParameterizedTest
    @EnumSource
    void vxlanUsesItInBothDirections(Lan lan) throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        lan.applyTo(node);

        assertFast(true);
        assertEquals(List.of(LOCAL), outputOf(packets.vxlan(REMOTE, LOCAL)));
        assertEquals(new ByteCounts(100, 100), node.fastPath.vxlanBytes());
        boolean afterBridge = lan == Lan.BRIDGE || lan == Lan.MACVLAN_ON_BRIDGE;
        assertEquals(!afterBridge, node.sh("tc filter show dev eth0 ingress").contains("wr_lan"));
        assertEquals(afterBridge, deliversThroughVethDriver());
    }

    /// The driver removes the conntrack entry that `br_netfilter` has attached. It also counts the
    /// packets, together with the host's few multicast packets.
    private boolean deliversThroughVethDriver() throws IOException {
        String link = WiredNode.container(LOCAL).hostInterface();
        for (int i = 0; i < 100; i++) {
            node.inject(packets.vxlan(REMOTE, LOCAL));
        }
        return Long.parseLong(node.sh("awk '/" + link + ":/ { print $11 }' /proc/net/dev").strip())
                > 50;
    }

    @Test
    void aPortWithAnotherIngressFilterLeavesItsPacketsToTheBridge() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        node.bridgeLan(true);
        node.sh("tc filter add dev eth0 ingress bpf bytecode '1,6 0 0 0'");
        node.pass();

        assertOnlyTheBridgeHasAProgram();
    }

    /// The sender's socket buffer has room for about 40 of these packets. The qdisc holds them, as
    /// kernel WireGuard does until it has encrypted them.
    @Test
    void largeTcpPacketsInTheTunnelDoNotCountAgainstTheirSocket() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        node.sh("tc qdisc add dev wg0 root tbf rate 1kbit burst 10kb limit 10mb");
        for (int i = 0; i < 300; i++) {
            node.inject(packets.batch(LOCAL, "10.100.9.2", true));
        }

        String queued = node.sh("tc -s qdisc show dev wg0 root | grep -oP '[0-9]+(?=p )'");
        assertTrue(Integer.parseInt(queued.strip()) > 200, queued);
        assertTrue(node.forwarded() < 100, "only oversized packets take the normal path");
    }

    @ParameterizedTest
    @ValueSource(strings = {"OFF", "AUTO"})
    void vxlanDoesNotFollowTheDefaultRouteOutOfTheTrustedSubnet(FastPathMode mode)
            throws IOException {
        node = new WiredNode(mode, directory);
        node.sh(
                """
                ip address add 203.0.113.2/24 dev eth1
                ip neighbour add 203.0.113.1 lladdr 2:0:0:0:0:9 dev eth1
                ip route add default via 203.0.113.1
                ip route delete 192.0.2.0/24
                """);
        assertFalse(
                outputOf(packets.fromContainer(LOCAL, REMOTE)).contains(WiredNode.OTHER_LAN),
                "before the agent notices");

        node.pass();
        assertEquals(List.of(), outputOf(packets.fromContainer(LOCAL, REMOTE)));

        node.sh("ip route add 192.0.2.0/24 dev eth0");
        node.pass();
        assertFast(mode == FastPathMode.AUTO);
    }

    /// Replies could arrive on the other link, where conntrack would call them invalid.
    @Test
    void aPeerWithSeveralNextHopsTakesTheNormalPath() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        node.sh("ip route add 192.0.2.2 nexthop via 192.0.2.9 nexthop via 192.0.2.3 dev eth1");
        node.pass();

        String summary = node.fastPath.status().summary();
        assertTrue(summary.contains("not for node n2: its route has several next hops"), summary);
    }

    @Test
    void aGuestsPortOfABridgeGetsNoProgram() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        node.bridgeLan(true);
        node.sh("ip link add uplink master br0 type veth");
        node.pass();

        assertOnlyTheBridgeHasAProgram();
    }

    private void assertOnlyTheBridgeHasAProgram() throws IOException {
        assertFalse(node.sh("tc filter show dev eth0 ingress").contains("wr_lan"));
        assertEquals(List.of(LOCAL), outputOf(packets.vxlan(REMOTE, LOCAL)));
        assertEquals(new ByteCounts(100, 0), node.fastPath.vxlanBytes());
    }

    /// These packets arrive while the sender's ruleset is flushed.
    @ParameterizedTest
    @ValueSource(strings = {"OFF", "AUTO"})
    void aNodeWithoutIsolatedContainersEnforcesIsolation(FastPathMode mode) throws IOException {
        node = new WiredNode(mode, directory);
        node.detachIsolated();
        for (int i = 0; i < 8; i++) { // the family and the protocol are random
            assertEquals(List.of(LOCAL), outputOf(packets.fromTunnel("10.100.10.2", LOCAL)));
            assertEquals(List.of(LOCAL), outputOf(packets.vxlan(REMOTE, LOCAL)));
            assertEquals(List.of(), outputOf(packets.fromTunnel("10.100.200.10", LOCAL)));
            assertEquals(List.of(), outputOf(packets.vxlan("10.100.200.9", LOCAL)));
            assertEquals(List.of(), outputOf(packets.fromContainer(LOCAL, "10.100.200.10")));
        }
    }

    private void assertFast(boolean expected) throws IOException {
        long before = node.forwarded();
        assertEquals(List.of(WiredNode.LAN), outputOf(packets.fromContainer(LOCAL, REMOTE)));
        assertEquals(expected, node.forwarded() == before, node.fastPath.status().summary());
    }

    /// The links on which the packet leaves. Starting a process gives the kernel time to finish.
    private List<String> outputOf(RandomPackets.Packet packet) throws IOException {
        node.inject(packet);
        node.sh("true");
        List<String> links = new ArrayList<>();
        node.drain((link, _) -> links.add(link));
        return links;
    }
}
