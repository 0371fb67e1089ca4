// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.packet;

import static warren.tunnel.packet.InnerHeader.CWR;
import static warren.tunnel.packet.InnerHeader.FIN;
import static warren.tunnel.packet.InnerHeader.PSH;

import java.lang.foreign.MemorySegment;
import warren.linux.tun.VnetHeader;

/// Turns the output of a TUN device with offloads into ordinary packets. It finishes checksums, and
/// splits super-packets like the kernel's own segmentation (`tcp_gso_segment` of
/// `net/ipv4/tcp_offload.c`, `__udp_gso_segment`, `inet_gso_segment`, `ipv6_gso_segment`): IP ID
/// and sequence number advanced, CWR only on the first segment, FIN and PSH only on the last.
///
/// Like the kernel, it takes the sum of the pseudo header from the checksum field and corrects the
/// length in it. So it need not find addresses nor understand extension headers.
///
/// Call `begin`, then `fill` until it returns true. Confined to its loop.
public final class Segmenter {
    // The current packet; meaningless once it is finished.
    private MemorySegment memory = MemorySegment.NULL;
    private long packet;
    private int length;
    private int start;
    private int field;
    private int headers;
    private int size;
    private boolean tcp;
    private boolean whole;
    private boolean unfinished;
    private boolean ipv4;
    private int identification;
    private int sequence;
    private int flags;

    /// The sum of the pseudo header without its length; 0 for UDP without a checksum.
    private long pseudo;

    private int done;
    private int index;

    /// Starts with the packet whose [VnetHeader] is at `at`, followed by `length` bytes. It must
    /// stay in place until `fill` has returned true.
    ///
    /// @return false if header and packet contradict each other; do not call `fill` then
    public boolean begin(MemorySegment memory, long at, int length) {
        this.memory = memory;
        this.packet = at + VnetHeader.LENGTH;
        this.length = length;
        this.start = VnetHeader.checksumStart(memory, at);
        this.field = VnetHeader.checksumOffset(memory, at);
        this.unfinished = VnetHeader.needsChecksum(memory, at);
        this.done = 0;
        this.index = 0;
        int type = VnetHeader.gsoType(memory, at) & ~VnetHeader.VIRTIO_NET_HDR_GSO_ECN;
        this.whole = type == VnetHeader.VIRTIO_NET_HDR_GSO_NONE;
        if (length <= 0 || (unfinished && start + field + Short.BYTES > length)) {
            return false;
        }
        return whole || beginSplitting(type, VnetHeader.gsoSize(memory, at));
    }

    private boolean beginSplitting(int type, int size) {
        this.size = size;
        this.tcp = type != VnetHeader.VIRTIO_NET_HDR_GSO_UDP_L4;
        int version = InnerHeader.version(memory, packet);
        boolean known =
                switch (type) {
                    case VnetHeader.VIRTIO_NET_HDR_GSO_TCPV4 -> version == 4;
                    case VnetHeader.VIRTIO_NET_HDR_GSO_TCPV6 -> version == 6;
                    case VnetHeader.VIRTIO_NET_HDR_GSO_UDP_L4 -> version == 4 || version == 6;
                    default -> false;
                };
        if (!known || !unfinished || size == 0 || !startsBehindIpHeader(version)) {
            return false;
        }
        int least = tcp ? InnerHeader.TCP_LENGTH : InnerHeader.UDP_LENGTH;
        if (field != (tcp ? InnerHeader.TCP_CHECKSUM : InnerHeader.UDP_CHECKSUM)
                || start + least > length) {
            return false;
        }
        int transport =
                tcp
                        ? (InnerHeader.byteAt(memory, packet + start + InnerHeader.TCP_WORDS) >>> 4)
                                * 4
                        : least;
        headers = start + transport;
        if (transport < least || headers > length) {
            return false;
        }
        readHeaders(version == 4);
        return true;
    }

    /// Reads once what all segments need.
    private void readHeaders(boolean ipv4) {
        this.ipv4 = ipv4;
        identification = InnerHeader.shortAt(memory, packet + InnerHeader.V4_IDENTIFICATION);
        if (tcp) {
            sequence = InnerHeader.intAt(memory, packet + start + InnerHeader.TCP_SEQUENCE);
            flags = InnerHeader.byteAt(memory, packet + start + InnerHeader.TCP_FLAGS);
        }
        int stored = InnerHeader.wordAt(memory, packet + start + field);
        pseudo = stored == 0 && !tcp ? 0 : stored + InternetChecksum.word(~(length - start));
    }

    private boolean startsBehindIpHeader(int version) {
        return version == 6
                ? start >= InnerHeader.V6_LENGTH
                : start >= InnerHeader.V4_LENGTH
                        && start == (InnerHeader.byteAt(memory, packet) & 0x0f) * 4;
    }

    /// Puts packets into `layout` until there are no more or the batch is full.
    ///
    /// @return whether all packets were added
    public boolean fill(BatchLayout layout) {
        if (whole) {
            if (!layout.has(length)) {
                return false;
            }
            copyWhole(layout);
            return true;
        }
        int payload = length - headers;
        do {
            int piece = Math.min(size, payload - done);
            if (!layout.has(headers + piece)) {
                return false;
            }
            emit(layout, piece);
            done += piece;
            index++;
        } while (done < payload);
        return true;
    }

    private void copyWhole(BatchLayout layout) {
        int to = layout.place(length);
        MemorySegment target = layout.batch.memory;
        MemorySegment.copy(memory, packet, target, to, length);
        if (unfinished) { // the field already contains the sum of the pseudo header
            long sum = InternetChecksum.sum(target, to + start, length - start);
            finish(target, to + start + field, sum, field == InnerHeader.UDP_CHECKSUM);
        }
    }

    private void emit(BatchLayout layout, int piece) {
        int segment = headers + piece;
        int to = layout.place(segment);
        MemorySegment target = layout.batch.memory;
        MemorySegment.copy(memory, packet, target, to, headers);
        if (ipv4) {
            InnerHeader.setShort(
                    target, to + InnerHeader.V4_IDENTIFICATION, identification + index);
        }
        InnerHeader.setPacketLength(target, to, start, segment);
        if (tcp) {
            advanceTcp(target, to + start, done + piece == length - headers);
        } else {
            InnerHeader.setShort(
                    target, to + start + InnerHeader.UDP_LENGTH_FIELD, segment - start);
        }
        InnerHeader.setWord(target, to + start + field, 0);
        MemorySegment.copy(memory, packet + headers + done, target, to + headers, piece);
        if (pseudo == 0 && !tcp) {
            return; // this UDP packet has no checksum
        }
        long sum = InternetChecksum.sum(target, to + start, segment - start) + pseudo;
        sum += InternetChecksum.word(segment - start);
        finish(target, to + start + field, sum, !tcp);
    }

    private void advanceTcp(MemorySegment target, int header, boolean last) {
        InnerHeader.setInt(target, header + InnerHeader.TCP_SEQUENCE, sequence + done);
        int cleared = (index > 0 ? CWR : 0) | (last ? 0 : FIN | PSH);
        if ((flags & cleared) != 0) {
            InnerHeader.setByte(target, header + InnerHeader.TCP_FLAGS, flags & ~cleared);
        }
    }

    /// Writes the checksum. For UDP, zero would mean "no checksum", so it becomes 0xffff, which is
    /// equal to zero in ones' complement.
    private static void finish(MemorySegment target, long at, long sum, boolean udp) {
        short checksum = InternetChecksum.complement(sum);
        InnerHeader.setWord(target, at, udp && checksum == 0 ? 0xffff : checksum);
    }
}
