// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RuntimeBackupTest {
    @TempDir Path directory;

    /// @param found the file's content when the agent starts again; null if it was deleted
    @ParameterizedTest
    @CsvSource({", 1", "'', 1", "damaged, 1", "2, 2"})
    void restoresOnlyAFileThatWasDeletedOrDamagedWhileTheAgentWasStopped(
            String found, String expected) throws IOException {
        start().write("number", "1".getBytes(UTF_8));
        Path file = directory.resolve("state/number");
        if (found == null) {
            Files.delete(file);
        } else {
            Files.writeString(file, found);
        }

        start();

        assertEquals(expected, Files.readString(file));
    }

    private StateDirectory start() throws IOException {
        StateDirectory state = StateDirectory.open(directory.resolve("state"));
        RuntimeBackup.in(directory)
                .protect(
                        state,
                        "number",
                        bytes -> Integer.valueOf(new String(bytes, UTF_8)),
                        "restart");
        return state;
    }
}
