// SPDX-License-Identifier: Apache-2.0
package warren.linux.sockdiag;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import warren.linux.errno.Errno;
import warren.linux.libc.SocketCalls;
import warren.linux.netlink.NetlinkException;
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadWriter;
import warren.net.IpAddress;

/// The TCP connections of the calling thread's network namespace.
public final class TcpConnections {
    // Numbers of `linux/sock_diag.h` and `netinet/tcp.h`.
    private static final int SOCK_DESTROY = 21;
    private static final int TCP_ESTABLISHED = 1;
    private static final int TCP_FIN_WAIT1 = 4;
    private static final int TCP_FIN_WAIT2 = 5;

    private static final int TCP_CLOSE_WAIT = 8;

    /// The states of a connection that the local program has not finished. Before Linux 6.0, the
    /// kernel refuses to reset a closed socket in `FIN_WAIT2`.
    private static final int OPEN = 1 << TCP_ESTABLISHED | 1 << TCP_FIN_WAIT1 | 1 << TCP_CLOSE_WAIT;

    private static final int ID_BYTES = 48;

    private TcpConnections() {}

    /// One end of an open connection. An IPv6 socket's IPv4 connection has IPv4 addresses.
    public record Connection(IpAddress local, int localPort, IpAddress remote, int remotePort) {}

    /// @param id the `struct inet_diag_sockid`
    private record Found(int family, ByteBuffer id) {
        Connection connection() {
            return new Connection(address(4), id.getChar(0), address(20), id.getChar(2));
        }

        private IpAddress address(int offset) {
            byte[] bytes = new byte[family == SocketCalls.AF_INET ? 4 : 16];
            id.get(offset, bytes);
            IpAddress address = IpAddress.of(bytes);
            boolean isMapped =
                    !address.isV4() && address.high() == 0 && address.low() >>> 32 == 0xffff;
            return isMapped ? IpAddress.v4((int) address.low()) : address;
        }
    }

    public static List<Connection> list() throws IOException {
        return list(OPEN);
    }

    /// Also the connections on which only the other end can still send.
    public static List<Connection> listWithHalfClosed() throws IOException {
        return list(OPEN | 1 << TCP_FIN_WAIT2);
    }

    private static List<Connection> list(int states) throws IOException {
        try (NetlinkSocket socket = SocketDiag.open()) {
            return find(socket, states).stream().map(Found::connection).toList();
        }
    }

    /// Resets the connections that clients have opened to these addresses, and returns their
    /// number. Both ends get an error.
    ///
    /// @throws IOException with `EOPNOTSUPP` if the kernel lacks `CONFIG_INET_DIAG_DESTROY`
    public static int resetAccepted(Set<IpAddress> addresses) throws IOException {
        Set<Integer> ports =
                SocketDiag.listeners(true).stream()
                        .map(SocketDiag.Entry::port)
                        .collect(Collectors.toSet());
        int count = 0;
        try (NetlinkSocket socket = SocketDiag.open()) {
            for (Found each : find(socket, OPEN)) {
                Connection connection = each.connection();
                if (addresses.contains(connection.local)
                        && ports.contains(connection.localPort)
                        && destroy(socket, each)) {
                    count++;
                }
            }
        }
        return count;
    }

    /// Returns false if the connection has just ended.
    private static boolean destroy(NetlinkSocket socket, Found found) throws IOException {
        try {
            PayloadWriter query = SocketDiag.query(found.family, true, OPEN);
            for (int i = 0; i < ID_BYTES; i++) {
                query.field8(Byte.toUnsignedInt(found.id.get(i)));
            }
            socket.execute(new NetlinkRequest("reset connection", SOCK_DESTROY, 0, query));
            return true;
        } catch (NetlinkException e) {
            if (e.errno() != Errno.ENOENT) {
                throw e;
            }
            return false;
        }
    }

    private static List<Found> find(NetlinkSocket socket, int states) throws IOException {
        return SocketDiag.dump(
                socket,
                true,
                states,
                in -> {
                    int family = in.field8();
                    in.skip(3); // state, timer and retransmissions
                    return new Found(family, ByteBuffer.wrap(in.fieldBytes(ID_BYTES)));
                });
    }
}
