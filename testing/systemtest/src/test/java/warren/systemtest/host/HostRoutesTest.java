// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.cluster.join.JoinToken;
import warren.cluster.node.NodeAddress;
import warren.control.Finding;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.net.IpAddress;
import warren.systemtest.Dist;

/// A node whose host has a provider's routes and other VPNs. The steps run in order.
@Tag("root")
@Tag("long")
@Scenario
final class HostRoutesTest {
    private static final String REMOTE = "10.100.1.10";
    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Machine gateway;
    private static String token;

    @BeforeAll
    static void start() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        gateway = lan.machine("gateway", 9);
        a.machine()
                .sh("ip route add 0.0.0.0/1 via 10.9.0.9; ip route add 128.0.0.0/1 via 10.9.0.9");
        b.machine().sh("sysctl -qw net.ipv4.ip_forward=0; ip route add 10.0.0.0/8 via 10.9.0.9");
        a.init();
        a.container("ca", REMOTE);
        b.startAgent();
        token = a.warren("token").orFail().out().strip();
    }

    private static List<Finding> findings(WarrenNode node) {
        return node.ask(AgentCalls::status).findings().stream()
                .filter(finding -> finding.code().startsWith("route-"))
                .toList();
    }

    private static void awaitRules(int priority) {
        Await.until(
                "the rules are at " + priority,
                () -> {
                    List<String> ours =
                            rules().lines().filter(line -> line.contains("proto 119")).toList();
                    return ours.size() == 3
                            && ours.stream().allMatch(line -> line.startsWith(priority + ":"));
                });
    }

    private static String rules() {
        return b.machine().sh("ip rule; ip -6 rule");
    }

    private static void bothFamilies(String arguments) {
        b.machine().sh("ip " + arguments + " && ip -6 " + arguments);
    }

    @Test
    @Order(1)
    void anSshConnectionFromTheRangeIsNotCut() {
        gateway.sh("ip address add 10.100.77.5/32 dev lo");
        b.machine()
                .start(
                        b.machine().file("/run/server.log"),
                        "busybox",
                        "nc",
                        "-l",
                        "-p",
                        "22",
                        "-e",
                        "cat");
        Await.until("listening", () -> !b.machine().sh("ss -Htln sport = 22").isBlank());
        gateway.sh("ip route add 10.9.0.2 dev eth0 src 10.100.77.5");
        var client =
                gateway.start(
                        gateway.file("/run/client.log"),
                        "busybox",
                        "nc",
                        "10.9.0.2",
                        "22",
                        "-e",
                        "cat");
        Await.until(
                "connected",
                () -> b.machine().sh("ss -tn state established").contains("10.100.77.5"));
        for (var refused :
                List.of(
                        b.warren("init", "--network", "10.100.0.0/16"),
                        b.warrenReading(token, "join", "-", "--allow-overlap"))) {
            assertEquals(1, refused.exit(), refused::toString);
            assertTrue(refused.err().contains("10.100.77.5, whose SSH"), refused::toString);
        }
        client.signal("KILL");
        gateway.sh("ip route del 10.9.0.2");
        Await.until(
                "closed", () -> b.machine().sh("ss -Htn state established sport = 22").isBlank());
    }

    @Test
    @Order(2)
    void aProviderRouteNeedsTheOverride() {
        var refused = b.warrenReading(token, "join", "-");
        assertTrue(refused.err().contains("--allow-overlap"), refused::toString);
        b.warrenReading(token, "join", "-", "--allow-overlap").orFail();
        b.container("cb", "10.100.2.10");
        b.awaitPing("cb", REMOTE);
        assertEquals(List.of(), findings(b));
    }

    @Test
    @Order(3)
    void eachCollisionHasOneFindingWhoseCommandClearsIt() {
        assertCleared("route-overlap", "ip route add 10.100.250.0/24 dev eth0");
        assertCleared("route-overlap", "ip address add 10.100.250.1/24 dev eth0");
        assertCleared("route-conflict", "ip route add 10.100.2.10 via 10.9.0.9 metric 5");
        assertCleared("route-conflict", "ip route add blackhole 10.100.2.10");
        assertCleared("route-conflict", "ip rule add to 10.100.2.10 prohibit");
        assertCleared(
                "route-conflict",
                "ip route add default dev eth0 table 7; ip rule add to 10.100.0.0/16 lookup 7");
        String nodes = NodeAddress.nodes(JoinToken.parse(token).cluster()).toString();
        assertCleared("route-conflict", "ip -6 route add " + nodes + " dev eth0 metric 1");
    }

    private static void assertCleared(String code, String fault) {
        // The kernel's notification is asynchronous. Without it the agent would take a minute.
        Duration limit = Duration.ofSeconds(30);
        a.machine().sh(fault);
        Await.until("a finding for " + fault, limit, () -> !findings(a).isEmpty());
        List<Finding> found = findings(a);
        assertEquals(List.of(code), found.stream().map(Finding::code).toList(), fault + found);
        a.machine().sh(Objects.requireNonNull(found.getFirst().command()));
        Await.until("the command clears " + fault, limit, () -> findings(a).isEmpty());
    }

    @Test
    @Order(4)
    void overlayTrafficBypassesTheTablesOfOtherVpns() {
        String vpn =
                "ip link add vpn0 up type vxlan id 7 dstport 4700 remote 10.9.0.%d; ip address add 192.0.2.%d/24 dev vpn0";
        b.machine().sh(vpn.formatted(9, 2));
        gateway.sh(vpn.formatted(2, 9));
        b.machine()
                .sh(
                        "ip route add throw 10.9.0.0/24 table 52; ip route add throw fd09::/64 table 52");
        bothFamilies("route add default dev vpn0 table 52");
        bothFamilies("rule add priority 5270 lookup 52");
        awaitRules(5269);
        bothFamilies("rule add not fwmark 51820 lookup 52"); // as wg-quick does
        awaitRules(5267);
        bothFamilies("rule del priority 5267"); // as systemd-networkd does
        awaitRules(5267);
        b.awaitPing(
                "cb",
                NodeAddress.container(JoinToken.parse(token).cluster(), IpAddress.parse(REMOTE))
                        .toString());
        b.awaitPing("cb", REMOTE);
        assertEquals(List.of(), findings(b));
    }

    @Test
    @Order(5)
    void containersGetRepliesThroughAnotherVpn() {
        assertEquals("0", b.machine().sh("cat /proc/sys/net/ipv4/ip_forward").strip());
        b.awaitPing("cb", "192.0.2.9");
    }

    @Test
    @Order(6)
    void leavingRemovesOnlyWarrensRules() {
        b.warren("leave", "--force").orFail();
        assertFalse(rules().contains("proto 119"), rules());
        assertTrue(rules().contains("lookup 52"), rules());
        assertEquals("0", b.machine().sh("cat /proc/sys/net/ipv4/conf/vpn0/forwarding").strip());
    }
}
