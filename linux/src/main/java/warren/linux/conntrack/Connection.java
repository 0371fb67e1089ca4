// SPDX-License-Identifier: Apache-2.0
package warren.linux.conntrack;

import java.nio.ByteBuffer;
import warren.net.IpAddress;

/// A conntrack entry. Immutable.
///
/// @param responder the source of replies, which differs from the original destination after DNAT
/// @param initiator the destination of replies, which differs from the original source after SNAT
/// @param destination the original destination
/// @param sourcePort the original source port; 0 for a protocol without ports
/// @param assured whether it has seen traffic in both directions; for TCP, the whole handshake
/// @param key the attributes that identify it to the kernel
public record Connection(
        int protocol,
        IpAddress initiator,
        IpAddress responder,
        IpAddress destination,
        int sourcePort,
        int destinationPort,
        boolean dnat,
        boolean snat,
        boolean assured,
        Key key) {
    /// @param tuple the value of `CTA_TUPLE_ORIG`; not empty
    public record Key(int family, ByteBuffer tuple, int zone) {}
}
