// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Keeps Warren's CNI configuration from deciding Podman's network backend.
///
/// Podman 4 selects a backend at its first run and stores the choice. It prefers netavark, but
/// selects the deprecated CNI backend if it finds a CNI network other than its default one.
final class PodmanBackend {
    private static final Path STORED_CHOICE =
            Path.of("/var/lib/containers/storage/defaultNetworkBackend");

    /// Podman's default `helper_binaries_dir`.
    private static final List<String> HELPER_DIRECTORIES =
            List.of(
                    "/usr/local/libexec/podman",
                    "/usr/local/lib/podman",
                    "/usr/libexec/podman",
                    "/usr/lib/podman");

    private static final int TIMEOUT_SECONDS = 30;

    private PodmanBackend() {}

    /// Runs Podman once if it has yet to choose. The agent cannot do this from its sandbox.
    static void letPodmanSelect() {
        boolean hasNetavark =
                HELPER_DIRECTORIES.stream()
                        .anyMatch(directory -> Files.exists(Path.of(directory, "netavark")));
        if (!hasNetavark || Files.exists(STORED_CHOICE)) {
            return;
        }
        try {
            Process podman =
                    new ProcessBuilder("podman", "info")
                            .redirectOutput(Redirect.DISCARD)
                            .redirectError(Redirect.DISCARD)
                            .start();
            if (!podman.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                podman.destroy();
            }
        } catch (IOException _) {
            // Podman is not installed.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
