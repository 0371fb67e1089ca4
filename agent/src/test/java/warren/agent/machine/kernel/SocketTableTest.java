// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.LinkSettings;
import warren.linux.route.NewLink;
import warren.linux.route.Rtnetlink;
import warren.linux.sockdiag.SocketDiag;
import warren.linux.testing.Namespaces;
import warren.net.IpAddress;

@Tag("root")
class SocketTableTest {
    private static final IpAddress ANY = IpAddress.parse("::");

    /// Listens on port 5432 with a socket option that Java cannot set.
    private static final String SERVER =
            """
            import sys
            from socket import *
            s = socket(%s, %s)
            s.setsockopt(%s)
            s.bind(("", 5432))
            if s.type == SOCK_STREAM:
                s.listen()
            print("ready", flush=True)
            sys.stdin.read()
            """;

    @AutoClose private NetworkNamespace namespace;

    @BeforeEach
    void createNamespace() throws IOException {
        namespace = Namespaces.createUnnamed();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void findsTheSocketsThatRefuseIpv4(boolean tcp) throws IOException {
        Process server = startServer("AF_INET6", tcp, "IPPROTO_IPV6, IPV6_V6ONLY, 1");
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

    @ParameterizedTest
    @CsvSource({
        "AF_INET, true, lo, 127.0.0.1",
        "AF_INET, false, lo, 127.0.0.1",
        "AF_INET6, true, lo, 127.0.0.1 ::1",
        "AF_INET, true, bare, 0.0.0.0"
    })
    void aSocketThatIsBoundToAnInterfaceHasItsAddresses(
            String family, boolean tcp, String link, String addresses) throws IOException {
        try (Rtnetlink kernel = Rtnetlink.open(namespace)) {
            kernel.linkSet(kernel.link("lo").index(), LinkSettings.NONE.withUp(true));
            kernel.linkAdd(new NewLink.Vxlan("bare", LinkSettings.NONE, 1, 4789, null, 0));
        }
        Process server = startServer(family, tcp, "SOL_SOCKET, SO_BINDTODEVICE, b'" + link + "'");
        try {
            assertEquals("ready", server.inputReader().readLine());

            assertEquals(
                    Stream.of(addresses.split(" "))
                            .map(
                                    it ->
                                            new SocketTable.Listener(
                                                    IpAddress.parse(it), 5432, false, false, true))
                            .toList(),
                    namespace.run(() -> SocketTable.listeners(tcp)));
        } finally {
            server.destroyForcibly();
        }
    }

    private Process startServer(String family, boolean tcp, String option) throws IOException {
        String program = SERVER.formatted(family, tcp ? "SOCK_STREAM" : "SOCK_DGRAM", option);
        return new ProcessBuilder("nsenter", "--net=" + namespace.path(), "python3", "-c", program)
                .start();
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
