// SPDX-License-Identifier: Apache-2.0
package warren.linux.sockdiag;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.linux.libc.SocketCalls;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;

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

    /// A socket that is bound to `::`.
    private record Wildcard(int port, boolean ipv6Only) {}

    /// The ports at which sockets listen on `::`, all of them with `IPV6_V6ONLY`.
    ///
    /// @throws IOException if the kernel lacks the module `tcp_diag` or `udp_diag`
    public static Set<Integer> ipv6OnlyPorts(boolean tcp) throws IOException {
        try (NetlinkSocket socket = NetlinkSocket.open(NETLINK_SOCK_DIAG)) {
            List<Wildcard> found = socket.dump(request(tcp), SocketDiag::decode);
            Set<Integer> ports = new HashSet<>();
            found.forEach(it -> ports.add(it.port));
            found.stream().filter(it -> !it.ipv6Only).forEach(it -> ports.remove(it.port));
            return ports;
        }
    }

    /// Writes `struct inet_diag_req_v2`. An unconnected UDP socket has the state `TCP_CLOSE`.
    private static NetlinkRequest request(boolean tcp) {
        PayloadWriter query =
                new PayloadWriter()
                        .field8(SocketCalls.AF_INET6)
                        .field8(tcp ? IPPROTO_TCP : IPPROTO_UDP)
                        .field16(0) // idiag_ext and padding
                        .field32(1 << (tcp ? TCP_LISTEN : TCP_CLOSE));
        for (int word = 0; word < 12; word++) {
            query.field32(0); // an empty struct inet_diag_sockid matches every socket
        }
        return new NetlinkRequest("list sockets", SOCK_DIAG_BY_FAMILY, 0, query);
    }

    /// Reads `struct inet_diag_msg`. Returns null for a socket that is bound to one address.
    private static @Nullable Wildcard decode(PayloadReader in) {
        in.skip(4); // family, state, timer and retransmissions
        int port = (in.field8() << 8) | in.field8();
        in.skip(2); // remote port
        boolean wildcard = Arrays.equals(in.fieldBytes(16), new byte[16]);
        in.skip(16 + 4 + 8); // remote address, interface and cookie
        in.skip(5 * 4); // expiry, both queues, user and inode
        AttributeReader attributes = in.attributes();
        boolean ipv6Only = attributes.seek(INET_DIAG_SKV6ONLY) && attributes.u8() != 0;
        return wildcard ? new Wildcard(port, ipv6Only) : null;
    }
}
