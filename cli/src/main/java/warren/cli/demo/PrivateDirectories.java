// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The per-node directories. Each node mounts its own file system over them in its mount namespace.
///
/// Mount points must exist, so missing ones are created. Each demo that uses such a directory keeps
/// an empty marker file in it, named after its process. The last demo removes the directory, even
/// if the one that created it was killed.
final class PrivateDirectories {
    static final List<Path> ALL =
            List.of(
                    Path.of("/var/lib/warren"),
                    Path.of("/run/warren"),
                    Path.of("/run/wireguard"),
                    Path.of("/etc/warren"));

    /// For a node with Docker, which also writes directly in `/run`.
    static final List<Path> WITH_DOCKER =
            List.of(
                    Path.of("/run"),
                    DemoDocker.SETTINGS,
                    Path.of("/var/lib/warren"),
                    Path.of("/etc/warren"));

    private static final String MARKER = Leftovers.prefix() + "mount-point";

    private PrivateDirectories() {}

    static void prepare(List<Path> directories, Cleanup cleanup) throws IOException {
        for (Path directory : directories) {
            cleanup.later(() -> release(directory));
            if (!Files.exists(directory)
                    || entries(directory).stream().anyMatch(PrivateDirectories::isMarker)) {
                Files.write(Files.createDirectories(directory).resolve(MARKER), new byte[0]);
            }
        }
    }

    /// Removes the mount points of killed demos.
    static void removeAbandoned() throws IOException {
        for (Path directory :
                Stream.concat(ALL.stream(), WITH_DOCKER.stream()).distinct().toList()) {
            release(directory);
        }
    }

    /// Deletes the markers of this demo and of dead ones, and the directory if it held only those.
    private static void release(Path directory) throws IOException {
        List<Path> entries = entries(directory);
        List<Path> released = entries.stream().filter(PrivateDirectories::isReleased).toList();
        boolean unused = !released.isEmpty() && released.equals(entries);
        if (unused && isMountedAnywhere(directory)) {
            return; // removing it would unmount it there; a later demo finds the markers
        }
        for (Path marker : released) {
            Files.deleteIfExists(marker);
        }
        if (unused) {
            Files.deleteIfExists(directory);
        }
    }

    private static boolean isMarker(Path file) {
        return file.getFileName().toString().matches("warren-demo-[0-9]+-mount-point");
    }

    private static boolean isReleased(Path file) {
        String name = file.getFileName().toString();
        return isMarker(file) && (name.equals(MARKER) || Leftovers.isOrphan(name));
    }

    private static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        }
    }

    private static boolean isMountedAnywhere(Path directory) throws IOException {
        try (DirectoryStream<Path> processes =
                Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : processes) {
                if (mounts(process).contains(" " + directory + " ")
                        && hasOurParent(process, directory)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// In a container, the same path refers to a different directory.
    private static boolean hasOurParent(Path process, Path directory) {
        Path parent = Objects.requireNonNull(directory.getParent());
        try {
            return Files.isSameFile(process.resolve("root" + parent), parent);
        } catch (IOException _) {
            return false; // the process has exited
        }
    }

    private static String mounts(Path process) {
        try {
            return Files.readString(process.resolve("mountinfo"));
        } catch (IOException _) {
            return ""; // the process has exited
        }
    }
}
