// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import warren.agent.machine.process.FreezeWatch;
import warren.tunnel.uapi.UapiClient;

/// Finds a userspace tunnel's process while a signal has stopped it. An earlier agent may have
/// started the process, so its PID is not known.
final class StoppedTunnel {
    private StoppedTunnel() {}

    static Optional<ProcessHandle> find(String interfaceName, Path socket) {
        return ProcessHandle.allProcesses()
                .filter(FreezeWatch::isStopped)
                .filter(it -> serves(Path.of("/proc/" + it.pid()), interfaceName, socket))
                .findFirst();
    }

    /// Another node on this machine, as in a container, has the same interface name but another
    /// socket.
    private static boolean serves(Path proc, String interfaceName, Path socket) {
        try (Stream<Path> descriptors = Files.list(proc.resolve("fdinfo"))) {
            // The link from /var/run to /run would lead out of the process's root directory.
            Path sockets = UapiClient.SOCKET_DIRECTORY;
            Path run = Objects.requireNonNull(sockets.getParent()).toRealPath();
            Path seen = Path.of(proc + "/root" + run).resolve(sockets.getFileName());
            if (Files.isSameFile(seen.resolve(socket.getFileName()), socket)) {
                for (Path descriptor : descriptors.toList()) {
                    if (Files.readAllLines(descriptor, ISO_8859_1)
                            .contains("iff:\t" + interfaceName)) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException | UncheckedIOException _) {
            return false; // the process has exited, or has no such socket
        }
    }
}
