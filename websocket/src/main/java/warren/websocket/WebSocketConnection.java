// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.java_websocket.WebSocket;
import org.java_websocket.WebSocketAdapter;
import org.java_websocket.WebSocketImpl;
import org.java_websocket.drafts.Draft;
import org.java_websocket.drafts.Draft_6455;
import org.java_websocket.exceptions.InvalidHandshakeException;
import org.java_websocket.framing.CloseFrame;
import org.java_websocket.framing.Framedata;
import org.java_websocket.handshake.HandshakeImpl1Client;
import org.java_websocket.handshake.Handshakedata;
import org.jspecify.annotations.Nullable;
import warren.net.WebSocketUrl;
import warren.websocket.DialException.Kind;

/// Binary messages over blocking streams, which the caller closes. Java-WebSocket handles the
/// handshake, control frames and fragments; see [Frame]. One thread receives; any may send.
final class WebSocketConnection {
    /// With its frame header, a message fits one TLS record.
    static final int MAX_MESSAGE = (16 << 10) - 8;

    /// The most bytes and frames that may arrive between two messages. The library would buffer
    /// fragments without limit, even empty ones.
    private static final int MAX_INCOMPLETE = 4 * MAX_MESSAGE;

    private static final int MAX_FRAMES = 64;

    static {
        // The library logs through SLF4J, which would warn that it has no provider.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
    }

    private final InputStream in;
    private final OutputStream out;
    private final WebSocketImpl protocol;
    private final boolean server;

    /// Also the lock for writing.
    private final Frame outgoing = new Frame();

    // Owned by the receiving thread.
    private final Queue<ByteBuffer> received = new ArrayDeque<>();
    private final Frame incoming = new Frame();
    private boolean replyQueued;
    private String forwardedFor = "";

    private WebSocketConnection(InputStream in, OutputStream out, boolean server) {
        this.in = in;
        this.out = out;
        this.server = server;
        Draft draft = new Draft_6455(List.of(), MAX_MESSAGE);
        this.protocol =
                server
                        ? new WebSocketImpl(new Events(), List.of(draft))
                        : new WebSocketImpl(new Events(), draft);
    }

    /// Runs the client's side of the opening handshake.
    static WebSocketConnection connect(InputStream in, OutputStream out, WebSocketUrl url)
            throws IOException {
        WebSocketConnection connection = new WebSocketConnection(in, out, false);
        HandshakeImpl1Client request = new HandshakeImpl1Client();
        request.setResourceDescriptor(url.path());
        request.put("Host", url.authority());
        request.put("User-Agent", "Warren");
        try {
            connection.protocol.startHandshake(request);
        } catch (InvalidHandshakeException e) {
            throw new IllegalStateException(e);
        }
        connection.flush();
        byte[] response = HttpHead.read(in);
        int status = HttpHead.status(response);
        if (status != 101) {
            throw new DialException(
                    Kind.ofStatus(status),
                    "HTTP status " + status + " instead of a WebSocket upgrade");
        }
        connection.open(response);
        return connection;
    }

    /// Runs the server's side of the opening handshake. For other requests, see [#plainResponse].
    static WebSocketConnection accept(InputStream in, OutputStream out) throws IOException {
        byte[] head = HttpHead.read(in);
        byte[] response = plainResponse(head);
        if (response != null) {
            out.write(response);
            throw new ProtocolException("not a WebSocket request");
        }
        WebSocketConnection connection = new WebSocketConnection(in, out, true);
        connection.open(head);
        return connection;
    }

    /// Passes the whole HTTP head to the library in one call. If the head arrived in parts, the
    /// library would parse it from the start for each part.
    private void open(byte[] head) throws IOException {
        decode(ByteBuffer.wrap(head));
        if (!protocol.isOpen()) {
            throw new ProtocolException("invalid WebSocket handshake");
        }
    }

    /// The request's `X-Forwarded-For` header; empty if there is none.
    String forwardedFor() {
        return forwardedFor;
    }

    /// @param message the caller may reuse it afterwards
    void send(ByteBuffer message) throws IOException {
        if (!protocol.isOpen()) {
            throw new EOFException("connection closed");
        }
        synchronized (outgoing) {
            outgoing.write(out, message, !server);
        }
    }

    /// Waits for the next message, which is valid until the next call; null at the end of the
    /// connection.
    @Nullable ByteBuffer receive() throws IOException {
        boolean fragmented = false;
        int bytes = 0;
        for (int frames = 1;
                received.isEmpty() && protocol.isOpen() && incoming.read(in, MAX_MESSAGE);
                frames++) {
            if (incoming.isWholeBinary() && !fragmented) {
                return incoming.payload();
            }
            fragmented |= incoming.isFragment();
            bytes += incoming.raw().remaining();
            if (frames > MAX_FRAMES || bytes > MAX_INCOMPLETE) {
                throw new ProtocolException("message too long");
            }
            decode(incoming.raw());
        }
        return received.poll();
    }

    /// Passes received bytes to the library, and writes its replies (such as pongs) immediately. A
    /// peer that does not read the replies then blocks this thread instead of growing a queue.
    private void decode(ByteBuffer bytes) throws IOException {
        try {
            protocol.decode(bytes);
        } catch (RuntimeException e) { // for example, if a close frame's reason is not UTF-8
            throw (IOException) new ProtocolException("invalid WebSocket data").initCause(e);
        }
        if (replyQueued) {
            replyQueued = false;
            flush();
        }
    }

    private void flush() throws IOException {
        synchronized (outgoing) {
            for (ByteBuffer frame; (frame = protocol.outQueue.poll()) != null; ) {
                out.write(frame.array(), frame.arrayOffset() + frame.position(), frame.remaining());
            }
        }
    }

    private final class Events extends WebSocketAdapter {
        @Override
        public void onWebsocketOpen(WebSocket unused, Handshakedata handshake) {
            forwardedFor = handshake.getFieldValue("X-Forwarded-For");
            replyQueued = true;
        }

        @Override
        public void onWebsocketMessage(WebSocket unused, ByteBuffer message) {
            received.add(message);
        }

        @Override
        public void onWebsocketMessage(WebSocket socket, String text) {
            socket.close(CloseFrame.REFUSE);
        }

        @Override
        public void onWebsocketPing(WebSocket socket, Framedata ping) {
            if (socket.isOpen()) {
                super.onWebsocketPing(socket, ping);
                replyQueued = true;
            }
        }

        @Override
        public void onWebsocketClosing(WebSocket unused, int code, String reason, boolean remote) {
            replyQueued = true;
        }

        @Override
        public void onWebsocketClose(WebSocket unused, int code, String reason, boolean remote) {}

        @Override
        public void onWebsocketCloseInitiated(WebSocket unused, int code, String reason) {}

        @Override
        public void onWebsocketError(WebSocket unused, Exception error) {}

        @Override
        public void onWriteDemand(WebSocket unused) {}

        @Override
        public InetSocketAddress getLocalSocketAddress(WebSocket unused) {
            throw new UnsupportedOperationException();
        }

        @Override
        public InetSocketAddress getRemoteSocketAddress(WebSocket unused) {
            throw new UnsupportedOperationException();
        }
    }

    /// The response to a plain HTTP request, such as a load balancer's health check. Null if the
    /// request asks for a WebSocket upgrade.
    private static byte @Nullable [] plainResponse(byte[] head) {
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
