// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NetworkCommandTest {
    @TempDir Path directory;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void listsNetworks() throws IOException {
        try (FakeAgent agent = new FakeAgent(directory.resolve("agent.sock"))) {
            agent.answer(
                    "/v1/networks",
                    200,
"""
{"networks":[{"name":"back","subnet":"10.100.200.0/24","internal":true}],
"outdated":[]}""");
            assertEquals(0, network("list"));
        }
        assertEquals(
                "NAME  SUBNET           INTERNAL\nback  10.100.200.0/24  yes\n",
                out.toString(UTF_8));
    }

    @ParameterizedTest
    @CsvSource({"list, ls", "remove x, rm x"})
    void aShortActionSendsTheSameRequest(String full, String abbreviated) throws IOException {
        try (FakeAgent agent = new FakeAgent(directory.resolve("agent.sock"))) {
            assertEquals(network(full), network(abbreviated));
            assertEquals(2, agent.requests().size());
            assertEquals(agent.requests().getFirst(), agent.requests().getLast());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"create", "remove", "list x", "show", "remove x --internal"})
    void rejectsWrongUsage(String line) {
        assertEquals(2, network(line));
    }

    private int network(String line) {
        return Commands.run(
                FakeAgent.console(directory.resolve("agent.sock"), out, err),
                ("network " + line).split(" "));
    }
}
