// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import warren.linux.Processes;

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

    /// Replaces a file atomically, so that the process never reads half of it. The directory's
    /// permissions decide who can read the file: root, and the process that the directory is for.
    public static void replace(Path directory, String name, String text) throws IOException {
        createDirectory(directory);
        Path next = Files.createTempFile(directory, name, null);
        try {
            Files.writeString(next, text);
            Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(next, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    /// Creates the directory if necessary, and closes it to users outside its group.
    public static void createDirectory(Path directory) throws IOException {
        Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rwx------");
        Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(ownerOnly));
        if (Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_EXECUTE)) {
            Files.setPosixFilePermissions(directory, ownerOnly);
        }
    }

    /// The process that has locked the file. Empty if the file is missing or not locked, or if the
    /// process runs in another PID namespace.
    public static Optional<ProcessHandle> lockHolder(Path file) throws IOException {
        return Files.exists(file) ? Processes.lockHolder(file) : Optional.empty();
    }
}
