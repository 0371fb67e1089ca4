// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import warren.linux.tun.VnetHeader;
import warren.tunnel.packet.BatchSize;

/// Packets for [WireguardTraining], as a kernel hands them to a TUN device. C2 leaves out every
/// branch that the training never took, and compiles the method again when real traffic takes it.
/// So these are mostly bulk TCP, mixed with everything else that is common. Not thread-safe.
final class TrainingTraffic {
    private static final int MTU = 1420;
    private static final int PACKET_MAX = 65_535;
    private static final int BURSTS = 48;
    private static final int FIRST_PORT = 40_000;

    /// The low bits of an address outside the allowed IPs.
    private static final int UNROUTABLE = 0x200;

    private static final int ICMP = 1;
    private static final int TCP = 6;
    private static final int UDP = 17;
    private static final int SYN = 0x02;
    private static final int PSH = 0x08;
    private static final int ACK = 0x10;

    /// With the timestamp option.
    private static final int TCP_HEADER = 32;

    private static final int UDP_HEADER = 8;

    private final Arena arena;
    private final Random random = new Random(1);
    private final List<MemorySegment> packets = new ArrayList<>();

    private TrainingTraffic(Arena arena) {
        this.arena = arena;
    }

    /// Packets from 10.0.0.1 to 10.0.0.2 and from fd00::1 to fd00::2, each after a [VnetHeader].
    static List<MemorySegment> packets(Arena arena) {
        TrainingTraffic traffic = new TrainingTraffic(arena);
        for (int i = 0; i < BURSTS; i++) {
            traffic.addBurst(i);
        }
        return List.copyOf(traffic.packets);
    }

    /// A TCP SYN from 10.0.0.1 to 10.0.0.2, after a [VnetHeader].
    static MemorySegment syn(Arena arena) {
        TrainingTraffic traffic = new TrainingTraffic(arena);
        traffic.new Flow(true, FIRST_PORT).tcp(SYN, 0);
        return traffic.packets.getFirst();
    }

    private void addBurst(int number) {
        Flow flow = new Flow(number % 4 != 3, FIRST_PORT + number);
        int full = (PACKET_MAX - MTU) / flow.mss() * flow.mss();
        if (number % 3 == 0) {
            flow.tcp(SYN, 0);
        }
        flow.tcp(ACK, full);
        flow.timestamp += number % 2;
        flow.tcp(ACK | PSH, number % 2 == 0 ? full : random.nextInt(full));
        flow.tcp(ACK | PSH, 1 + random.nextInt(2 * MTU));
        flow.tcp(ACK, 0);
        flow.tcp(ACK, 0);
        int size = random.nextInt(200);
        for (int i = 0; i < (number == 0 ? 2 * BatchSize.SEND_PACKETS : number % 4); i++) {
            flow.udp(size);
        }
        if (number % 8 == 0) {
            flow.icmp();
            flow.destination = UNROUTABLE;
            flow.icmp();
        }
    }

    private final class Flow {
        private final boolean ipv4;
        private final int ipHeader;
        private final short port;
        private int identification;
        private int sequence;
        private int destination = 2;
        private int timestamp;

        Flow(boolean ipv4, int port) {
            this.ipv4 = ipv4;
            this.ipHeader = ipv4 ? 20 : 40;
            this.port = (short) port;
        }

        int mss() {
            return MTU - ipHeader - TCP_HEADER;
        }

        void tcp(int flags, int payload) {
            ByteBuffer packet = ByteBuffer.allocate(ipHeader + TCP_HEADER + payload);
            short pseudo = putIpHeader(packet, TCP);
            packet.putShort(port).putShort(port).putInt(sequence).putInt(1);
            packet.put((byte) (TCP_HEADER << 2)).put((byte) flags).putShort((short) 512);
            int checksum = packet.position();
            packet.putShort(pseudo).putShort((short) 0);
            packet.putInt(0x0101_080a).putInt(timestamp).putInt(1); // NOP, NOP, timestamps
            int split =
                    ipv4
                            ? VnetHeader.VIRTIO_NET_HDR_GSO_TCPV4
                            : VnetHeader.VIRTIO_NET_HDR_GSO_TCPV6;
            add(packet, payload > mss() ? split : VnetHeader.VIRTIO_NET_HDR_GSO_NONE, checksum);
            sequence += payload;
            identification += Math.max(1, Math.ceilDiv(payload, mss()));
        }

        void udp(int payload) {
            ByteBuffer packet = ByteBuffer.allocate(ipHeader + UDP_HEADER + payload);
            short pseudo = putIpHeader(packet, UDP);
            packet.putShort(port).putShort(port).putShort((short) (UDP_HEADER + payload));
            int checksum = packet.position();
            packet.putShort(pseudo);
            add(packet, VnetHeader.VIRTIO_NET_HDR_GSO_NONE, checksum);
            identification++;
        }

        /// Its checksum is not offloaded, and the tunnel does not look at it.
        void icmp() {
            ByteBuffer packet = ByteBuffer.allocate(ipHeader + 64);
            var _ = putIpHeader(packet, ICMP);
            add(packet, VnetHeader.VIRTIO_NET_HDR_GSO_NONE, ipHeader);
            VnetHeader.writeNone(packets.getLast(), 0);
        }

        /// @return the sum of the pseudo header, which the kernel leaves in the checksum field
        private short putIpHeader(ByteBuffer packet, int protocol) {
            int rest = packet.capacity() - ipHeader;
            if (ipv4) {
                packet.putShort((short) 0x4500).putShort((short) packet.capacity());
                packet.putShort((short) identification).putShort((short) 0x4000); // DF
                packet.put((byte) 64).put((byte) protocol).putShort((short) 0);
                packet.putInt(0x0a00_0001).putInt(0x0a00_0000 + destination);
                packet.putShort(10, (short) ~sum(packet, 0, 0));
            } else {
                packet.putInt(0x6000_0000).putShort((short) rest);
                packet.put((byte) protocol).put((byte) 64);
                packet.putLong(0xfdL << 56).putLong(1).putLong(0xfdL << 56).putLong(destination);
            }
            return sum(packet, ipv4 ? 12 : 8, protocol + rest);
        }

        /// @param packet positioned after its headers
        /// @param checksum the offset of the transport checksum
        private void add(ByteBuffer packet, int gsoType, int checksum) {
            MemorySegment memory = arena.allocate((long) VnetHeader.LENGTH + packet.capacity());
            VnetHeader.writeGso(
                    memory, 0, gsoType, packet.position(), mss(), ipHeader, checksum - ipHeader);
            // MemorySegment.copy would record heap segments in the profile of the packet loops.
            memory.asByteBuffer().position(VnetHeader.LENGTH).put(packet.clear());
            packets.add(memory);
        }
    }

    /// The ones' complement sum of `start` and the bytes from `from` to the position.
    private static short sum(ByteBuffer packet, int from, int start) {
        int sum = start;
        for (int i = from; i < packet.position(); i += Short.BYTES) {
            sum += Short.toUnsignedInt(packet.getShort(i));
        }
        while (sum > 0xffff) {
            sum = (sum & 0xffff) + (sum >>> 16);
        }
        return (short) sum;
    }
}
