// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;
import warren.systemtest.Dist;

/// What `warren access set` does to the open connections of a running container. The fast path has
/// hidden them from conntrack, which would take the next sender for the client.
@Tag("root")
final class RuleChangeTest {
    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;

    private record Pair(Socket client, Socket server) implements AutoCloseable {
        /// Whether the server's byte and then the client's byte arrive.
        boolean works(Duration timeout) throws IOException {
            return sends(server, client, timeout) && sends(client, server, timeout);
        }

        private static boolean sends(Socket from, Socket to, Duration timeout) throws IOException {
            from.getOutputStream().write(1);
            to.setSoTimeout((int) timeout.toMillis());
            try {
                return to.getInputStream().read() == 1;
            } catch (SocketTimeoutException _) {
                return false;
            }
        }

        @Override
        public void close() throws IOException {
            try (client) {
                server.close();
            }
        }
    }

    @BeforeAll
    static void start() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        a.init();
        b.join(a);
        List.of("proxy", "guest", "db").forEach(it -> a.container(it, null));
        b.container("app", null);
    }

    private static NetworkNamespace namespace(String container) throws IOException {
        return NetworkNamespace.open(
                (container.equals("app") ? b : a).machine().file("/run/netns/" + container));
    }

    private static Pair connect(String from, String to, String family) throws IOException {
        String address =
                (to.equals("app") ? b : a)
                        .machine()
                        .sh(
                                "ip -n %s -%s -brief address show eth0 scope global"
                                        .formatted(to, family))
                        .split("[ /]+", -1)[2];
        a.awaitPing("guest", address);
        try (NetworkNamespace client = namespace(from);
                NetworkNamespace server = namespace(to);
                ServerSocket listener = server.run(() -> new ServerSocket(0))) {
            return new Pair(
                    client.run(
                            () ->
                                    new Socket(
                                            InetAddress.ofLiteral(address),
                                            listener.getLocalPort())),
                    listener.accept());
        }
    }

    @ParameterizedTest
    @CsvSource({"4, proxy", "6, proxy", "4, proxy:1", "6, proxy:1"})
    void onlyTheConnectionsOfRefusedClientsStop(String family, String rule) throws IOException {
        a.warren("access", "remove", "app", "--if-needed").orFail();
        b.await("app is on the fast path", it -> it.fastPath().containers() == 1);
        try (Pair admitted = connect("proxy", "app", family);
                Pair refused = connect("guest", "app", family);
                Pair own = connect("app", "db", family);
                Pair pooled = connect("app", "db", family);
                Pair halfClosed = connect("app", "db", family)) {
            halfClosed.client.shutdownOutput();
            assertEquals(-1, halfClosed.server.getInputStream().read());
            a.warren("access", "set", "app", rule + ",proxy:" + admitted.server.getLocalPort())
                    .orFail();

            assertTrue(own.works(Await.TIMEOUT), b::log);
            assertTrue(
                    Pair.sends(pooled.client, pooled.server, Await.TIMEOUT)
                            && pooled.works(Await.TIMEOUT),
                    b::log);
            assertTrue(Pair.sends(halfClosed.server, halfClosed.client, Await.TIMEOUT), b::log);
            assertTrue(admitted.works(Await.TIMEOUT), b::log);
            assertFalse(refused.works(Duration.ofSeconds(1)));
        }
    }

    /// No socket says who has started a UDP flow, so the agent has to list the container's flows.
    @Test
    void aRefusedUdpClientCannotPassAsAReply() throws IOException {
        a.warren("access", "remove", "app", "--if-needed").orFail();
        try (NetworkNamespace app = namespace("app");
                DatagramSocket server = app.run(DatagramSocket::new)) {
            assertUdpFlowStops("app", server, 1);
        }
    }

    /// The namespace of an exposed machine has no socket for its flows at all.
    @Test
    void theSameHoldsForAnExposedMachine() throws IOException {
        a.warren("access", "remove", "app", "--if-needed").orFail();
        try (NetworkNamespace host = NetworkNamespace.open(b.machine().network());
                DatagramSocket server = host.run(DatagramSocket::new)) {
            b.warren("expose", "add", "own", "localhost", "--ports", server.getLocalPort() + "/udp")
                    .orFail();
            assertUdpFlowStops("own", server, 2);
        } finally {
            b.warren("expose", "remove", "own").orFail();
        }
    }

    /// @param containers how many node b has
    private static void assertUdpFlowStops(String name, DatagramSocket server, int containers)
            throws IOException {
        b.await("all are on the fast path", it -> it.fastPath().containers() == containers);
        String address = b.machine().sh("dig +short @169.254.1.1 " + name).strip();
        a.awaitPing("guest", address);
        try (NetworkNamespace guest = namespace("guest");
                DatagramSocket client = guest.run(DatagramSocket::new)) {
            var request =
                    new DatagramPacket(
                            new byte[1], 1, InetAddress.ofLiteral(address), server.getLocalPort());
            var reply = new DatagramPacket(new byte[1], 1);
            server.setSoTimeout((int) Await.TIMEOUT.toMillis());
            client.setSoTimeout((int) Await.TIMEOUT.toMillis());
            client.send(request);
            server.receive(reply);

            a.warren("access", "set", name, "proxy").orFail();
            server.send(reply);
            client.receive(new DatagramPacket(new byte[1], 1));
            client.send(request);

            server.setSoTimeout(1000);
            assertThrows(SocketTimeoutException.class, () -> server.receive(reply));
        }
    }
}
