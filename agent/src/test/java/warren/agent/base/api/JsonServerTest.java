// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.Eventually;
import warren.control.http.UnixHttp;

@Timeout(180)
final class JsonServerTest {
    @TempDir Path directory;

    private final CountDownLatch entered = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private Path socket;
    @AutoClose private JsonServer server;

    @BeforeEach
    void start() throws IOException {
        socket = Files.createDirectory(directory.resolve("run")).resolve("agent.sock");
        server =
                JsonServer.start(
                        socket,
                        HttpApi.BODY_LIMIT,
                        routing ->
                                routing.any(
                                        (request, response) -> {
                                            if (request.path().path().equals("/slow")) {
                                                entered.countDown();
                                                released.await();
                                            }
                                            JsonServer.send(response, 200, "{}".getBytes(UTF_8));
                                        }));
    }

    @Test
    void recreatesADeletedSocketAndItsDirectory() throws IOException {
        assertEquals("{}", get("/"));
        Files.delete(socket);
        Files.delete(socket.getParent());
        Eventually.holds(
                "the socket is back",
                () -> Files.exists(socket) && mode(socket).equals("rw-------"));
        assertEquals("{}", get("/"));
        assertEquals("rwx------", mode(socket.getParent()));
    }

    @Test
    void finishesARunningRequestFirst() throws Exception {
        FutureTask<String> slow = new FutureTask<>(() -> get("/slow"));
        Thread.ofVirtual().start(slow);
        entered.await();
        Files.delete(socket);
        server.restoreSocket();
        released.countDown();
        assertEquals("{}", slow.get());
    }

    @Test
    void largeRequestsShareTheLimitAndNeverWaitForEachOther() throws Exception {
        FutureTask<Integer> slow = new FutureTask<>(() -> post("/slow", 700_000));
        Thread.ofVirtual().start(slow);
        entered.await();
        assertEquals(200, post("/", 100_000));
        assertEquals(503, post("/", 400_000));
        assertEquals(200, post("/", 100));
        released.countDown();
        assertEquals(200, slow.get());
        Eventually.holds("the limit is free again", () -> post("/", HttpApi.BODY_LIMIT) == 200);
    }

    private int post(String path, int bytes) throws IOException {
        try (UnixHttp http = new UnixHttp(socket, Duration.ofSeconds(60))) {
            return http.send("POST", path, new byte[bytes]).status();
        }
    }

    @Test
    void aClosedServerStaysClosed() throws IOException {
        server.close();
        Files.deleteIfExists(socket);
        server.restoreSocket();
        assertFalse(Files.exists(socket));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private String get(String path) throws IOException {
        try (UnixHttp http = new UnixHttp(socket, Duration.ofMinutes(1))) {
            return new String(http.send("GET", path, new byte[0]).body().readAllBytes(), UTF_8);
        }
    }
}
