// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.problem.ProblemCode;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NodeId;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.net.IpAddress;

/// A node that was forgotten returns, after its fixed address has moved to another node.
@ExtendWith(FastCurves.class)
class ForgottenClaimsTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private Agents agents;

    /// @param inOwnBlock whether the old node has chosen the address from its own block
    /// @param joinsLater whether the new node joins only after the old one was forgotten
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void theReturningNodeGetsTheConflict(boolean inOwnBlock, boolean joinsLater)
            throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        Agents.Agent old = agents.init("old");
        Agents.Agent b = agents.join("b", old);
        Agents.Agent c = agents.join("c", old);
        agents.pass(Duration.ofSeconds(10));
        IpAddress fixed = inOwnBlock ? null : IpAddress.parse("10.100.200.9");
        IpAddress address = MemoryContainer.start(old, "db", fixed, null).address();
        agents.pass(Duration.ofSeconds(10));

        agents.cutOff(old);
        agents.pass(Duration.ofSeconds(40));
        b.daemon().call(Routes.FORGET, new NodeRequest("old"));
        agents.pass(Duration.ofSeconds(5));
        Agents.Agent successor = joinsLater ? agents.join("d", b) : b;
        agents.pass(Duration.ofSeconds(40));
        MemoryContainer.start(successor, "db", address, null);
        agents.pass(Duration.ofSeconds(5));

        agents.unite();
        NodeId owner = successor.saved().identity().id();
        for (int step = 0; step < 900; step++) {
            agents.pass(Duration.ofMillis(100));
            if (!joinsLater) {
                assertEquals(owner, c.components().core.map().get().owner(address), "step " + step);
            }
        }
        for (Agents.Agent agent : List.of(old, c)) {
            assertEquals(owner, agent.components().core.map().get().owner(address), agent.name());
        }
        assertTrue(ProblemCode.ADDRESS_CONFLICT.isIn(old.diagnoses()));
        assertFalse(ProblemCode.ADDRESS_CONFLICT.isIn(successor.diagnoses()));
    }
}
