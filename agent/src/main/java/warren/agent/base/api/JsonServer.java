// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.api;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import io.helidon.webserver.http.ServerResponse;
import io.helidon.webserver.http1.Http1Config;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// An HTTP server on a Unix socket that only root may use. Each request runs on a virtual thread of
/// its own. The server recreates its socket if something deletes it.
public final class JsonServer implements AutoCloseable {
    private static final Logger LOG = System.getLogger(JsonServer.class.getName());

    private static final int CHECK_SECONDS = 3;

    /// Docker sends an empty `Host`, and a Unix socket has none.
    @SuppressWarnings("removal") // Helidon offers nothing in its place yet
    private static final Http1Config ANY_HOST =
            Http1Config.builder().validateRequestHostHeader(false).build();

    /// Runs before the socket is recreated, once its directory exists.
    public interface BeforeRestore {
        void run() throws IOException;
    }

    private final Path socket;
    private final RequestBodies bodies;
    private final BeforeRestore beforeRestore;
    private final Consumer<HttpRouting.Builder> routing;
    private final AtomicInteger running = new AtomicInteger();
    private final CountDownLatch closed = new CountDownLatch(1);

    // Guarded by this.
    private WebServer server;
    private boolean failing;

    private JsonServer(
            Path socket,
            int bodyLimit,
            Consumer<HttpRouting.Builder> routing,
            BeforeRestore beforeRestore)
            throws IOException {
        this.beforeRestore = beforeRestore;
        this.socket = socket;
        this.bodies = new RequestBodies(bodyLimit);
        this.routing = routing;
        this.server = listen();
    }

    /// Starts the server. An existing socket is stale, because only one agent runs, and is
    /// replaced. The directory must be private: it alone protects the socket between bind and
    /// chmod.
    ///
    /// @param bodyLimit see [RequestBodies]
    public static JsonServer start(
            Path socket, int bodyLimit, Consumer<HttpRouting.Builder> routing) throws IOException {
        return start(socket, bodyLimit, routing, () -> {});
    }

    static JsonServer start(
            Path socket,
            int bodyLimit,
            Consumer<HttpRouting.Builder> routing,
            BeforeRestore beforeRestore)
            throws IOException {
        Files.deleteIfExists(socket);
        JsonServer server = new JsonServer(socket, bodyLimit, routing, beforeRestore);
        Thread.ofVirtual().name("socket-check").start(server::watchSocket);
        return server;
    }

    private WebServer listen() throws IOException {
        WebServer started =
                WebServer.builder()
                        .bindAddress(UnixDomainSocketAddress.of(socket))
                        .shutdownHook(false)
                        .maxPayloadSize(bodies.limit)
                        .addProtocol(ANY_HOST)
                        .routing(
                                builder ->
                                        routing.accept(
                                                builder.addFilter(this::count).addFilter(bodies)))
                        .build();
        started.start();
        try {
            Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
        } catch (IOException e) {
            started.stop();
            throw e;
        }
        return started;
    }

    private void count(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        running.incrementAndGet();
        try {
            chain.proceed();
        } finally {
            running.decrementAndGet();
        }
    }

    private void watchSocket() {
        try {
            while (!closed.await(CHECK_SECONDS, TimeUnit.SECONDS)) {
                restoreSocket();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Listens again if the socket was deleted. Stopping the old listener would abort its requests,
    /// so this does nothing while one is running.
    synchronized void restoreSocket() {
        if (closed.getCount() == 0 || running.get() > 0 || !Files.notExists(socket)) {
            return;
        }
        try {
            server.stop(); // first, because it deletes the socket's path
            Files.createDirectories(
                    Objects.requireNonNull(socket.toAbsolutePath().getParent()),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            beforeRestore.run();
            server = listen();
            failing = false;
            LOG.log(Level.WARNING, "recreated the deleted socket {0}", socket);
        } catch (IOException | RuntimeException e) { // Helidon's errors are unchecked
            if (!failing) {
                LOG.log(Level.WARNING, "cannot recreate {0} reason={1}", socket, e.toString());
            }
            failing = true;
        }
    }

    @Override
    public synchronized void close() {
        closed.countDown();
        server.stop();
    }

    /// Sends the response and closes the connection, for clients that read until end of file.
    public static void send(ServerResponse response, int status, byte[] json) {
        response.status(Status.create(status))
                .header(HeaderNames.CONTENT_TYPE, "application/json")
                .header(HeaderValues.CONNECTION_CLOSE)
                .send(json);
        // The header alone does not make Helidon close the connection.
        throw new CloseConnectionException("answered");
    }
}
