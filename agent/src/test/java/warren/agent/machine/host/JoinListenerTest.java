// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinResponder;
import warren.net.IpAddress;

class JoinListenerTest {
    private static final class Overloaded implements JoinHandler {
        @Override
        public JoinResponder responder() {
            throw new UncheckedIOException(new IOException("gossip did not respond in time"));
        }

        @Override
        public void install(JoinAction.Install wanted, IpAddress source) {
            throw new AssertionError("no node is admitted");
        }
    }

    @Test
    void aFailedJoinIsLoggedWithItsReasonAlone() throws Exception {
        CompletableFuture<String> line = new CompletableFuture<>();
        Logger log = Logger.getLogger(JoinListener.class.getName());
        log.setLevel(Level.INFO);
        log.setFilter(it -> !line.complete(new SimpleFormatter().formatMessage(it)));
        ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
        try (var _ = JoinListener.start(server, new Overloaded());
                var _ = new Socket(server.getInetAddress(), server.getLocalPort())) {
            assertEquals(
                    "join failed source=127.0.0.1 reason=gossip did not respond in time",
                    line.get(1, TimeUnit.MINUTES));
        } finally {
            log.setFilter(null);
            log.setLevel(null);
        }
    }

    @Test
    void aPortIsUnattendedUntilTheListenerAcceptsConnections() throws Exception {
        try (var server = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"));
                var early = TcpJoinConnection.open(server.getInetAddress(), server.getLocalPort());
                var late = TcpJoinConnection.open(server.getInetAddress(), server.getLocalPort())) {
            assertTrue(early.isUnattended(Duration.ofMillis(50)));

            try (var _ = JoinListener.start(server, new Overloaded())) {
                assertFalse(late.isUnattended(Duration.ofMinutes(1)));
            }
        }
    }
}
