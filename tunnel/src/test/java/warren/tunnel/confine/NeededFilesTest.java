// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.confine;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NeededFilesTest {
    @Test
    void namesTheDirectoryThatHidesAFile(@TempDir Path home) throws IOException {
        Path library = Files.createFile(home.resolve("libnet.so"));
        Files.setPosixFilePermissions(library, PosixFilePermissions.fromString("rw-r--r--"));
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-x---"));

        IOException e =
                assertThrows(
                        IOException.class, () -> NeededFiles.requirePublic(library, "move it"));

        assertTrue(e.getMessage().contains("no access to " + home + ","), e.getMessage());
        NeededFiles.requirePublic(Path.of("/bin/sh"), "");
    }
}
