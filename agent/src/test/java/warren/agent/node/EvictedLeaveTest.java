// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.node.FastCurves;
import warren.control.LeaveRequest;
import warren.control.NodeRequest;
import warren.control.Routes;

@ExtendWith(FastCurves.class)
final class EvictedLeaveTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 20})
    void anEvictedNodeNeedsNoForgetting(int seconds) throws IOException {
        try (var agents = new Agents(directory, 1)) {
            Agents.Agent a = agents.init("a");
            Agents.Agent b = agents.join("b", a);
            agents.join("c", a);
            agents.pass(Duration.ofSeconds(5));
            a.daemon().call(Routes.EVICT, new NodeRequest("b"));
            agents.pass(Duration.ofSeconds(seconds));
            assertFalse(b.leave(new LeaveRequest(true)).peersUnreached(), seconds + " s");
        }
    }
}
