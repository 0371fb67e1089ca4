// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import warren.control.Token;

/// Secrets that are redirected to files. The file `1` stands for standard output.
final class PrivateOutputTest extends FakeAgentFixture {
    static final List<String> PRINT_SECRETS =
            List.of(
                    "token",
                    "token --json",
                    "invite",
                    "invite --json",
                    "invite --dial host",
                    "secret generate",
                    "secret generate --json",
                    "device add laptop",
                    "device add laptop --json",
                    "device add laptop --public-key KEY --if-needed",
                    "web --port 0");

    @TempDir Path descriptors;

    private int runRedirected(String line) {
        Console console =
                new Console(
                        InputStream.nullInputStream(),
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        socket,
                        null,
                        descriptors);
        return Commands.run(console, line.split(" ", -1));
    }

    private Path readableFile() throws IOException {
        return Files.setPosixFilePermissions(
                Files.createFile(descriptors.resolve("1")),
                PosixFilePermissions.fromString("rw-r--r--"));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    /// The agent has no answers, so the mode must change before the agent is asked.
    @ParameterizedTest
    @FieldSource("PRINT_SECRETS")
    void theFileBecomesPrivateFirst(String line) throws IOException {
        Path file = readableFile();
        int _ = runRedirected(line);
        assertEquals("rw-------", mode(file));
    }

    /// Not even root can change the mode of a process's files in `/proc`.
    @ParameterizedTest
    @FieldSource("PRINT_SECRETS")
    void nothingIsCreatedOrPrintedIfTheFileStaysReadable(String line) throws IOException {
        Files.createSymbolicLink(descriptors.resolve("1"), Path.of("/proc/self/comm"));
        assertEquals(Exit.FAILED, runRedirected(line));
        assertTrue(err.toString(UTF_8).contains("no secret was printed"), err::toString);
        assertEquals("", out.toString(UTF_8));
        assertEquals(List.of(), agent.requests());
    }

    @Test
    void outputWithoutASecretKeepsItsMode() throws IOException {
        Path file = readableFile();
        agent.answer("/v1/invitations", 200, "[]");
        agent.answer("/v1/devices", 200, "[]");
        assertEquals(Exit.DONE, runRedirected("invite list"));
        assertEquals(Exit.DONE, runRedirected("device list"));
        assertEquals("rw-r--r--", mode(file));
    }

    @Test
    void onlyRegularFilesChange() throws IOException {
        Path other = Files.createDirectory(descriptors.resolve("1"));
        String before = mode(other);
        agent.answer("/v1/token", 200, new Token("warren1.x").jsonText());
        assertEquals(Exit.DONE, runRedirected("token"));
        assertEquals("warren1.x\n", out.toString(UTF_8));
        assertEquals(before, mode(other));
    }

    @Test
    void aProcessFindsTheFileBehindItsStandardOutput() throws IOException, InterruptedException {
        Path file = readableFile();
        Process process =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/java",
                                "-cp",
                                System.getProperty("jdk.module.path", "")
                                        + ":"
                                        + System.getProperty("java.class.path"),
                                Main.class.getName(),
                                "secret",
                                "generate")
                        .redirectOutput(file.toFile())
                        .start();
        String errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
        assertEquals(Exit.DONE, process.waitFor(), errors);
        assertEquals(45, Files.size(file));
        assertEquals("rw-------", mode(file));
    }
}
