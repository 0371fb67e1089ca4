// SPDX-License-Identifier: Apache-2.0
package warren.linux.sockdiag;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.linux.libc.SocketCalls;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
import warren.net.IpAddress;

/// Asks the kernel about the sockets of the calling thread's network namespace.
public final class SocketDiag {
    // Numbers of `linux/netlink.h`, `linux/sock_diag.h`, `linux/inet_diag.h` and `netinet/`.
    private static final int NETLINK_SOCK_DIAG = 4;
    private static final int SOCK_DIAG_BY_FAMILY = 20;
    private static final int INET_DIAG_SKV6ONLY = 11;
    private static final int IPPROTO_TCP = 6;
    private static final int IPPROTO_UDP = 17;
    private static final int TCP_CLOSE = 7;
    private static final int TCP_LISTEN = 10;

    private SocketDiag() {}

    /// A listening TCP socket, or an unconnected UDP socket.
    ///
    /// @param link the index of the interface that `SO_BINDTODEVICE` has selected; 0 for any
    /// @param ipv6Only whether the socket has the option `IPV6_V6ONLY`
    /// @param queueFull whether TCP drops new connections until the server calls `accept`
    public record Entry(
            IpAddress address, int port, int link, boolean ipv6Only, boolean queueFull) {}

    /// Lists the sockets of both address families.
    ///
    /// @throws IOException if the kernel lacks the module `tcp_diag` or `udp_diag`
    public static List<Entry> listeners(boolean tcp) throws IOException {
        try (NetlinkSocket socket = open()) {
            // An unconnected UDP socket has the state `TCP_CLOSE`.
            return dump(socket, tcp, 1 << (tcp ? TCP_LISTEN : TCP_CLOSE), SocketDiag::decode);
        }
    }

    static NetlinkSocket open() throws IOException {
        return NetlinkSocket.open(NETLINK_SOCK_DIAG);
    }

    /// @param states one bit for each state
    static <T> List<T> dump(
            NetlinkSocket socket,
            boolean tcp,
            int states,
            Function<PayloadReader, @Nullable T> decoder)
            throws IOException {
        List<T> found = new ArrayList<>();
        for (int family : List.of(SocketCalls.AF_INET, SocketCalls.AF_INET6)) {
            PayloadWriter query = query(family, tcp, states);
            for (int word = 0; word < 12; word++) {
                query.field32(0); // an empty struct inet_diag_sockid matches every socket
            }
            found.addAll(
                    socket.dump(
                            new NetlinkRequest("list sockets", SOCK_DIAG_BY_FAMILY, 0, query),
                            decoder));
        }
        return found;
    }

    /// Writes `struct inet_diag_req_v2` up to its `struct inet_diag_sockid`.
    static PayloadWriter query(int family, boolean tcp, int states) {
        return new PayloadWriter()
                .field8(family)
                .field8(tcp ? IPPROTO_TCP : IPPROTO_UDP)
                .field16(0) // idiag_ext and padding
                .field32(states);
    }

    /// Reads `struct inet_diag_msg`.
    private static Entry decode(PayloadReader in) {
        int addressLength = in.field8() == SocketCalls.AF_INET ? 4 : 16;
        boolean listening = in.field8() == TCP_LISTEN;
        in.skip(2); // timer and retransmissions
        int port = (in.field8() << 8) | in.field8();
        in.skip(2); // remote port
        IpAddress address = IpAddress.of(Arrays.copyOf(in.fieldBytes(16), addressLength));
        in.skip(16); // remote address
        int link = in.field32();
        in.skip(8 + 4); // cookie and expiry
        int queued = in.field32();
        int backlog = in.field32();
        in.skip(2 * 4); // user and inode
        AttributeReader attributes = in.attributes();
        boolean ipv6Only = attributes.seek(INET_DIAG_SKV6ONLY) && attributes.u8() != 0;
        // The queue holds one more than the backlog: see sk_acceptq_is_full in include/net/sock.h.
        return new Entry(address, port, link, ipv6Only, listening && queued > backlog);
    }
}
