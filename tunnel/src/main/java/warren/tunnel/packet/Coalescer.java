// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.packet;

import static warren.tunnel.packet.InnerHeader.PACKET_MAX;
import static warren.tunnel.packet.InnerHeader.PSH;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import warren.linux.Pieces;
import warren.linux.tun.VnetHeader;
import warren.wireguard.PacketBatch;

/// Coalesces received packets of one flow into super-packets that the host processes as one. It
/// follows the rules of the kernel's own receive offload (`net/ipv4/tcp_offload.c`,
/// `udp_offload.c`, `af_inet.c`), and is stricter where that costs nothing: TCP segments may only
/// have the flags ACK, PSH and ECE. Packets that cannot be coalesced pass unchanged, byte for byte.
///
/// The result is a list of items, each one packet or several coalesced. The order within a flow is
/// that of arrival: once a packet could not join its flow's item, nothing else joins that item.
///
/// Call `clear`, `add` for each packet, then `gather` for each item. Nothing is moved: the header
/// of an item's first packet is rewritten in place, with the [VnetHeader] in the free bytes before
/// it, and the others contribute their payload. Confined to its loop.
public final class Coalescer {
    /// How many flows can have an open item. An evicted flow begins a new item.
    private static final int OPEN_MAX = 16;

    /// The largest batch of datagrams that the kernel accepts (`UDP_MAX_SEGMENTS` before Linux
    /// 6.9).
    private static final int UDP_SEGMENTS_MAX = 64;

    private static final int NONE = -1;

    private final boolean joinsTcp;
    private final boolean joinsUdp;
    private final PacketBatch batch;
    private final MemorySegment memory;

    // Indexed by packet.
    private final int[] next;

    // Indexed by item.
    private final InnerPacket[] heads;
    private final int[] first;
    private final int[] last;
    private final int[] packets;
    private final int[] size;
    private final int[] payload;
    private final boolean[] verified;
    private final boolean[] fixedIdentification;
    private int items;

    private final int[] open = new int[OPEN_MAX];
    private int openCount;

    /// @param batch contains the packets that will be added
    /// @param joinsUdp whether the host accepts batches of datagrams
    public Coalescer(PacketBatch batch, boolean joinsTcp, boolean joinsUdp) {
        this.joinsTcp = joinsTcp;
        this.joinsUdp = joinsUdp;
        this.batch = batch;
        this.memory = batch.memory;
        int capacity = batch.capacity();
        next = new int[capacity];
        heads = new InnerPacket[capacity];
        Arrays.setAll(heads, _ -> new InnerPacket());
        first = new int[capacity];
        last = new int[capacity];
        packets = new int[capacity];
        size = new int[capacity];
        payload = new int[capacity];
        verified = new boolean[capacity];
        fixedIdentification = new boolean[capacity];
    }

    public void clear() {
        items = 0;
        openCount = 0;
    }

    public int items() {
        return items;
    }

    /// Adds packet `index` of the batch: an IP packet as long as its header says.
    public void add(int index) {
        InnerPacket packet = heads[items]; // stays there if it begins an item
        packet.read(memory, batch.offset[index], batch.length[index]);
        if (!packet.hasFlow) { // may belong to any flow: nothing may overtake it
            openCount = 0;
            begin(index);
            return;
        }
        int slot = openSlot(packet);
        boolean joinable = packet.isJoinable() && (packet.tcp ? joinsTcp : joinsUdp);
        if (slot != NONE && joinable && join(open[slot], packet, index)) {
            if (packet.payload() < size[open[slot]] || packet.ends()) {
                close(slot);
            }
            return;
        }
        if (slot != NONE) {
            close(slot);
        }
        begin(index);
        if (joinable && !packet.ends()) {
            if (openCount == OPEN_MAX) {
                close(0);
            }
            open[openCount++] = items - 1;
        }
    }

    private void begin(int index) {
        int item = items++;
        first[item] = index;
        last[item] = index;
        next[index] = NONE;
        packets[item] = 1;
        size[item] = heads[item].payload();
        payload[item] = size[item];
        verified[item] = false;
        fixedIdentification[item] = false;
    }

    private void close(int slot) {
        openCount--;
        System.arraycopy(open, slot + 1, open, slot, openCount - slot);
    }

    /// The open item of the packet's flow. Searches from the latest, which is the most likely.
    private int openSlot(InnerPacket packet) {
        for (int slot = openCount - 1; slot >= 0; slot--) {
            if (packet.hasFlowOf(heads[open[slot]])) {
                return slot;
            }
        }
        return NONE;
    }

    private boolean join(int item, InnerPacket packet, int index) {
        InnerPacket head = heads[item];
        int count = packets[item];
        int piece = packet.payload();
        if (piece > size[item]
                || head.length - size[item] + payload[item] + piece > PACKET_MAX
                || count == (packet.tcp ? BatchSize.JOINED_MAX : UDP_SEGMENTS_MAX)
                || !packet.continues(head, payload[item])
                || !continuesIdentification(item, packet, count)) {
            return false;
        }
        if (!verified[item]) {
            if (!head.hasRightChecksums()) {
                return false;
            }
            verified[item] = true;
        }
        if (!packet.hasRightChecksums()) {
            return false;
        }
        fixedIdentification[item] =
                packet.version == 4 && packet.identification() == head.identification();
        next[last[item]] = index;
        next[index] = NONE;
        last[item] = index;
        packets[item] = count + 1;
        payload[item] += piece;
        return true;
    }

    /// Segmentation increments the IP ID, so the IDs must be consecutive here. A sender that
    /// forbids fragments may also leave them constant (RFC 6864 section 4.1).
    private boolean continuesIdentification(int item, InnerPacket packet, int count) {
        if (packet.version == 6) {
            return true;
        }
        InnerPacket head = heads[item];
        if (packet.identification() == head.identification()) {
            return packet.isAtomic() && (count == 1 || fixedIdentification[item]);
        }
        int expected = (head.identification() + count) & 0xffff;
        return packet.identification() == expected && (count == 1 || !fixedIdentification[item]);
    }

    /// The offset of the item's first packet; after [#gather], a [VnetHeader] precedes it.
    int offset(int item) {
        return batch.offset[first[item]];
    }

    /// Finishes the item's header and puts the whole item into `pieces`, ready to be written.
    public void gather(int item, Pieces pieces) {
        int index = first[item];
        int offset = batch.offset[index];
        pieces.clear();
        int header = offset - VnetHeader.LENGTH;
        if (packets[item] == 1) {
            VnetHeader.writeNone(memory, header);
        } else {
            rewrite(item, header);
        }
        pieces.add(memory, header, VnetHeader.LENGTH + batch.length[index]);
        int headers = batch.length[index] - size[item];
        for (int i = next[index]; i != NONE; i = next[i]) {
            pieces.add(memory, batch.offset[i] + headers, batch.length[i] - headers);
        }
    }

    private void rewrite(int item, int header) {
        InnerPacket head = heads[item];
        int headers = head.length - size[item];
        int start = head.transport;
        int total = headers + payload[item];
        long at = head.at;
        InnerHeader.setPacketLength(memory, at, start, total);
        int field;
        int type;
        if (head.tcp) {
            long lastTcp = batch.offset[last[item]] + (long) start;
            int pushed = InnerHeader.byteAt(memory, lastTcp + InnerHeader.TCP_FLAGS) & PSH;
            int flags = InnerHeader.byteAt(memory, at + start + InnerHeader.TCP_FLAGS);
            InnerHeader.setByte(memory, at + start + InnerHeader.TCP_FLAGS, flags | pushed);
            field = InnerHeader.TCP_CHECKSUM;
            type =
                    head.version == 4
                            ? VnetHeader.VIRTIO_NET_HDR_GSO_TCPV4
                            : VnetHeader.VIRTIO_NET_HDR_GSO_TCPV6;
        } else {
            InnerHeader.setShort(memory, at + start + InnerHeader.UDP_LENGTH_FIELD, total - start);
            field = InnerHeader.UDP_CHECKSUM;
            type = VnetHeader.VIRTIO_NET_HDR_GSO_UDP_L4;
        }
        long pseudo = InnerHeader.pseudoSum(memory, at, head.protocol(), total - start);
        InnerHeader.setWord(memory, at + start + field, InternetChecksum.fold(pseudo));
        VnetHeader.writeGso(memory, header, type, headers, size[item], start, field);
    }

    @Override
    public String toString() {
        return "Coalescer" + Arrays.toString(Arrays.copyOf(packets, items));
    }
}
