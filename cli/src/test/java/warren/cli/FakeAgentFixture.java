// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// The base of tests that run command lines against a [FakeAgent].
abstract class FakeAgentFixture {
    final ByteArrayOutputStream out = new ByteArrayOutputStream();
    final ByteArrayOutputStream err = new ByteArrayOutputStream();
    @AutoClose FakeAgent agent;
    Path socket;

    @BeforeEach
    final void startAgent(@TempDir Path directory) throws IOException {
        socket = directory.resolve("agent.sock");
        agent = new FakeAgent(socket);
    }

    /// Runs a command line, whose standard input is an invitation, and returns its output.
    final String run(int exit, String line) {
        out.reset();
        Console console =
                new Console(
                        new ByteArrayInputStream("warren2.x".getBytes(UTF_8)),
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        socket);
        assertEquals(exit, Commands.run(console, line.split(" ", -1)), () -> err.toString(UTF_8));
        return out.toString(UTF_8);
    }
}
