// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.net.ProtocolException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.net.IpAddress;
import warren.net.IpPrefix;

final class LimitsTest {
    static final String REQUEST =
            "GET / HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nConnection: upgrade\r\n"
                    + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n\r\n";

    /// A server's connection that receives these bytes after the handshake.
    static WebSocketConnection receiving(String frames) throws IOException {
        return WebSocketConnection.accept(
                new ByteArrayInputStream((REQUEST + frames).getBytes(ISO_8859_1)),
                OutputStream.nullOutputStream());
    }

    @Test
    void endlessFragmentsOrHeadersEndTheConnection() throws IOException {
        String first = "\2\0";
        String last = "\200\1x";
        assertEquals(1, receiving(first + "\0\0".repeat(50) + last).receive().remaining());
        assertThrows(IOException.class, receiving(first + "\0\0".repeat(100) + last)::receive);
        WebSocketConnection large =
                receiving(first + ("\0\176\40\0" + "x".repeat(8192)).repeat(20));
        assertEquals(
                "message too long", assertThrows(IOException.class, large::receive).getMessage());
        var head = new ByteArrayInputStream(new byte[HttpHead.MAX_LENGTH + 1]);
        assertEquals(
                "HTTP headers too long",
                assertThrows(IOException.class, () -> HttpHead.read(head)).getMessage());
    }

    @Test
    void aCloseFrameWithInvalidTextIsAProtocolError() throws IOException {
        assertThrows(ProtocolException.class, receiving("\210\3\3\350\377")::receive);
    }

    @Test
    void onlyAReplyOtherThanACookieKeepsAClient() throws IOException {
        try (DatagramStream stream = new DatagramStream(receiving(""), new BatchingSocket())) {
            long now = System.nanoTime();
            long late = now + Clients.AUTHENTICATION_NANOS + 1;
            stream.send(
                    0, MemorySegment.ofArray(new byte[] {Datagrams.COOKIE_REPLY}), 0, 1, 1, now);
            assertTrue(Clients.isExpired(stream, late));
            stream.send(0, MemorySegment.ofArray(new byte[] {2}), 0, 1, 1, now);
            assertFalse(Clients.isExpired(stream, late));
            assertTrue(Clients.isExpired(stream, now + DatagramStream.IDLE_NANOS + 1));
        }
    }

    @Test
    void aSourceGetsABurstAndThenARate() {
        Sources sources = new Sources();
        IpPrefix source = IpPrefix.parse("192.0.2.1/32");
        assertEquals(
                Sources.BURST,
                IntStream.range(0, 200).filter(_ -> sources.admit(source, 0)).count());
        assertEquals(
                10,
                IntStream.range(0, 200).filter(_ -> sources.admit(source, 1_000_000_000)).count());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    192.0.2.1 | 198.51.100.1 | 192.0.2.1/32
                    127.0.0.1 | 203.0.113.9, 198.51.100.1 | 198.51.100.1/32
                    172.17.0.2 | 2001:db8::1 | 2001:db8::/64
                    127.0.0.1 | ::ffff:198.51.100.1 | 198.51.100.1/32
                    127.0.0.1 | unknown | 127.0.0.1/32
                    """)
    void onlyALocalProxyNamesTheSource(String peer, String header, String source) {
        assertEquals(
                IpPrefix.parse(source), Sources.of(IpAddress.parse(peer).toInetAddress(), header));
    }
}
