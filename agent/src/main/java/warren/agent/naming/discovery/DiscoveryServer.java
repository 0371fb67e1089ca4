// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import io.helidon.webserver.WebServer;
import io.helidon.webserver.http1.Http1Config;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.base.api.BoundedConnections;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;

/// The socket of the discovery API. Containers mount its directory, so the directory is never
/// deleted or replaced. Any user in such a container may connect; on the host, the private parent
/// directory admits only root. Thread-safe.
final class DiscoveryServer implements AutoCloseable {
    private static final int MAX_CONNECTIONS = 256;
    private static final int MAX_REQUEST_BYTES = 8 << 10;

    /// Longer than the 90 s after which Go's clients close an idle connection themselves.
    private static final Duration IDLE = Duration.ofMinutes(2);

    private final Path directory;
    private final Path socket;
    private final DockerRoutes routes;
    private final Drain drain;
    private @Nullable WebServer server;

    DiscoveryServer(Path directory, DockerRoutes routes, Duration drainTimeout) {
        this.drain = new Drain(drainTimeout);
        this.directory = directory;
        this.socket = directory.resolve("docker.sock");
        this.routes = routes;
    }

    /// Starts listening, also if the socket has been deleted.
    ///
    /// @return why that failed; null if the server listens
    synchronized @Nullable Diagnosis listen() {
        if (server != null && Files.exists(socket)) {
            return null;
        }
        close();
        // Docker creates a directory in place of a missing mount source.
        if (Files.isDirectory(socket, LinkOption.NOFOLLOW_LINKS)) {
            return socketIsDirectory(socket);
        }
        try {
            open();
            return null;
        } catch (IOException | RuntimeException e) { // Helidon's errors are unchecked
            close();
            return cannotListen(socket, e);
        }
    }

    static Diagnosis socketIsDirectory(Path socket) {
        return ProblemCode.DISCOVERY_FAILED
                .of("cannot serve discovery")
                .because(socket + " is a directory")
                .because("Docker creates such a directory if a container mounts a missing socket")
                .fix(
                        "remove that directory, and mount %s in containers instead of the socket"
                                .formatted(socket.getParent()));
    }

    static Diagnosis cannotListen(Path socket, Exception failure) {
        return ProblemCode.DISCOVERY_FAILED
                .of("cannot serve discovery")
                .because("opening " + socket + " failed: " + reason(failure))
                .fix(
                        "make %s a writable directory, and the agent retries automatically"
                                .formatted(socket.getParent()));
    }

    /// The message of some file system exceptions is only a path.
    private static String reason(Exception failure) {
        return switch (failure) {
            case UncheckedIOException e -> reason(Objects.requireNonNull(e.getCause()));
            case AccessDeniedException e -> e.getFile() + ": Permission denied";
            case FileAlreadyExistsException e -> e.getFile() + ": File exists";
            case NoSuchFileException e -> e.getFile() + ": No such file or directory";
            default -> Objects.requireNonNullElse(failure.getMessage(), "unknown error");
        };
    }

    private void open() throws IOException {
        Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        // Bound outside the directory, where a container could swap it for a link before the chmod.
        Path bound = directory.resolveSibling("discovery.new");
        Files.deleteIfExists(bound);
        drain.resume();
        server =
                BoundedConnections.server(
                                protocol(), MAX_CONNECTIONS, routes.subscribers()::includes)
                        .bindAddress(UnixDomainSocketAddress.of(bound))
                        .shutdownHook(false)
                        .idleConnectionTimeout(IDLE)
                        .routing(routing -> routing.addFilter(drain).any(routes))
                        .build()
                        .start();
        Files.setPosixFilePermissions(bound, PosixFilePermissions.fromString("rw-rw-rw-"));
        Files.move(bound, socket, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Older Docker clients send the socket's path as `Host`.
    @SuppressWarnings("removal") // Helidon offers nothing in its place yet
    private static Http1Config protocol() {
        return Http1Config.builder()
                .validateRequestHostHeader(false)
                .maxPrologueLength(MAX_REQUEST_BYTES)
                .maxHeadersSize(MAX_REQUEST_BYTES)
                .build();
    }

    /// The socket's file stays, and refuses connections.
    @Override
    public synchronized void close() {
        WebServer running = server;
        server = null;
        if (running != null) {
            drain.await();
            routes.subscribers().disconnectAll();
            running.stop();
        }
    }
}
