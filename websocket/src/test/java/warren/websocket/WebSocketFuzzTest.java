// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import warren.net.WebSocketUrl;

/// Fuzzes the parsers for input from clients, proxies and users.
final class WebSocketFuzzTest {
    @FuzzTest
    void stream(byte[] bytes) {
        String text = new String(bytes, ISO_8859_1);
        try {
            WebSocketConnection connection = LimitsTest.receiving(text);
            Hello _ = Hello.parse(connection.receive());
            for (ByteBuffer message; (message = connection.receive()) != null; ) {
                assertTrue(message.remaining() <= WebSocketConnection.MAX_MESSAGE);
            }
        } catch (IOException e) {
            assertNotNull(e.getMessage());
        }
        try {
            var head = new ByteArrayInputStream((text + "\r\n\r\n").getBytes(ISO_8859_1));
            var connection = WebSocketConnection.accept(head, OutputStream.nullOutputStream());
            assertNotNull(Sources.of(InetAddress.getLoopbackAddress(), connection.forwardedFor()));
        } catch (IOException e) {
            assertNotNull(e.getMessage());
        }
        datagrams(Arrays.copyOf(bytes, Math.min(bytes.length, WebSocketConnection.MAX_MESSAGE)));
    }

    /// Splitting the runs gives the message back.
    private static void datagrams(byte[] bytes) {
        byte[] memory = new byte[bytes.length];
        ByteBuffer again = ByteBuffer.allocate(bytes.length);
        RunReader.Sink split =
                (channel, offset, length, size) -> {
                    for (int at = 0; at < length; at += size) {
                        int part = Math.min(size, length - at);
                        assertTrue(length == size || memory[offset + at] == Datagrams.TRANSPORT);
                        Datagrams.write(
                                again,
                                channel,
                                Arrays.copyOfRange(memory, offset + at, offset + at + part),
                                part);
                    }
                };
        try {
            RunReader reader = new RunReader(MemorySegment.ofArray(memory), split);
            if (reader.read(ByteBuffer.wrap(bytes), 4)) {
                reader.finish();
                assertArrayEquals(bytes, again.array());
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @FuzzTest
    void text(byte[] bytes) {
        String text = new String(bytes, ISO_8859_1);
        try {
            WebSocketUrl url = WebSocketUrl.parse("wss://" + text);
            assertEquals(url, WebSocketUrl.parse(url.toString()));
            assertTrue(url.toString().matches("[!-~]{1,225}"));
        } catch (IllegalArgumentException e) {
            assertNotNull(e.getMessage());
        }
        try {
            HttpProxy proxy =
                    new ProxySettings(text, text).select(WebSocketUrl.parse("wss://192.0.2.1"));
            if (proxy != null) {
                assertFalse(proxy.toString().contains("@"));
            }
        } catch (IOException e) {
            assertTrue(e.getMessage().startsWith("invalid HTTPS_PROXY"));
        }
        assertThrows(IOException.class, () -> ServerCertificate.parse(text));
        try {
            assertTrue(HttpHead.status(bytes) < 1000);
        } catch (IOException e) {
            assertEquals("the response is not HTTP", e.getMessage());
        }
    }
}
