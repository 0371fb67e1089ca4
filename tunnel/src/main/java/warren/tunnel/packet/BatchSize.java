// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.packet;

import warren.wireguard.Aead;
import warren.wireguard.MessageLayout;

/// Sizes of the packet loops' buffers. All are upper bounds: memory is allocated once per loop and
/// touched only as far as packets reach.
public final class BatchSize {
    /// The largest IP packet a TUN device delivers (its length field has 16 bits).
    public static final int PACKET_BYTES = 65535;

    /// The largest UDP payload over IPv6 or IPv4, without jumbograms.
    public static final int DATAGRAM_BYTES = 65535;

    /// The maximum number of datagrams per receive call without GRO, and of staged packets sent
    /// together.
    public static final int PACKETS = 64;

    /// The maximum number of messages per receive call with GRO: enough for a window of a fast
    /// stream, and small enough for a CPU cache.
    public static final int JOINED_MESSAGES = 16;

    /// The maximum number of datagrams decrypted and delivered together.
    public static final int RECEIVE_PACKETS = 256;

    /// The maximum number of packets coalesced into one; 48 ordinary packets fill 64 KiB.
    public static final int JOINED_MAX = 128;

    /// The maximum number of packets sealed and sent together: just over a typical super-packet.
    public static final int SEND_PACKETS = 128;

    /// Once this much was read, it is sent before more is read.
    static final int SEND_AT_BYTES = 65536;

    public static final int ALIGNMENT = 64;

    /// Bytes before a packet: the transport header, rounded up so that packets stay aligned.
    public static final int HEAD_ROOM = ALIGNMENT;

    /// Bytes after a packet: padding to a multiple of 16, and the tag.
    public static final int TAIL_ROOM = 16 + Aead.TAG_LENGTH;

    /// The distance from one packet to the next.
    static final int STRIDE =
            (HEAD_ROOM + PACKET_BYTES + TAIL_ROOM + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;

    /// Room for staged packets, tightly packed: one of the largest, or many usual ones.
    public static final int STAGED_BYTES = 4 * STRIDE;

    /// Room for packets to be sent, tightly packed: up to [#SEND_AT_BYTES], and then one of the
    /// largest, split.
    static final int SEND_BYTES = SEND_AT_BYTES + 2 * STRIDE;

    static {
        if (HEAD_ROOM < MessageLayout.TRANSPORT_HEADER) {
            throw new IllegalStateException("no room for the transport header");
        }
    }

    private BatchSize() {}
}
