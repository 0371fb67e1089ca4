// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.metrics;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.net.Endpoint;
import warren.net.IpAddress;

final class MetricsListenerTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final String HEADERS = "GET /metrics HTTP/1.1\r\nHost: test\r\n";

    private final List<Socket> clients = new ArrayList<>();

    /// The last kind of client sends a whole request, but never reads the endless response.
    @ParameterizedTest
    @ValueSource(strings = {"", "GET /met", HEADERS, HEADERS + "\r\n"})
    void stalledClientsDoNotBlockAScrape(String sent) throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, LOOPBACK)) {
            port = free.getLocalPort();
        }
        try (var listener =
                new MetricsListener(
                        Endpoint.of(IpAddress.of(LOOPBACK), port),
                        () -> MetricsListenerTest::writeForever)) {
            listener.open();
            for (int i = 0; i < 80; i++) {
                connect(InetAddress.ofLiteral("127.0.0.2"), port, sent);
            }
            byte[] status =
                    connect(LOOPBACK, port, HEADERS + "\r\n").getInputStream().readNBytes(12);
            assertEquals("HTTP/1.1 200", new String(status, US_ASCII));
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    private static void writeForever(OutputStream out) throws IOException {
        while (true) {
            out.write(new byte[1 << 16]);
        }
    }

    private Socket connect(InetAddress from, int port, String request) throws IOException {
        Socket client = new Socket(LOOPBACK, port, from, 0);
        clients.add(client);
        client.setSoTimeout(30_000);
        client.getOutputStream().write(request.getBytes(US_ASCII));
        return client;
    }
}
