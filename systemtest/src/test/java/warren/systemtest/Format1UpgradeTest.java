// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import warren.control.ControlClient;
import warren.control.LeaveRequest;
import warren.control.NodeRef;
import warren.control.Status;
import warren.lab.Fixtures;
import warren.lab.WarrenNode;

/// Upgrades running nodes of commit 4000774, whose state format and wire protocol are obsolete.
@Tag("root")
@Tag("long")
final class Format1UpgradeTest {
    @AutoClose private final OldCluster cluster = new OldCluster("4000774");
    private final WarrenNode a = cluster.a;
    private final WarrenNode b = cluster.b;
    private final WarrenNode c = cluster.c;

    @Test
    void theClusterReformsWithItsContainers() {
        cluster.form("gossip-port = 51900\n");
        String link = containerLink(b);
        b.machine().sh("ip -6 rule add priority 5191 from fd77::/64 lookup 77");
        assertTrue(b.machine().sh("ip -6 rule").contains("prohibit"));

        b.upgrade(Dist.launcher());
        b.awaitProblem("waiting for node a, which still runs the old release");
        b.awaitProblem("waiting for node c, which does not answer");

        // This node missed a rotation, and starts from its files alone.
        c.machine().reboot();
        c.upgrade(Dist.launcher());
        c.awaitPing("web", OldCluster.ON_B);

        a.upgrade(Dist.launcher());
        List.of(a, b, c).forEach(this::assertRejoined);
        a.awaitPing("web", OldCluster.ON_B);
        a.awaitPing("web", OldCluster.ON_C);
        a.awaitPing(
                "web", b.machine().sh("ip -n web -6 -o addr show scope global").split("[ /]+")[3]);
        assertEquals(link, containerLink(b));
        String rules = b.machine().sh("ip -6 rule");
        assertTrue(rules.contains("fd77::") && !rules.contains("iif w"), rules);

        cluster.e.upgrade(Dist.launcher());
        cluster.e.awaitProblem("was evicted");
        assertFalse(cluster.e.reaches("web", OldCluster.ON_C));

        c.ask(ControlClient::rotate);
        a.await("it has the next secret", agent -> agent.secret().epoch() == 4);
        b.ask(agent -> agent.leave(new LeaveRequest(true)));
        assertEquals("", b.machine().sh("find /var/lib/warren -mindepth 1 ! -name 'handshake-*'"));

        // That release would treat the last quarter of the overlay as isolated.
        b.machine().write("/etc/warren/agent.conf", WarrenNode.CONFIGURATION);
        b.upgrade(Fixtures.path("old-release", "3e15212"));
        String token = a.warren("token").orFail().out();
        assertEquals(1, b.warrenReading(token, "join", "-").exit());
        a.await("it has logged the reason", _ -> a.log().contains("needs Warren 0.1.0"));
        b.upgrade(Dist.launcher());
        b.warrenReading(token, "join", "-").orFail();
    }

    private void assertRejoined(WarrenNode node) {
        node.awaitAlivePeers(2);
        node.awaitHealthy();
        JsonNode before = cluster.status.get(node);
        Status now = node.ask(ControlClient::status);
        assertEquals(before.at("/node/address").stringValue(), now.node().address());
        assertEquals(before.at("/node/publicKey").stringValue(), now.node().publicKey());
        assertEquals(
                before.at("/node/blocks").valueStream().map(JsonNode::stringValue).toList(),
                now.node().blocks());
        assertEquals(3, now.secret().epoch());
        assertEquals(List.of("e"), now.secret().evicted().stream().map(NodeRef::name).toList());
    }

    private static String containerLink(WarrenNode node) {
        return node.machine().sh("ip netns exec web cat /sys/class/net/eth0/address");
    }
}
