// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.Closeable;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import warren.net.WebSocketUrl;

/// A connection to the join port of an entry point's agent. Not thread-safe.
public final class JoinStream implements Closeable {
    /// A little longer than the agent allows for a join exchange.
    static final Duration TIMEOUT = Duration.ofSeconds(12);

    /// The entry point works, but its agent does not run.
    public static final class AgentStoppedException extends IOException {
        private static final long serialVersionUID = 1;

        AgentStoppedException() {
            super("the entry point's agent is not running");
        }
    }

    private final WebSocketConnection connection;
    private final Watchdog watchdog;

    private JoinStream(Dialer.Dialed dialed) {
        this.connection = dialed.connection();
        this.watchdog = dialed.watchdog();
    }

    /// @throws IOException saying which step failed
    public static JoinStream open(WebSocketUrl url, ProxySettings proxies) throws IOException {
        JoinStream stream = new JoinStream(new Dialer(proxies).dial(url));
        try {
            stream.watchdog.expireAfter(TIMEOUT);
            stream.connection.send(new Hello.Join().encode());
            byte[] reply = stream.read();
            int status = reply == null || reply.length == 0 ? -1 : reply[0];
            return switch (status) {
                case Hello.ACCEPTED -> stream;
                case Hello.AGENT_STOPPED -> throw new AgentStoppedException();
                default -> throw new ProtocolException("no reply from a Warren entry point");
            };
        } catch (IOException e) {
            stream.close();
            throw e;
        }
    }

    public void write(byte[] bytes) throws IOException {
        for (int at = 0; at < bytes.length; at += WebSocketConnection.MAX_MESSAGE) {
            int length = Math.min(bytes.length - at, WebSocketConnection.MAX_MESSAGE);
            connection.send(ByteBuffer.wrap(bytes, at, length));
        }
    }

    /// Waits for the next bytes; null at the end of the stream.
    public byte @Nullable [] read() throws IOException {
        try {
            ByteBuffer message = connection.receive();
            if (message == null) {
                return null;
            }
            byte[] bytes = new byte[message.remaining()];
            message.get(bytes);
            return bytes;
        } catch (IOException e) {
            throw watchdog.hasTimedOut() ? new SocketTimeoutException("no answer in time") : e;
        }
    }

    @Override
    public void close() {
        watchdog.close();
    }
}
