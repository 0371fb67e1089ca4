// SPDX-License-Identifier: Apache-2.0
package warren.linux.conntrack;

import java.nio.ByteBuffer;
import warren.net.IpAddress;

/// A conntrack entry. Immutable.
///
/// @param request the packets of the side that has opened the connection, before NAT
/// @param reply the packets of the other side, before NAT
/// @param assured whether it has seen traffic in both directions; for TCP, the whole handshake
/// @param labelled whether it has any conntrack label
/// @param secondsOpen how long the entry lasts without traffic, if it is a UDP flow or a TCP
///     connection that can still carry data; otherwise 0
/// @param replied whether the other side has sent a packet, except during a TCP handshake
/// @param bytes of both directions; 0 unless accounting was on when the entry was created
/// @param key the attributes that identify it to the kernel
public record Connection(
        Flow request,
        Flow reply,
        boolean dnat,
        boolean snat,
        boolean assured,
        boolean labelled,
        int secondsOpen,
        boolean replied,
        long bytes,
        Key key) {
    /// @param tuple the value of `CTA_TUPLE_ORIG`; not empty
    public record Key(int family, ByteBuffer tuple, int zone) {}

    public int protocol() {
        return reply.protocol();
    }

    /// The destination of replies, which differs from the original source after SNAT.
    public IpAddress initiator() {
        return reply.destination();
    }

    /// The source of replies, which differs from the original destination after DNAT.
    public IpAddress responder() {
        return reply.source();
    }

    /// The original destination.
    public IpAddress destination() {
        return request.destination();
    }

    public int sourcePort() {
        return request.sourcePort();
    }

    public int destinationPort() {
        return request.destinationPort();
    }
}
