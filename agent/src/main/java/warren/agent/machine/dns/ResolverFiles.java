// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.net.IpAddress;

/// A container's `/etc/hosts` and `/etc/resolv.conf`, at the paths that they have on the host. The
/// container can write to both files, so their content is untrusted.
///
/// @param hosts empty if the path is unknown, and likewise `resolvConf`
public record ResolverFiles(String hosts, String resolvConf) {
    public static final ResolverFiles UNKNOWN = new ResolverFiles("", "");

    private static final int MAX_BYTES = 64 << 10;

    /// Podman's default `runroot`, which has a directory for each storage driver.
    private static final Path PODMAN = Path.of("/run/containers/storage");

    /// [#UNKNOWN] for a container of another engine, or of a Podman with another `runroot`.
    public static ResolverFiles ofPodman(Container container) {
        if (!container.isCni()) {
            return UNKNOWN;
        }
        try (DirectoryStream<Path> drivers = Files.newDirectoryStream(PODMAN, "*-containers")) {
            for (Path driver : drivers) {
                Path own = driver.resolve(container.engineId()).resolve("userdata");
                if (Files.isDirectory(own)) {
                    return new ResolverFiles(
                            own.resolve("hosts").toString(), own.resolve("resolv.conf").toString());
                }
            }
            return UNKNOWN;
        } catch (IOException | DirectoryIteratorException _) { // Podman has never run
            return UNKNOWN;
        }
    }

    /// The address that the hosts file gives a name, IPv4 if possible; null if it gives none.
    public @Nullable IpAddress lookUp(String name) {
        return read(hosts)
                .lines()
                .map(line -> List.of(line.split("#", 2)[0].strip().split("[ \t]+", -1)))
                .filter(words -> words.stream().skip(1).anyMatch(name::equalsIgnoreCase))
                .flatMap(words -> HostResolvers.parse(words.getFirst()))
                .map(IpAddress::of)
                .min(Comparator.comparing(it -> !it.isV4()))
                .orElse(null);
    }

    /// The name servers; empty if they are unknown.
    public List<IpAddress> servers() {
        return HostResolvers.servers(read(resolvConf)).map(IpAddress::of).toList();
    }

    /// Whether `resolv.conf` is known, and names no server.
    public boolean lacksServer() {
        return servers().isEmpty() && Files.isRegularFile(Path.of(resolvConf));
    }

    private static String read(String path) {
        if (!Files.isRegularFile(Path.of(path))) {
            return "";
        }
        try (InputStream in = Files.newInputStream(Path.of(path))) {
            return new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return ""; // the container has just been removed
        }
    }
}
