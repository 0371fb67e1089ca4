// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.api.JsonServer;
import warren.agent.base.api.RequestBodies;

@Timeout(120)
class ActivatedSocketTest {
    @Test
    void requestBetweenTwoAgentsWaitsForTheSecond(@TempDir Path directory) throws IOException {
        Path driver = directory.resolve("driver");
        try (ServerSocketChannel listener = listen(directory)) {
            new ActivatedSocket(listener, driver).close();
            try (SocketChannel docker = request(listener);
                    JsonServer _ =
                            JsonServer.start(
                                    driver,
                                    DockerPlugin.BODY_LIMIT,
                                    routing ->
                                            routing.any(
                                                    (in, out) ->
                                                            JsonServer.send(
                                                                    out,
                                                                    200,
                                                                    RequestBodies.of(in))));
                    ActivatedSocket _ = new ActivatedSocket(listener, driver)) {
                String response = response(docker);
                assertTrue(
                        response.startsWith("HTTP/1.1 200") && response.endsWith("{}"), response);
            }
        }
    }

    @Test
    void disabledDriverIsAnHttpError(@TempDir Path directory) throws IOException {
        try (ServerSocketChannel listener = listen(directory);
                ActivatedSocket _ = new ActivatedSocket(listener, directory.resolve("driver"));
                SocketChannel docker = request(listener)) {
            String response = response(docker);
            assertTrue(response.startsWith("HTTP/1.1 503"), response);
        }
    }

    private static ServerSocketChannel listen(Path directory) throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(directory.resolve("plugin")));
    }

    private static SocketChannel request(ServerSocketChannel listener) throws IOException {
        SocketChannel docker = SocketChannel.open(listener.getLocalAddress());
        docker.write(
                US_ASCII.encode("POST /Plugin.Activate HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}"));
        return docker;
    }

    private static String response(SocketChannel docker) throws IOException {
        return new String(Channels.newInputStream(docker).readAllBytes(), US_ASCII);
    }
}
