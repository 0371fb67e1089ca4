// SPDX-License-Identifier: Apache-2.0
package warren.linux.wireguard;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;
import warren.linux.libc.SocketCalls;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.Malformed;
import warren.linux.netlink.PayloadReader;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// An endpoint as the kernel's `struct sockaddr_in` or `struct sockaddr_in6`.
///
/// ```
///  |  family (host order)          |  port (network order)         |
///  |  IPv4: address, 8 zero bytes                                  |
///  |  IPv6: flow label (u32), address, scope (u32, host order)     |
/// ```
final class SocketAddress {
    private static final int LENGTH_V4 = 2 + 2 + 4 + 8;
    private static final int LENGTH_V6 = 2 + 2 + 4 + 16 + 4;

    private SocketAddress() {}

    /// Encodes only the remote address: the kernel selects the source address.
    static byte[] encode(Endpoint endpoint) {
        boolean v4 = endpoint.address().isV4();
        ByteBuffer out = ByteBuffer.allocate(v4 ? LENGTH_V4 : LENGTH_V6);
        out.order(ByteOrder.nativeOrder());
        out.putShort((short) (v4 ? SocketCalls.AF_INET : SocketCalls.AF_INET6));
        out.order(ByteOrder.BIG_ENDIAN).putShort((short) endpoint.port());
        if (v4) {
            out.put(endpoint.address().toBytes());
        } else {
            out.putInt(0).put(endpoint.address().toBytes());
            out.order(ByteOrder.nativeOrder()).putInt(endpoint.scopeId());
        }
        return out.array();
    }

    /// Null if the attribute holds no address or is malformed; the reader reports the latter.
    static @Nullable Endpoint decode(AttributeReader attribute) {
        PayloadReader in = attribute.structure();
        int family = in.field16();
        int port = in.field8() << 8 | in.field8();
        boolean v4 = family == SocketCalls.AF_INET;
        if (!v4 && family != SocketCalls.AF_INET6) {
            return null;
        }
        if (attribute.valueLength() != (v4 ? LENGTH_V4 : LENGTH_V6)) {
            attribute.fail(Malformed.VALUE_LENGTH);
            return null;
        }
        in.skip(v4 ? 0 : 4);
        IpAddress address = in.fieldAddress(v4 ? 4 : 16);
        int scope = v4 ? 0 : in.field32();
        return address == null || port == 0 ? null : new Endpoint(address, port, scope, null, 0);
    }
}
