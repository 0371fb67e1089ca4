// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.config.AgentConfig;
import warren.agent.machine.configcheck.RunningSettings;
import warren.control.Status;

final class ConfigCommandTest {
    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "X-UTF-16LE-BOM", "windows-1252"})
    void checkNamesEveryLine(String charset) throws IOException {
        Files.writeString(
                file(),
                "# Büro\r\nprot = 1\r\nserve = 9100\r\nserve = 5432\r\n",
                Charset.forName(charset));
        assertEquals(
                """
                problem: line 2 of agent.conf has an unknown key [setting-invalid]
                  fix: replace `prot` with `port`
                problem: line 4 of agent.conf overrides line 3 [setting-ambiguous]
                  - Warren uses only `serve = 5432`
                  fix: replace these lines with `serve = 9100, 5432`
                  or:  keep only the `serve` line that you want
                warren: found 2 problems
                """,
                run(Exit.FAILED, "config", "check"));
        assertContains(
                run(Exit.FAILED, "config", "check", "--json"),
                "{\"line\":2,\"code\":\"setting-invalid\"");
    }

    @Test
    void onlyTheStandardFileMayBeMissing() throws IOException {
        assertContains(run(Exit.DONE, "config", "check"), "the defaults apply");
        assertContains(run(Exit.FAILED, "config", "check", file().toString()), "no such file");
        assertContains(run(Exit.FAILED, "config", "check", directory.toString()), "cannot read");
        Files.createFile(file());
        assertEquals("agent.conf is valid\n", run(Exit.DONE, "config", "check"));
    }

    @Test
    void showSaysWhenItReadsTheFile() throws IOException {
        Files.writeString(file(), "proxy = me:secret@proxy:3128");
        assertContains(
                run(Exit.DONE, "config", "show"),
                "agent is not running",
                "file     http://(hidden)@proxy:3128",
                "default  51820");
        Files.writeString(file(), "port = x");
        assertContains(run(Exit.FAILED, "config", "show"), "[setting-invalid]");
    }

    @Test
    void showAndStatusNamePendingChanges() throws IOException {
        var running = new RunningSettings(AgentConfig.standard(), file(), "kernel");
        Files.writeString(file(), "port = 7\nport = 51830");
        try (FakeAgent agent = new FakeAgent(directory.resolve("agent.sock"))) {
            agent.answer("/v1/config", 200, running.report().jsonText());
            agent.answer(
                    "/v1/status",
                    200,
                    Status.withoutNode(Status.State.UNINITIALISED, running.findings()).jsonText());
            assertContains(run(Exit.DONE, "config", "show"), "51820 (after a restart: 51830)");
            assertContains(
                    run(Exit.DONE, "status"),
                    "[setting-ambiguous]\n  - ",
                    "a restart changes `port`\n");
            assertContains(run(Exit.DONE, "status", "--json"), "\"diagnoses\":[{");
        }
    }

    private Path file() {
        return directory.resolve("agent.conf");
    }

    private String run(int exit, String... arguments) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        var console =
                new Console(
                        InputStream.nullInputStream(),
                        out,
                        out,
                        directory.resolve("agent.sock"),
                        file(),
                        null);
        assertEquals(exit, Commands.run(console, arguments), () -> bytes.toString(UTF_8));
        return bytes.toString(UTF_8).replace(directory + "/", "");
    }

    private static void assertContains(String text, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(text.contains(part), text));
    }
}
