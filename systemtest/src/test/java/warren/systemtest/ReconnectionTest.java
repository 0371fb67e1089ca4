// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.AbsentMembers;
import warren.cluster.node.MemberState;
import warren.lab.Lan;
import warren.lab.Nat;
import warren.lab.Office;
import warren.lab.Scenario;
import warren.lab.WarrenNode;

/// Nodes without a direct path find each other among 999 dead members. `hub` is the relay and the
/// entry point. The deadline is checked with `-Dwarren.timed=true`, and always by the agent's
/// `IndirectReconnectionTest`.
///
///     home ──── symmetric NAT ─┬─ hub
///     blocked ─── HTTPS only ──┘
@Tag("root")
@Tag("long")
@Scenario
final class ReconnectionTest {
    private static final int DEAD = Integer.getInteger("warren.dead", 999);

    @AutoClose private static Lan internet;
    @AutoClose private static Office house;
    @AutoClose private static Office office;
    private static WarrenNode hub;
    private static WarrenNode home;
    private static WarrenNode blocked;

    @BeforeAll
    static void createNodes() {
        internet = new Lan();
        hub = Dist.node(internet, "hub", 1);
        internet.gateway("sink", 254).sh("sysctl -qw net.ipv4.ip_forward=0");
        house = Office.on(internet, 1, Nat.SYMMETRIC);
        office = Office.on(internet, 2);
        office.allowOnlyHttps();
        // Connections to dead members time out instead of failing at once.
        house.router().sh("ip route add default via 10.9.0.254");
        office.router().sh("ip route add default via 10.9.0.254");
        home = new WarrenNode(house.machine("home", 2), Dist.launcher());
        blocked = new WarrenNode(office.machine("blocked", 2), Dist.launcher());
        hub.configure("websocket = 443");
        hub.initEntryPoint(443);
        home.join(hub);
        blocked.joinByInvitation(hub);
        nodes().forEach(node -> node.container("c", address(node)));
        nodes().forEach(ReconnectionTest::awaitPeers);
    }

    private static List<WarrenNode> nodes() {
        return List.of(hub, home, blocked);
    }

    private static String address(WarrenNode node) {
        return "10.100.0." + (2 + nodes().indexOf(node));
    }

    /// Every 25th dead member was an entry point, and every third one had a relay.
    private static void powerOffWithDeadMembers(WarrenNode node, MemberState state)
            throws IOException {
        node.stopAgent("TERM");
        node.machine().reboot();
        new AbsentMembers(DEAD, "10.200.0", 1)
                .withIndirectPaths(i -> i % 25 == 0)
                .saveIn(node.machine().file("/var/lib/warren/records"), state);
    }

    private static void awaitPeers(WarrenNode node) {
        node.awaitAlivePeers(2);
        nodes().forEach(peer -> node.awaitPing("c", address(peer)));
    }

    private static void assertReconnects(String what, WarrenNode node, long sinceNanos) {
        awaitPeers(node);
        double seconds = (System.nanoTime() - sinceNanos) / 1e9;
        String result = "%s, %s: %.1f s".formatted(node.machine().name(), what, seconds);
        System.out.println(result);
        assertTrue(seconds < 15 || !Boolean.getBoolean("warren.timed"), result);
    }

    @Test
    @Order(1)
    void allNodesRebootAndTheOtherMembersHaveVanished() throws IOException {
        for (WarrenNode node : nodes()) {
            powerOffWithDeadMembers(node, MemberState.ALIVE);
        }
        hub.startAgent();
        home.startAgent();
        long start = System.nanoTime();
        blocked.startAgent();
        nodes().forEach(node -> assertReconnects("all rebooted", node, start));
    }

    @ParameterizedTest
    @Order(2)
    @CsvSource({"home, ALIVE", "blocked, ALIVE", "home, DEAD", "blocked, DEAD"})
    void oneNodeReboots(String name, MemberState saved) throws IOException {
        WarrenNode node = name.equals("home") ? home : blocked;
        powerOffWithDeadMembers(node, saved);
        long start = System.nanoTime();
        node.startAgent();
        assertReconnects("rebooted with members saved as " + saved, node, start);
    }

    @Test
    @Order(3)
    void aPartitionHeals() {
        internet.cable(1, false);
        for (WarrenNode node : nodes()) {
            node.await(
                    "all peers are dead",
                    agent -> agent.peers().stream().allMatch(it -> it.state().equals("dead")));
        }
        internet.cable(1, true);
        long start = System.nanoTime();
        nodes().forEach(node -> assertReconnects("partition healed", node, start));
    }
}
