// SPDX-License-Identifier: Apache-2.0
package warren.control.http;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/// One HTTP/1.1 (RFC 9112) exchange over a Unix socket. The JDK's client does not support Unix
/// sockets, and a client library would take longer to start than a whole command.
///
/// Used by one thread, but any thread may close it.
public final class UnixHttp implements Closeable {
    private static final int MAX_LINE = 8192;
    private static final int MAX_HEADERS = 100;
    private static final Duration FOREVER = Duration.ofDays(36_500);

    /// @param body valid until the exchange is closed; throws if the response is truncated
    /// @param headers by their lower-case names
    public record Response(int status, InputStream body, Map<String, String> headers) {}

    private final TimedSocket socket;
    private final InputStream in;

    /// Connects.
    ///
    /// @param timeout for the whole exchange, after which I/O throws [SocketTimeoutException]
    public UnixHttp(Path path, Duration timeout) throws IOException {
        socket = new TimedSocket(path, timeout);
        in = new BufferedInputStream(socket);
    }

    /// Sends the request and reads the response headers.
    public Response send(String method, String target, byte[] json) throws IOException {
        if (!target.matches("/[!-~]*")) {
            throw new ProtocolException("invalid HTTP request target");
        }
        byte[] head =
                (method
                                + " "
                                + target
                                + " HTTP/1.1\r\nHost: warren\r\nConnection: close\r\n"
                                + "Content-Type: application/json\r\nContent-Length: "
                                + json.length
                                + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII);
        socket.write(ByteBuffer.allocate(head.length + json.length).put(head).put(json).flip());
        String line = line();
        if (!line.matches("HTTP/1[.]1 [0-9]{3}( .*)?")) {
            throw malformed();
        }
        int status = Integer.parseInt(line.substring(9, 12));
        return readHeaders(status);
    }

    /// Removes the deadline, for a long-lived body such as an event stream.
    public void clearTimeout() {
        socket.setTimeout(FOREVER);
    }

    private Response readHeaders(int status) throws IOException {
        Map<String, String> headers = new HashMap<>();
        long length = status == 204 || status == 304 ? 0 : -1;
        boolean chunked = false;
        int count = 0;
        for (String line = line(); !line.isEmpty(); line = line()) {
            int colon = line.indexOf(':');
            if (colon < 0 || ++count > MAX_HEADERS) {
                throw malformed();
            }
            String value = line.substring(colon + 1).strip();
            String name = line.substring(0, colon).toLowerCase(Locale.ROOT);
            headers.put(name, value);
            switch (name) {
                case "content-length" -> length = size(value, 10);
                case "transfer-encoding" -> chunked = value.equalsIgnoreCase("chunked");
                default -> {}
            }
        }
        if (!chunked && length < 0) {
            throw malformed();
        }
        return new Response(status, new Body(chunked ? 0 : length, chunked), headers);
    }

    private static long size(String text, int radix) throws IOException {
        try {
            return Integer.toUnsignedLong(Integer.parseUnsignedInt(text, radix));
        } catch (NumberFormatException _) {
            throw malformed();
        }
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw truncated();
            }
            if (line.length() == MAX_LINE) {
                throw malformed();
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private static IOException malformed() {
        return new ProtocolException("malformed HTTP response");
    }

    private static IOException truncated() {
        return new EOFException("connection closed before the response was complete");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private final class Body extends InputStream {
        private long remaining;
        private boolean moreChunks;

        Body(long length, boolean chunked) {
            remaining = length;
            moreChunks = chunked;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (remaining == 0 && moreChunks) {
                String line = line(); // empty if it ends the previous chunk
                remaining = size((line.isEmpty() ? line() : line).split(";", 2)[0], 16);
                moreChunks = remaining > 0;
            }
            if (remaining == 0) {
                return -1;
            }
            int count = in.read(bytes, offset, (int) Math.min(length, remaining));
            if (count < 0) {
                throw truncated();
            }
            remaining -= count;
            return count;
        }
    }
}
