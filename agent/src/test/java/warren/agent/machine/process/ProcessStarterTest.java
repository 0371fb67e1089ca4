// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessStarterTest {
    @Test
    void noticesAnUpgradeUnderTheRunningAgent(@TempDir Path home) throws IOException {
        Path launcher = Files.createDirectory(home.resolve("bin")).resolve("warren");
        var starter = new ProcessStarter(List.of(launcher.toString()), Map.of("WARREN_BUILD", "a"));
        Files.writeString(home.resolve("build"), "a\n");
        assertNull(starter.agentProblem());
        Files.writeString(home.resolve("build"), "b\n");
        assertTrue(
                starter.agentProblem()
                        .line()
                        .endsWith("restart the agent: `systemctl restart warren`"));
    }
}
