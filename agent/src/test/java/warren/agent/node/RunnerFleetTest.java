// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.agent.node.Agents.Agent;
import warren.control.Routes;

/// Every minute an ephemeral CI runner joins, starts a container on one isolated network and
/// vanishes. All nodes are whole agents, in virtual time.
@Tag("long")
@Tag("scalable")
class RunnerFleetTest extends TwoPermanentNodes {
    /// By default, just enough to outlast the first tombstones.
    private static final int RUNNERS = Integer.getInteger("warren.runners", 80);

    private static final String ISOLATED = "10.100.200.0/24";

    /// A runner is listed for eleven minutes, and its tombstone stays for 61.
    private static final int MOST_MEMBERS = 75;

    /// Most of that is the list of dropped members, which ends at 4096 lines.
    private static final int MOST_STATE_BYTES = 200 * 1024;

    @Test
    void statusStaysHealthyAndStateStaysBounded() throws IOException {
        a.configure("secret-rotation = 1h");
        pass(10);
        a.attach(ISOLATED);
        for (int number = 0; number < RUNNERS; number++) {
            String when = "runner " + number + ", seed " + seed;
            Agent runner =
                    agents.joinEphemeral(
                            "r" + number, number % 2 == 0 ? a : b, Duration.ofMinutes(10));
            runner.attach(ISOLATED);
            pass(30);
            assertEquals(List.of(), agents.unreachable(), when);
            assertEquals(List.of(), runner.status().findings(), when);
            agents.destroy(runner);
            pass(30);
            for (Agent permanent : agents.all()) {
                assertEquals(List.of(), permanent.status().findings(), when);
                assertTrue(permanent.host().tunnel().state().peers().size() <= MOST_MEMBERS, when);
                assertTrue(stateBytes(permanent) <= MOST_STATE_BYTES, when);
            }
        }
        int rotations = b.daemon().call(Routes.SECRET).epoch() - 1;
        assertTrue(rotations >= RUNNERS / 61, rotations + " rotations, seed " + seed);
    }

    private static long stateBytes(Agent agent) throws IOException {
        try (Stream<Path> files = Files.walk(agent.file(""))) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
