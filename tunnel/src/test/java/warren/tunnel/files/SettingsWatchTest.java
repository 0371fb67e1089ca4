// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class SettingsWatchTest {
    @TempDir Path directory;
    @AutoClose private SettingsWatch watch;

    @BeforeEach
    void open() throws IOException {
        ServiceFiles.replace(directory, "settings", "first");
        watch = SettingsWatch.open(directory, "settings");
    }

    @Test
    void followsTheFileUntilItIsRemoved() throws Exception {
        assertEquals("first", watch.text());
        ServiceFiles.replace(directory, "settings", "second");
        watch.awaitChange();
        assertEquals("second", watch.text());

        Files.delete(watch.file());
        assertThrows(NoSuchFileException.class, watch::awaitChange);
    }
}
