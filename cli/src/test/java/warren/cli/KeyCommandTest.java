// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.control.KeyStatus;

final class KeyCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    @AutoClose private FakeAgent agent;
    private Path socket;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        socket = directory.resolve("agent.sock");
        agent = new FakeAgent(socket);
    }

    @Test
    void rotateSucceedsOnlyOnceTheKeyHasChanged() throws Exception {
        String waiting = new KeyStatus("old", 5, null, true, "upgrade b").jsonText();
        agent.answer("/v1/key/rotate", 200, waiting);
        agent.answer("/v1/key", 200, waiting);
        assertEquals(waiting + "\n", run(Exit.DONE, "key rotate --timeout 0 --json"));
        assertTrue(
                run(Exit.FAILED, "key rotate --timeout 1")
                        .contains("5 s, rotation waits: upgrade b"));

        agent.answer("/v1/key", 200, new KeyStatus("new", 0, 29 * 86_400L, false, null).jsonText());
        assertEquals(
                "public key  new\nkey age     0 s, rotates in 29 d\n",
                run(Exit.DONE, "key rotate"));
    }

    private String run(int exit, String line) {
        out.reset();
        Console console =
                new Console(
                        new ByteArrayInputStream(new byte[0]),
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        socket);
        assertEquals(exit, Commands.run(console, line.split(" ", -1)), () -> err.toString(UTF_8));
        return out.toString(UTF_8);
    }
}
