// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The command's refusals. `BugReportTest` checks the content on real nodes.
final class BugReportCommandTest {
    @TempDir Path directory;

    private String refusal(Path file) {
        var err = new ByteArrayOutputStream();
        Console console =
                FakeAgent.console(directory.resolve("none"), OutputStream.nullOutputStream(), err);
        assertEquals(Exit.FAILED, Commands.run(console, "bugreport", file.toString()));
        return err.toString(UTF_8);
    }

    @Test
    void neverReplacesAFileOrFollowsALink() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "mine");
        assertTrue(refusal(file).contains("exists"));
        assertEquals("mine", Files.readString(file));

        Path target = directory.resolve("target");
        Path link = Files.createSymbolicLink(directory.resolve("link"), target);
        assertTrue(refusal(link).contains("exists"));
        assertFalse(Files.exists(target));
    }

    @Test
    void namesAMissingDirectory() {
        assertTrue(refusal(directory.resolve("a/b")).contains("directory does not exist"));
    }
}
