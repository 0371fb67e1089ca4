// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.linux.sockdiag.SocketDiag;
import warren.net.IpAddress;

@Timeout(30)
class AcceptQueueTest {
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");

    @BeforeAll
    static void requireTheDiagModule() {
        try {
            var _ = SocketDiag.listeners(true);
        } catch (IOException e) {
            abort("the kernel lacks tcp_diag: " + e.getMessage());
        }
    }

    /// By default, Java binds an IPv6 socket to the IPv4-mapped address.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aQueueIsFullExactlyWhileConnectionsTimeOut(boolean ipv4) throws Exception {
        try (var server = open(ipv4);
                var sibling = open(ipv4);
                var first = new Socket();
                var second = new Socket();
                var third = new Socket()) {
            server.bind(new InetSocketAddress(LOOPBACK.toInetAddress(), 0), /* backlog= */ 1);
            var address = (InetSocketAddress) server.getLocalAddress();
            int port = address.getPort();
            first.connect(address);
            assertEquals(Set.of(false), queuesFull(port));

            second.connect(address);
            while (!queuesFull(port).contains(true)) {
                Thread.sleep(Duration.ofMillis(10)); // the last ACK may still be in flight
            }
            assertThrows(SocketTimeoutException.class, () -> third.connect(address, 100));

            sibling.bind(address);
            assertEquals(Set.of(true, false), queuesFull(port));

            server.accept().close();
            assertEquals(Set.of(false), queuesFull(port));
        }
    }

    private static ServerSocketChannel open(boolean ipv4) throws IOException {
        var server =
                ipv4
                        ? ServerSocketChannel.open(StandardProtocolFamily.INET)
                        : ServerSocketChannel.open();
        return server.setOption(StandardSocketOptions.SO_REUSEPORT, true);
    }

    private static Set<Boolean> queuesFull(int port) throws IOException {
        return SocketTable.listeners(true).stream()
                .filter(it -> it.port() == port && it.address().equals(LOOPBACK))
                .map(SocketTable.Listener::queueFull)
                .collect(Collectors.toSet());
    }
}
