// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.Attachment;

final class AttachCommandTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "all, true",
        "web ANY:80, true",
        "any/tcp, true",
        "*:80, false",
        "all-in-one company, false"
    })
    void warnsAboutANameThatLooksLikeAWildcard(String rule, boolean warns) throws IOException {
        Path socket = directory.resolve("agent.sock");
        var err = new ByteArrayOutputStream();
        var console =
                new Console(
                        InputStream.nullInputStream(),
                        new PrintStream(OutputStream.nullOutputStream()),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        socket);
        try (FakeAgent agent = new FakeAgent(socket)) {
            agent.answer(
                    "/v1/attach/protected",
                    200,
                    new Attachment("db", "10.100.0.3", "169.254.1.1", 1420).jsonText());
            String[] line = {"attach", "db", "--netns", "/run/netns/db", "--allow", rule};
            assertEquals(Exit.DONE, Commands.run(console, line));
            assertTrue(agent.requests().getFirst().contains('"' + rule + '"'));
        }
        assertEquals(warns, err.toString(StandardCharsets.UTF_8).contains("`*` matches anyone"));
    }
}
