// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.AgentCalls;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// The one upgrade that every run checks. [MixedVersionsTest] has rotations and rollbacks.
@Tag("root")
final class LastReleaseUpgradeTest {
    private static final String WEB = "10.100.0.2";
    private static final String DB = "10.100.0.3";
    private static final String OTHER = "10.100.0.4";

    private final String old = Fixtures.path("old-release", Fixtures.LAST_RELEASE);

    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode a = new WarrenNode(lan.machine("a", 1), old);
    private final WarrenNode b = new WarrenNode(lan.machine("b", 2), old);

    @Test
    void trafficAndStateSurviveARollingUpgrade() {
        a.init();
        b.join(a);
        a.container("web", WEB);
        a.container("other", OTHER);
        b.container("db", DB, "web");
        assertClusterWorks();

        for (WarrenNode node : List.of(a, b)) {
            List<Object> before = state(node);
            node.upgradeWithTunnel(Dist.launcher());
            assertEquals(before, state(node));
            assertClusterWorks();

            // Existing routes would survive even if the two builds could not gossip.
            String address = node == a ? "10.100.0.5" : "10.100.0.6";
            node.container("late", address);
            a.awaitPing("web", address);
            b.awaitPing("db", address);
        }
        List.of(a, b).forEach(WarrenNode::awaitHealthy);
    }

    private void assertClusterWorks() {
        a.awaitPing("web", DB);
        b.awaitPing("db", OTHER);
        assertFalse(a.reaches("other", DB), "the access rule admits only web");
        a.await(
                "web resolves db",
                _ ->
                        a.inContainer("web", "dig", "+short", "@169.254.1.1", "db")
                                .out()
                                .strip()
                                .equals(DB));
    }

    private static List<Object> state(WarrenNode node) {
        var status = node.ask(AgentCalls::status);
        return List.of(
                status.cluster(),
                status.node().id(),
                status.key().publicKey(),
                status.containers().stream()
                        .map(it -> it.name() + " " + it.address())
                        .sorted()
                        .toList());
    }
}
