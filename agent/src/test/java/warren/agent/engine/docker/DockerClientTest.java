// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import warren.control.RefusedException;
import warren.control.http.UnixHttp;

@Timeout(180)
class DockerClientTest {
    @TempDir Path directory;

    private static DockerClient client(@Nullable Path setting, @Nullable String dockerHost) {
        return new DockerClient(setting, dockerHost, InstantSource.system());
    }

    private static ServerSocketChannel listen(Path socket) throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(socket));
    }

    @Test
    void theSettingOverridesDockerHostWhichMustBeLocal() throws IOException {
        assertEquals(Path.of("/run/docker.sock"), client(null, null).socket());
        assertEquals(Path.of("/x.sock"), client(null, "unix:///x.sock").socket());
        for (String host :
                List.of("tcp://docker.invalid:2375", "ssh://docker.invalid", "fd://", "unix://x")) {
            assertEquals(directory, client(directory, host).socket());
            RefusedException e = assertThrows(RefusedException.class, client(null, host)::socket);
            assertTrue(e.problem().line().contains("set docker-socket"));
        }
    }

    @Test
    void aDaemonThatShutsDownIsUnreachable() throws Exception {
        Path socket = directory.resolve("s");
        DockerClient client = client(socket, null);
        try (ServerSocketChannel server = listen(socket)) {
            var request = new FutureTask<>(client::networks);
            Thread.startVirtualThread(request);
            try (SocketChannel peer = server.accept()) {
                assertEquals("GET /_ping HTTP/1.1", requestLine(peer));
            }
            assertInstanceOf(
                    DockerUnreachableException.class,
                    assertThrows(ExecutionException.class, request::get).getCause());
        }
        assertThrows(DockerUnreachableException.class, client::networks);
    }

    @Test
    void aSilentServerTimesOut() throws IOException {
        Path socket = directory.resolve("s");
        try (ServerSocketChannel _ = listen(socket);
                UnixHttp http = new UnixHttp(socket, Duration.ofMillis(20))) {
            assertThrows(SocketTimeoutException.class, () -> http.send("GET", "/", new byte[0]));
        }
    }

    @Test
    void eachEventIsDeliveredWithoutWaitingForTheNext() throws Exception {
        Path socket = directory.resolve("s");
        try (ServerSocketChannel server = listen(socket)) {
            FutureTask<DockerApi.Events> opening = new FutureTask<>(client(socket, null)::events);
            Thread.startVirtualThread(opening);
            assertEquals("GET /_ping HTTP/1.1", respond(server, "Api-Version: 1.52"));
            try (SocketChannel peer = server.accept()) {
                assertTrue(requestLine(peer).startsWith("GET /v1.52/events?"));
                peer.write(
                        StandardCharsets.UTF_8.encode(
                                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"));
                try (DockerApi.Events events = opening.get()) {
                    chunk(peer, "{'Type':'network','Action':'con");
                    chunk(peer, "nect','Actor':{'ID':'n','Attributes':{'container':'c'}}}\n");
                    assertEquals(new DockerEvent("connect", "c", "n", ""), events.next());
                    chunk(peer, "{'Type':'container','Action':'start','Actor':{'ID':'c',");
                    chunk(peer, "'Attributes':{'container':'label','ID':'label'}}}\n");
                    assertEquals(new DockerEvent("start", "c", "", ""), events.next());
                    chunk(peer, "");
                    assertThrows(EOFException.class, events::next);
                }
            }
        }
    }

    @Test
    void requestsCarryTheVersionOfTheDaemonThatRunsNow() throws Exception {
        Path socket = directory.resolve("s");
        DockerClient client = client(socket, null);
        Map<String, String> prefixes =
                Map.of(
                        "API-Version: 1.41",
                        "/v1.41",
                        "Api-Version: 1.52",
                        "/v1.52",
                        "Api-Version: 1/../x",
                        "",
                        "Server: proxy",
                        "");
        try (ServerSocketChannel server = listen(socket)) {
            for (var each : prefixes.entrySet()) {
                var request = new FutureTask<>(() -> client.get("/networks"));
                Thread.startVirtualThread(request);
                assertEquals("GET /_ping HTTP/1.1", respond(server, each.getKey()));
                assertEquals(
                        "GET " + each.getValue() + "/networks HTTP/1.1",
                        respond(server, each.getKey()));
                assertTrue(request.get().isSuccess());
            }
        }
    }

    /// Answers one request, and returns its first line.
    private static String respond(ServerSocketChannel server, String header) throws IOException {
        try (SocketChannel peer = server.accept()) {
            String line = requestLine(peer);
            peer.write(
                    StandardCharsets.UTF_8.encode(
                            "HTTP/1.1 200 OK\r\n" + header + "\r\nContent-Length: 0\r\n\r\n"));
            return line;
        }
    }

    private static String requestLine(SocketChannel peer) throws IOException {
        return new BufferedReader(Channels.newReader(peer, StandardCharsets.UTF_8)).readLine();
    }

    private static void chunk(SocketChannel peer, String text) throws IOException {
        peer.write(
                StandardCharsets.UTF_8.encode(
                        "%x\r\n%s\r\n".formatted(text.length(), text.replace('\'', '"'))));
    }
}
