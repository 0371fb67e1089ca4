// SPDX-License-Identifier: Apache-2.0
package warren.linux.sockdiag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.LinkSettings;
import warren.linux.route.Rtnetlink;
import warren.linux.testing.Namespaces;
import warren.net.IpAddress;

@Tag("root")
final class TcpConnectionsTest {
    private static final IpAddress SERVER = IpAddress.parse("127.0.0.2");

    /// The server's socket is an IPv6 socket, as in most servers that listen on all addresses.
    @Test
    void resetsOnlyTheAcceptedConnectionsOfAnAddress() throws IOException {
        try (NetworkNamespace namespace = Namespaces.createUnnamed();
                Rtnetlink links = Rtnetlink.open(namespace)) {
            links.linkSet(links.link("lo").index(), LinkSettings.NONE.withUp(true));
            namespace.run(TcpConnectionsTest::resetOneOfTwo);
        }
    }

    private static boolean resetOneOfTwo() throws IOException {
        try (var server = new ServerSocket(80);
                var client = new Socket(SERVER.toInetAddress(), 80);
                var other = new Socket("127.0.0.3", 80, SERVER.toInetAddress(), 0);
                Socket _ = server.accept();
                Socket kept = server.accept()) {
            assertTrue(
                    TcpConnections.list()
                            .contains(
                                    new TcpConnections.Connection(
                                            SERVER,
                                            other.getLocalPort(),
                                            IpAddress.parse("127.0.0.3"),
                                            80)));

            assertEquals(1, TcpConnections.resetAccepted(Set.of(SERVER)));

            client.setSoTimeout(10_000);
            assertThrows(SocketException.class, () -> client.getInputStream().read());
            kept.getOutputStream().write(7);
            assertEquals(7, other.getInputStream().read());
            return true;
        }
    }
}
