// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import warren.net.IpAddress;
import warren.net.port.Loopback;

/// Connects a client's [JoinStream] to this node's join port, and to nothing else.
final class JoinForwarder {
    private static final InetAddress LOCALHOST = IpAddress.parse("127.0.0.1").toInetAddress();
    private static final int CONNECT_MILLIS = 2000;

    private JoinForwarder() {}

    /// Returns when either side has closed its connection.
    ///
    /// @param hash the hash of the client's source, from [Sources#hash]. It selects the loopback
    ///     address to connect from, because the agent limits joins per source address
    static void run(WebSocketConnection client, Watchdog watchdog, long hash, int joinPort)
            throws IOException {
        watchdog.expireAfter(JoinStream.TIMEOUT);
        InetAddress from = IpAddress.v4(Loopback.Role.CLIENT.address(hash >>> 32)).toInetAddress();
        try (Socket agent = new Socket(Proxy.NO_PROXY)) {
            try {
                agent.bind(new InetSocketAddress(from, 0));
                agent.connect(new InetSocketAddress(LOCALHOST, joinPort), CONNECT_MILLIS);
            } catch (IOException e) {
                client.send(ByteBuffer.wrap(new byte[] {Hello.AGENT_STOPPED}));
                throw e;
            }
            client.send(ByteBuffer.wrap(new byte[] {Hello.ACCEPTED}));
            Thread.startVirtualThread(() -> toAgent(client, agent));
            InputStream in = agent.getInputStream();
            byte[] chunk = new byte[WebSocketConnection.MAX_MESSAGE];
            for (int length; (length = in.read(chunk)) >= 0; ) {
                client.send(ByteBuffer.wrap(chunk, 0, length));
            }
        }
    }

    private static void toAgent(WebSocketConnection client, Socket agent) {
        try (agent) {
            for (ByteBuffer message; (message = client.receive()) != null; ) {
                agent.getOutputStream()
                        .write(
                                message.array(),
                                message.arrayOffset() + message.position(),
                                message.remaining());
            }
        } catch (IOException _) {
            // The other direction fails too, and is logged.
        }
    }
}
