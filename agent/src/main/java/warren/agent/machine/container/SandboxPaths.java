// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Finds the network namespace behind a Docker sandbox key. Thread-safe.
///
/// Docker bind-mounts the namespace onto an empty file. If Docker has its own mount namespace, as
/// in the snap, the agent sees only that file, and reaches the mount through `/proc/PID/root`.
public final class SandboxPaths {
    private static final Path PROC = Path.of("/proc");
    private static final Path OWN_NAMESPACE = PROC.resolve("self/ns/net");

    /// The process through which a sandbox was last found. It saves a search of `/proc`.
    private static volatile @Nullable Path lastProcess;

    private SandboxPaths() {}

    /// A path at which the sandbox can be opened now; the key itself if there is no better one.
    public static Path resolve(Path key) {
        if (!Files.exists(key) || isNamespace(key)) {
            return key;
        }
        try {
            // The link /var/run is absolute, so it would lead back to our own root.
            Path inRoot = Path.of("root" + key.toRealPath());
            Path process = lastProcess;
            if (process == null || !hasSandbox(process, inRoot)) {
                process = search(inRoot);
            }
            if (process == null) {
                return key;
            }
            lastProcess = process;
            return process.resolve(inRoot);
        } catch (IOException | DirectoryIteratorException _) {
            return key; // Docker has just removed it
        }
    }

    private static @Nullable Path search(Path inRoot) throws IOException {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                if (hasSandbox(process, inRoot)) {
                    return process;
                }
            }
        }
        return null;
    }

    /// containerd's shims count, because they outlive dockerd with `--live-restore`. Only root's
    /// processes in the host's network namespace do: any user can give a process such a name, and
    /// mount another namespace at the key in a user namespace.
    private static boolean hasSandbox(Path process, Path inRoot) {
        try {
            String name = Files.readString(process.resolve("comm"), StandardCharsets.ISO_8859_1);
            return (name.startsWith("dockerd") || name.startsWith("containerd"))
                    && Files.readString(process.resolve("status"), StandardCharsets.ISO_8859_1)
                            .contains("\nUid:\t0\t0\t")
                    && Files.isSameFile(process.resolve("ns/net"), OWN_NAMESPACE)
                    && isNamespace(process.resolve(inRoot));
        } catch (IOException _) {
            return false; // it has exited
        }
    }

    /// All namespaces are files of one file system, nsfs.
    private static boolean isNamespace(Path path) {
        try {
            return Files.getAttribute(path, "unix:dev")
                    .equals(Files.getAttribute(OWN_NAMESPACE, "unix:dev"));
        } catch (IOException _) {
            return false;
        }
    }
}
