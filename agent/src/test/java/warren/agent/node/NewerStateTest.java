// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.Agent;
import warren.agent.base.store.StateSamples;
import warren.cluster.store.NamesFile;
import warren.cluster.store.NewerFormatException;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.RefusedException;
import warren.control.Routes;

/// State from a later release is left alone, and every error advises upgrading.
final class NewerStateTest {
    private static final byte[] NEWER = "warren?\3 any layout".getBytes(US_ASCII);

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {"records", "identity", "secrets", "addresses", "networks", "pending-peers"})
    void advisesUpgrading(String name) throws IOException {
        StateSamples.copy("3e15212/b", directory.resolve("complete"));
        Files.createDirectory(directory.resolve("alone"));
        try (Agents agents = new Agents(directory, 1)) {
            for (String machine : List.of("complete", "alone")) {
                Files.write(directory.resolve(machine, name), NEWER);
                Map<String, String> before = StateSamples.contents(directory);
                Daemon daemon = agents.new Agent(machine).daemon();

                assertAdvice(daemon.status().problems().toString());
                assertRefused(() -> daemon.init(new InitRequest("x", null, List.of(), false)));
                assertRefused(
                        () ->
                                daemon.call(
                                        Routes.JOIN,
                                        new JoinRequest(
                                                "token", "x", List.of(), false, null, null)));
                assertRefused(() -> daemon.call(Routes.LEAVE, new LeaveRequest(false)));
                assertEquals(before, StateSamples.contents(directory));
            }
        }
    }

    @Test
    void theNameCacheGivesTheSameAdvice() {
        assertAdvice(
                assertThrows(NewerFormatException.class, () -> NamesFile.parse(NEWER))
                        .getMessage());
    }

    private static void assertRefused(Executable request) {
        assertAdvice(assertThrows(RefusedException.class, request).problem().toString());
    }

    private static void assertAdvice(String message) {
        assertTrue(message.contains("upgrade Warren") && !message.contains("leave"), message);
    }
}
