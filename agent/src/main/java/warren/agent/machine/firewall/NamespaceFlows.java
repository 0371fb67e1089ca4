// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.SocketTable;
import warren.linux.conntrack.Connection;
import warren.linux.conntrack.ConnectionTable;
import warren.linux.conntrack.Flow;
import warren.linux.sockdiag.TcpConnections;

/// Finds the conntrack entries of a container's connections.
///
/// To list one namespace, the kernel locks each bucket of the whole host's table, for one caller at
/// a time. With 262,144 buckets that takes 13 ms. So the entries are looked up by the container's
/// sockets, unless it may have flows that no socket identifies.
final class NamespaceFlows {
    private static final int TCP = 6;
    private static final Path STATISTICS = Path.of("/proc/thread-self/net");

    private NamespaceFlows() {}

    /// May omit UDP flows on the loopback interface. Call it on a thread inside the namespace.
    static List<Connection> open() throws IOException {
        try (ConnectionTable table = ConnectionTable.open()) {
            List<TcpConnections.Connection> sockets = sockets();
            if (sockets == null) {
                return table.find(it -> it.secondsOpen() > 0);
            }
            List<Connection> found = new ArrayList<>();
            // A loopback socket counts too, because a sidecar may redirect clients to it.
            for (TcpConnections.Connection socket : sockets) {
                Connection entry =
                        table.get(
                                new Flow(
                                        TCP,
                                        socket.local(),
                                        socket.localPort(),
                                        socket.remote(),
                                        socket.remotePort()));
                if (entry != null && entry.secondsOpen() > 0) {
                    found.add(entry);
                }
            }
            return found;
        }
    }

    /// Null if the namespace may have flows that no TCP socket identifies.
    private static @Nullable List<TcpConnections.Connection> sockets() throws IOException {
        if (hasForwarded() || SocketTable.udp().stream().anyMatch(it -> !isInternal(it))) {
            return null;
        }
        try {
            return TcpConnections.listWithHalfClosed();
        } catch (IOException _) { // the kernel's module tcp_diag is optional
            return null;
        }
    }

    private static boolean isInternal(SocketTable.Connection socket) {
        return socket.local().toInetAddress().isLoopbackAddress();
    }

    /// Whether the namespace has routed a packet, as that of an exposed machine or a VPN does.
    private static boolean hasForwarded() throws IOException {
        // A line with the names of the counters, and one with their values.
        List<String> ipv4 = Files.readAllLines(STATISTICS.resolve("snmp"));
        int column = List.of(ipv4.get(0).split(" ")).indexOf("ForwDatagrams");
        Path ipv6 = STATISTICS.resolve("snmp6");
        return !List.of(ipv4.get(1).split(" ")).get(column).equals("0")
                || (Files.exists(ipv6)
                        && Files.readAllLines(ipv6).stream()
                                .anyMatch(
                                        it ->
                                                it.startsWith("Ip6OutForwDatagrams")
                                                        && !it.endsWith("\t0")));
    }
}
