// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/// The lock file and the settings file of a helper process.
public final class ServiceFiles {
    private ServiceFiles() {}

    /// Whether another process holds a lock on the file.
    public static boolean isLocked(Path file) throws IOException {
        if (!Files.exists(file)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            return channel.tryLock() == null;
        }
    }

    /// Replaces a file atomically, so that the process never reads half of it. Only the owner can
    /// read the file, and the directory if this creates it.
    public static void replace(Path directory, String name, String text) throws IOException {
        Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Path next = Files.createTempFile(directory, name, null); // with mode 0600
        try {
            Files.writeString(next, text);
            Files.move(next, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }
}
