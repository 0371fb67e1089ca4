// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.problem.ProblemCode;

/// A proxy's password in an `agent.conf` that every user can read.
final class PrivateSettingsTest {
    @AutoClose private Agents agents;
    private Agents.Agent agent;
    private Path file;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, 1);
        agent = agents.new Agent("a");
        file = Files.createFile(directory.resolve("a.conf"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    @ParameterizedTest
    @CsvSource({
        "proxy = http://u:hunter2@proxy:3128, rw-------",
        "proxy = u:hunter2@proxy|proxy = off, rw-------",
        "proxy = http://proxy:3128, rw-r--r--",
        "relay = off|#proxy = http://user:password@proxy:3128, rw-r--r--"
    })
    void theAgentMakesTheFilePrivateOnlyForAPassword(String lines, String mode) throws IOException {
        agent.configure(lines.replace('|', '\n'));
        assertEquals(mode, PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertFalse(ProblemCode.PASSWORD_READABLE.isIn(agent.diagnoses()));
    }

    @Test
    void aPasswordThatIsAddedLaterIsReported() throws IOException {
        Files.writeString(file, "proxy = http://u:hunter2@proxy:3128\n");
        assertTrue(ProblemCode.PASSWORD_READABLE.isIn(agent.diagnoses()));
        assertFalse(agent.diagnoses().toString().contains("hunter2"));
    }
}
