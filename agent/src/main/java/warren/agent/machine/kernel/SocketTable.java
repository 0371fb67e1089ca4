// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Rtnetlink;
import warren.linux.sockdiag.SocketDiag;
import warren.net.IpAddress;

/// Reads the TCP and UDP sockets of the calling thread's network namespace. The kernel documents
/// the format in `Documentation/networking/proc_net_tcp.rst`.
public final class SocketTable {
    static final String ESTABLISHED = "01";

    private static final String LISTEN = "0A";

    /// The state of a UDP socket that is bound, but not connected to one peer.
    private static final String UNCONNECTED = "07";

    private static final IpAddress ANY_IPV6 = IpAddress.parse("::");

    private SocketTable() {}

    public record Connection(IpAddress local, int localPort, IpAddress remote) {}

    /// @param address the address to which the socket is bound, such as `0.0.0.0`
    /// @param ipv6Only whether the socket is bound to `::`, and is known to refuse IPv4
    /// @param queueFull whether the socket's accept queue is known to be full
    /// @param oneInterface whether the socket is known to be bound to an interface
    public record Listener(
            IpAddress address,
            int port,
            boolean ipv6Only,
            boolean queueFull,
            boolean oneInterface) {
        public Listener(IpAddress address, int port, boolean ipv6Only) {
            this(address, port, ipv6Only, false, false);
        }
    }

    /// The established TCP connections.
    public static List<Connection> established() throws IOException {
        return read("tcp", ESTABLISHED::equals);
    }

    /// All UDP sockets, connected or not.
    public static List<Connection> udp() throws IOException {
        return read("udp", _ -> true);
    }

    public static List<Listener> listeners(boolean tcp) throws IOException {
        return listeners(tcp, () -> SocketDiag.listeners(tcp));
    }

    /// @param diag also knows the socket options and the backlog, which `/proc` does not show
    static List<Listener> listeners(
            boolean tcp, NetworkNamespace.Work<List<SocketDiag.Entry>, IOException> diag)
            throws IOException {
        try {
            List<Listener> found = new ArrayList<>();
            for (SocketDiag.Entry socket : diag.run()) {
                addresses(socket).forEach(it -> found.add(listener(socket, it)));
            }
            return found.stream().distinct().toList();
        } catch (IOException _) {
            // The kernel's diag modules are optional, and most sockets on :: accept IPv4.
            List<Connection> sockets =
                    tcp ? read("tcp", LISTEN::equals) : read("udp", UNCONNECTED::equals);
            return sockets.stream()
                    .map(it -> new Listener(it.local, it.localPort, false))
                    .distinct()
                    .toList();
        }
    }

    /// A socket on `0.0.0.0` or `::` that is bound to one interface, such as `lo`, counts as bound
    /// to the addresses of that interface. If it has none, as a VRF may, the wildcard stays.
    private static List<IpAddress> addresses(SocketDiag.Entry socket) throws IOException {
        IpAddress bound = unmapped(socket.address());
        if (socket.link() == 0 || !bound.toInetAddress().isAnyLocalAddress()) {
            return List.of(bound);
        }
        try (Rtnetlink kernel = Rtnetlink.open()) {
            List<IpAddress> assigned =
                    kernel.addresses().stream()
                            .filter(it -> it.link() == socket.link())
                            .map(AssignedAddress::address)
                            .filter(it -> it.isV4() ? !socket.ipv6Only() : !bound.isV4())
                            .toList();
            return assigned.isEmpty() ? List.of(bound) : assigned;
        }
    }

    private static Listener listener(SocketDiag.Entry socket, IpAddress address) {
        return new Listener(
                address,
                socket.port(),
                socket.ipv6Only() && address.equals(ANY_IPV6),
                socket.queueFull(),
                socket.link() != 0);
    }

    private static List<Connection> read(String protocol, Predicate<String> state)
            throws IOException {
        List<Connection> all = new ArrayList<>();
        for (String name : List.of(protocol, protocol + "6")) {
            Path file = Path.of("/proc/thread-self/net", name);
            if (Files.exists(file)) {
                try (Stream<String> lines = Files.lines(file)) {
                    all.addAll(parse(lines.skip(1), state));
                }
            }
        }
        return all;
    }

    static List<Connection> parse(Stream<String> lines, Predicate<String> state) {
        return lines.map(line -> line.strip().split("[ :]+", 7))
                .filter(fields -> fields.length > 5 && state.test(fields[5]))
                .map(
                        fields ->
                                new Connection(
                                        address(fields[1]),
                                        HexFormat.fromHexDigits(fields[2]),
                                        address(fields[3])))
                .toList();
    }

    /// Each 32-bit word is printed in host byte order. An IPv4-mapped address becomes IPv4.
    private static IpAddress address(String hex) {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int i = 0; i < hex.length(); i += 8) {
            bytes.putInt(HexFormat.fromHexDigits(hex, i, i + 8));
        }
        return unmapped(IpAddress.of(bytes.array()));
    }

    private static IpAddress unmapped(IpAddress address) {
        return address.high() == 0 && address.low() >>> 32 == 0xffff
                ? IpAddress.v4((int) address.low())
                : address;
    }
}
