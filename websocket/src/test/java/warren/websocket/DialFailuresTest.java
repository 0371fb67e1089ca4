// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DialFailuresTest {
    @TempDir Path directory;

    @Test
    void hasTheLastReasonOfEachFailingEntryPoint() throws IOException {
        try (DialFailures failures = new DialFailures(directory)) {
            failures.set(1, "unknown host");
            failures.set(12, "timed out");
            failures.set(1, null);
        }
        assertNull(DialFailures.read(directory, 1));
        assertEquals("timed out", DialFailures.read(directory, 12));
    }

    @Test
    void aCompromisedProcessGetsOnlyShortPlainTextIntoAReport() throws IOException {
        Files.writeString(directory.resolve("failures"), "1 \033;`" + "x".repeat(100_000));
        assertEquals("   " + "x".repeat(197), DialFailures.read(directory, 1));
    }
}
