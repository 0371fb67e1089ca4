// SPDX-License-Identifier: Apache-2.0
package warren.cli.web;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class WebServerTest {
    @Test
    @Timeout(120)
    void unfinishedRequestsAreLimitedAndBlockNoOther() throws IOException {
        List<SocketChannel> stalled = new ArrayList<>();
        try (var server = new WebServer(null, null, 0);
                Selector closed = Selector.open()) {
            for (int i = 0; i <= WebServer.MAX_REQUESTS; i++) {
                stalled.add(SocketChannel.open(new InetSocketAddress("127.0.0.1", server.port())));
                stalled.getLast().write(US_ASCII.encode("GET / HTTP/1.1\r\nHost:"));
                stalled.getLast().configureBlocking(false).register(closed, SelectionKey.OP_READ);
            }
            assertEquals(1, closed.select(30_000));
            try (var page = URI.create(server.url()).toURL().openStream()) {
                assertTrue(new String(page.readAllBytes(), US_ASCII).contains("<html"));
            }
        } finally {
            for (SocketChannel client : stalled) {
                client.close();
            }
        }
    }
}
