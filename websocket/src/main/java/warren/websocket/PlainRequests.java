// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers HTTP requests that ask for no WebSocket upgrade, such as a load balancer's health check.
final class PlainRequests {
    private PlainRequests() {}

    /// The response, which has no body; null if the request asks for a WebSocket upgrade.
    static byte @Nullable [] response(byte[] head) {
        if (HttpHead.values(head, "Upgrade").contains("websocket")) {
            return null;
        }
        String request = new String(head, ISO_8859_1);
        String status;
        if (!HttpHead.values(head, "Sec-WebSocket-Key").isEmpty()) {
            // A reverse proxy has removed the client's Upgrade header.
            status = "426 Upgrade Required\r\nUpgrade: websocket";
        } else if (Stream.of("GET ", "HEAD ", "OPTIONS ").anyMatch(request::startsWith)) {
            status = "200 OK\r\nCache-Control: no-store";
        } else {
            status = "404 Not Found";
        }
        return ("HTTP/1.1 " + status + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
                .getBytes(ISO_8859_1);
    }
}
