// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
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

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, seed);
        a = agents.init("a");
        b = agents.join("b", a);
        agents.join("c", a);
        agents.pass(Duration.ofSeconds(20));
        agents.network().saturate(b.host());
    }

    @Test
    void nobodyIsDeclaredDead() throws IOException {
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
        agents.pass(Duration.ofSeconds(30));
        agents.network().saturate(null);
        agents.pass(Duration.ofSeconds(20));

        agents.cutOff(b);
        agents.pass(Duration.ofSeconds(10));

        assertEquals("dead", a.peerStates().get("b"), "seed " + seed);
    }
}
