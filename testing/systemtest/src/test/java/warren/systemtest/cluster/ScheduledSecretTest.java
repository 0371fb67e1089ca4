// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Interruption;
import warren.systemtest.SteadyPing;

/// Scheduled secret rotation with real processes, one of them from the last release.
@Tag("root")
@Tag("long")
final class ScheduledSecretTest {
    @AutoClose private final Lan lan = new Lan();

    @Test
    void anOldMemberFollowsWithoutLoss() {
        WarrenNode a = Dist.node(lan, "a", 1);
        WarrenNode b = Dist.node(lan, "b", 2);
        WarrenNode old =
                new WarrenNode(
                        lan.machine("old", 3), Fixtures.path("old-release", Fixtures.LAST_RELEASE));
        old.init();
        for (WarrenNode node : List.of(a, b)) {
            node.machine()
                    .write(
                            "/etc/warren/agent.conf",
                            WarrenNode.CONFIGURATION + "secret-rotation = 1m\n");
            node.join(old);
        }
        Interruption.containers(a, old);
        String status = a.warren("status").out();
        assertTrue(status.contains("every 60 s, due in "), status);

        SteadyPing ping = new SteadyPing(a, "ca", NodeGroup.address(old));
        for (WarrenNode node : List.of(a, b, old)) {
            node.await(
                    "all hold the second secret",
                    agent -> agent.secret().epoch() == 2 && agent.secret().ready() == 3);
        }
        assertEquals(List.of(), ping.unanswered());
    }
}
