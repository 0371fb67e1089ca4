// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;

/// Transfers fill the link of one node, which delays its packets by seconds and drops some.
@ExtendWith(FastCurves.class)
class SaturatedLinkTest {
    private final long seed = Long.getLong("warren.seed", 1);
    @AutoClose private Agents agents;
    private Agent a;
    private Agent b;

    @TempDir(factory = Agents.InMemory.class)
    private Path directory;

    private void start(int nodes) throws IOException {
        agents = new Agents(directory, seed);
        a = agents.init("a");
        b = agents.join("b", a);
        for (int i = 2; i < nodes; i++) {
            agents.join("n" + i, a);
        }
        agents.pass(Duration.ofSeconds(20));
        agents.network().saturate(b.host());
    }

    @Test
    void nobodyIsDeclaredDead() throws IOException {
        start(3);
        assertNobodyIsDeclaredDead();
    }

    /// Half of these nodes do not have the slow node in their ring, and so never probe it.
    @Test
    @Tag("long")
    void nodesThatOnlyHearRumoursDeclareNobodyDead() throws IOException {
        start(26);
        assertNobodyIsDeclaredDead();
    }

    private void assertNobodyIsDeclaredDead() throws IOException {
        for (int step = 0; step < 350; step++) {
            agents.pass(Duration.ofMillis(200));
            for (Agent agent : agents.all()) {
                assertFalse(
                        agent.peerStates().containsValue("dead"),
                        "seed " + seed + ", step " + step);
            }
        }
    }

    @Test
    void aCrashIsNoticedQuicklyOnceTheLinkIsFastAgain() throws IOException {
        start(3);
        agents.pass(Duration.ofSeconds(30));
        agents.network().saturate(null);
        agents.pass(Duration.ofSeconds(20));

        agents.cutOff(b);
        agents.pass(Duration.ofSeconds(10));

        assertEquals("dead", a.peerStates().get("b"), "seed " + seed);
    }
}
