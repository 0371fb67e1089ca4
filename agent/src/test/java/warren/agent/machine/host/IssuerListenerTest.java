// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class IssuerListenerTest {
    private static final byte[] GREETING = {1, 2, 3};

    @AutoClose private ServerSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 512, InetAddress.ofLiteral("127.0.0.1"));
    }

    private Socket connect(byte... bytes) throws IOException {
        Socket socket = new Socket(server.getInetAddress(), server.getLocalPort());
        socket.getOutputStream().write(bytes);
        return socket;
    }

    @Test
    void skipsSilentAndForeignConnectionsAndClosesThem() throws IOException {
        try (Socket silent = connect();
                Socket foreign = connect(new byte[] {1, 2, 4});
                Socket issuer = connect(GREETING);
                JoinConnection accepted =
                        new IssuerListener(server, GREETING)
                                .await(Duration.ofSeconds(50), () -> false)) {
            accepted.write(new byte[] {7});
            assertEquals(7, issuer.getInputStream().read());
            assertEquals(-1, silent.getInputStream().read());
            assertTrue(isClosedByPeer(foreign));
            assertTrue(server.isClosed());
        }
    }

    /// Closing a socket with unread data resets the connection.
    private static boolean isClosedByPeer(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException _) {
            return true;
        }
    }

    @Test
    void aFloodOfSilentConnectionsDisplacesItsOldest() throws Exception {
        List<Socket> flood = new ArrayList<>();
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            var accepted =
                    thread.submit(
                            () ->
                                    new IssuerListener(server, GREETING)
                                            .await(Duration.ofSeconds(50), () -> false));
            for (int i = 0; i < 300; i++) {
                flood.add(connect());
            }
            assertTrue(isClosedByPeer(flood.getFirst()));
            flood.add(connect(GREETING));
            accepted.get().close();
        } finally {
            for (Socket socket : flood) {
                socket.close();
            }
        }
    }

    @Test
    void freesThePortAfterTheTimeout() throws IOException {
        assertNull(new IssuerListener(server, GREETING).await(Duration.ofMillis(20), () -> false));
        assertTrue(server.isClosed());
    }
}
