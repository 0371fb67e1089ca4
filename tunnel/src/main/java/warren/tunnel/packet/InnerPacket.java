// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.packet;

import static warren.tunnel.packet.InnerHeader.ACK;
import static warren.tunnel.packet.InnerHeader.ECE;
import static warren.tunnel.packet.InnerHeader.PSH;

import java.lang.foreign.MemorySegment;

/// One received packet as parsed for [Coalescer]. Each access to native memory is checked, so it
/// reads the headers once, eight bytes at a time, and compares them as numbers. Reused for every
/// packet; confined to its loop.
final class InnerPacket {
    /// In the first eight bytes of IPv4: all but the total length and the identification.
    private static final long V4_CONSTANT = 0xffff_0000_0000_ffffL;

    /// In the first eight bytes of IPv6: all but the payload length.
    private static final long V6_CONSTANT = 0xffff_ffff_0000_ffffL;

    private static final long WITHOUT_PSH = ~((long) PSH << 16);

    private MemorySegment memory = MemorySegment.NULL;
    long at;
    int length;
    int version;
    boolean tcp;

    int transport;

    /// Bytes of all headers; 0 if some are missing.
    private int headers;

    /// Whether addresses, protocol and ports are at the usual offsets, so that they can be
    /// compared. The fields below are valid only then.
    boolean hasFlow;

    /// The first eight bytes of the IP header.
    private long ip;

    /// The fields of the IP header that all segments share, other than the addresses.
    private long ipConstants;

    /// Source and destination. IPv4 needs only the first element.
    private final long[] addresses = new long[4];

    /// The ports, then TCP's sequence number or UDP's length and checksum.
    private long ports;

    /// TCP's acknowledgement, header length, flags and window.
    private long acknowledgement;

    void read(MemorySegment memory, long at, int length) {
        this.memory = memory;
        this.at = at;
        this.length = length;
        this.hasFlow = false;
        this.headers = 0;
        if (length < InnerHeader.V4_LENGTH + InnerHeader.UDP_LENGTH) {
            return;
        }
        ip = InnerHeader.longAt(memory, at);
        version = (int) (ip >>> 60);
        int protocol = version == 4 ? readV4() : readV6();
        tcp = protocol == InnerHeader.TCP;
        if (tcp && length >= transport + InnerHeader.TCP_LENGTH) {
            hasFlow = true;
            ports = InnerHeader.longAt(memory, at + transport);
            acknowledgement =
                    InnerHeader.longAt(memory, at + transport + InnerHeader.TCP_ACKNOWLEDGEMENT);
            int bytes = ((int) acknowledgement >>> 28) * 4;
            int end = transport + bytes;
            headers = bytes >= InnerHeader.TCP_LENGTH && end <= length ? end : 0;
        } else if (protocol == InnerHeader.UDP && length >= transport + InnerHeader.UDP_LENGTH) {
            hasFlow = true;
            ports = InnerHeader.longAt(memory, at + transport);
            headers = transport + InnerHeader.UDP_LENGTH;
        }
    }

    /// The protocol, or 0 if there are options or the packet is a fragment.
    private int readV4() {
        transport = InnerHeader.V4_LENGTH;
        if (ip >>> 56 != 0x45 || (fragment() & ~InnerHeader.DF) != 0) {
            return 0;
        }
        int ttlAndProtocol = InnerHeader.shortAt(memory, at + InnerHeader.V4_TIME_TO_LIVE);
        ipConstants = (ip & V4_CONSTANT) | ((long) ttlAndProtocol << 16);
        addresses[0] = InnerHeader.longAt(memory, at + InnerHeader.V4_ADDRESSES);
        return ttlAndProtocol & 0xff;
    }

    private int readV6() {
        transport = InnerHeader.V6_LENGTH;
        if (length < InnerHeader.V6_LENGTH) {
            return 0;
        }
        ipConstants = ip & V6_CONSTANT;
        for (int i = 0; i < addresses.length; i++) {
            addresses[i] =
                    InnerHeader.longAt(
                            memory, at + InnerHeader.V6_ADDRESSES + (long) i * Long.BYTES);
        }
        return (int) (ip >>> 8) & 0xff;
    }

    private int fragment() {
        return (int) ip & 0xffff;
    }

    int protocol() {
        return tcp ? InnerHeader.TCP : InnerHeader.UDP;
    }

    int payload() {
        return length - headers;
    }

    int identification() {
        return (int) ip >>> 16;
    }

    /// Whether the packet must not be fragmented, so that its identification means nothing.
    boolean isAtomic() {
        return fragment() == InnerHeader.DF;
    }

    /// Whether the packet may be coalesced at all: it has payload and no flag that needs attention.
    boolean isJoinable() {
        if (headers == 0 || payload() <= 0) {
            return false;
        }
        if (tcp) {
            return (flags() & ~(PSH | ECE)) == ACK;
        }
        int udpLength = (int) ports >>> 16;
        boolean hasChecksum = (short) ports != 0;
        return udpLength == length - transport && hasChecksum;
    }

    /// Whether no packet may be appended to this one.
    boolean ends() {
        return tcp && (flags() & PSH) != 0;
    }

    private int flags() {
        return ((int) acknowledgement >>> 16) & 0xff;
    }

    /// Whether `other`, which has a flow, belongs to the same flow.
    boolean hasFlowOf(InnerPacket other) {
        return version == other.version
                && tcp == other.tcp
                && ports >>> 32 == other.ports >>> 32
                && addresses[0] == other.addresses[0]
                && (version == 4
                        || (addresses[1] == other.addresses[1]
                                && addresses[2] == other.addresses[2]
                                && addresses[3] == other.addresses[3]));
    }

    /// Whether this packet looks as if one packet was split into `head` and, `payload` bytes later,
    /// this one. Both belong to the same flow. Does not compare identifications and checksums.
    boolean continues(InnerPacket head, int payload) {
        return headers == head.headers
                && ipConstants == head.ipConstants
                && (!tcp || continuesTcp(head, payload));
    }

    private boolean continuesTcp(InnerPacket head, int payload) {
        return (int) ports == (int) head.ports + payload
                && ((acknowledgement ^ head.acknowledgement) & WITHOUT_PSH) == 0
                && equalUrgentPointerAndOptions(head);
    }

    /// The last eight bytes may overlap those before them, or reach back to the checksum.
    private boolean equalUrgentPointerAndOptions(InnerPacket head) {
        for (int i = transport + InnerHeader.TCP_URGENT; i < headers; i += Long.BYTES) {
            int from = Math.min(i, headers - Long.BYTES);
            long difference =
                    InnerHeader.longAt(memory, at + from)
                            ^ InnerHeader.longAt(memory, head.at + from);
            if (difference << (Byte.SIZE * (i - from)) != 0) {
                return false;
            }
        }
        return true;
    }

    /// Coalescing computes new checksums for IPv4 and the transport. So the old ones must be valid,
    /// or a corrupt packet would become a valid one.
    boolean hasRightChecksums() {
        if (version == 4
                && InternetChecksum.fold(InternetChecksum.sum(memory, at, InnerHeader.V4_LENGTH))
                        != 0xffff) {
            return false;
        }
        // The addresses of the pseudo header end where the transport header starts.
        int from = version == 4 ? InnerHeader.V4_ADDRESSES : InnerHeader.V6_ADDRESSES;
        long sum = InternetChecksum.sum(memory, at + from, length - from);
        sum += InternetChecksum.word(protocol()) + InternetChecksum.word(length - transport);
        return InternetChecksum.fold(sum) == 0xffff;
    }
}
