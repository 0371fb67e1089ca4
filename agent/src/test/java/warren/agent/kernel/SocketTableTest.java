// SPDX-License-Identifier: Apache-2.0
package warren.agent.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.sockdiag.SocketDiag;
import warren.net.IpAddress;

@Tag("root")
class SocketTableTest {
    private static final IpAddress ANY = IpAddress.parse("::");

    /// Java cannot set `IPV6_V6ONLY`.
    private static final String SERVER =
            """
            import socket, sys
            tcp = sys.argv[1] == "tcp"
            s = socket.socket(socket.AF_INET6, socket.SOCK_STREAM if tcp else socket.SOCK_DGRAM)
            s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
            s.bind(("::", 5432))
            if tcp:
                s.listen()
            print("ready", flush=True)
            sys.stdin.read()
            """;

    @AutoClose private NetworkNamespace namespace;

    @BeforeEach
    void createNamespace() throws IOException {
        namespace = NetworkNamespace.createUnnamed();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void findsTheSocketsThatRefuseIpv4(boolean tcp) throws IOException {

        Process server =
                new ProcessBuilder(
                                "nsenter",
                                "--net=" + namespace.path(),
                                "python3",
                                "-c",
                                SERVER,
                                tcp ? "tcp" : "udp")
                        .start();
        try (NetworkChannel dual =
                namespace.run(() -> tcp ? ServerSocketChannel.open() : DatagramChannel.open())) {
            dual.bind(new InetSocketAddress(5433));
            assertEquals("ready", server.inputReader().readLine());

            assertEquals(
                    Set.of(
                            new SocketTable.Listener(ANY, 5432, true),
                            new SocketTable.Listener(ANY, 5433, false)),
                    Set.copyOf(namespace.run(() -> SocketTable.listeners(tcp))));
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void assumesBothFamiliesWithoutTheDiagModules() throws IOException {
        NetworkNamespace.Work<List<SocketDiag.Entry>, IOException> missing =
                () -> {
                    throw new IOException("list sockets: ENOENT");
                };
        try (DatagramChannel socket = namespace.run(() -> DatagramChannel.open())) {
            socket.bind(new InetSocketAddress(53));

            assertEquals(
                    List.of(new SocketTable.Listener(ANY, 53, false)),
                    namespace.run(() -> SocketTable.listeners(false, missing)));
        }
    }
}
