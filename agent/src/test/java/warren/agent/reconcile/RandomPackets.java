// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.kernel.VxlanInterface;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeRecord;
import warren.linux.route.MacAddress;
import warren.net.IpAddress;

/// Packets for a [WiredNode]. Each field is usually right, and sometimes forged or malformed.
final class RandomPackets {
    /// @param offload a `struct virtio_net_hdr`
    record Packet(String link, ByteBuffer bytes, ByteBuffer offload) {
        Packet(String link, ByteBuffer bytes) {
            this(link, bytes, ByteBuffer.allocate(WiredNode.OFFLOAD_BYTES));
        }
    }

    private static final List<String> REMOTE =
            List.of(
                    "10.100.8.2",
                    "10.100.200.9",
                    "10.100.201.9",
                    "10.100.9.2",
                    "10.100.10.2",
                    "10.100.8.9",
                    "10.100.200.10");
    private static final List<String> UNOWNED =
            List.of("10.100.4.40", "10.100.77.1", "10.100.202.1", "198.51.100.7");
    private static final List<String> ALL =
            Stream.of(WiredNode.CONTAINERS, REMOTE, UNOWNED).flatMap(List::stream).toList();
    private static final int VNI = VxlanInterface.vni(NodeAddress.nodes(TestNodes.CLUSTER));
    private static final int TCP = 6;
    private static final int UDP = 17;
    private static final byte NEEDS_CHECKSUM = 1;
    private static final byte GSO_TCPV4 = 1;
    private static final byte GSO_TCPV6 = 4;
    private static final byte GSO_UDP_L4 = 5;

    private final Random random;
    private final boolean faulty;
    private int serial;

    /// @param faulty false for only well-formed packets
    RandomPackets(long seed, boolean faulty) {
        this.random = new Random(seed);
        this.faulty = faulty;
    }

    Packet next() {
        String local = any(WiredNode.CONTAINERS);
        return switch (random.nextInt(4)) {
            case 0 -> fromTunnel(usually(any(REMOTE), any(ALL)), usually(local, any(ALL)));
            case 1 -> vxlan(usually(any(REMOTE.subList(0, 4)), any(ALL)), usually(local, any(ALL)));
            default ->
                    random.nextInt(10) == 0
                            ? batch(local, any(ALL), random.nextBoolean())
                            : fromContainer(local, any(ALL));
        };
    }

    Packet fromTunnel(String source, String destination) {
        return new Packet(WiredNode.TUNNEL, ByteBuffer.wrap(ip(source, destination)));
    }

    Packet fromContainer(String source, String destination) {
        return new Packet(
                source,
                ByteBuffer.wrap(
                        frame(
                                WiredNode.HOST_MAC,
                                new MacAddress(0x0a),
                                ip(usually(source, any(ALL)), destination))));
    }

    /// A packet for segmentation offload, with segments of about some MTU. It is longer than a
    /// page, so the kernel keeps most of it outside the linear part of its buffer.
    Packet batch(String source, String destination, boolean tcp) {
        boolean ipv4 = random.nextBoolean();
        int protocol = tcp ? TCP : UDP;
        byte[] payload = transport(protocol, 5000);
        byte[] ip = ip(source, destination, ipv4, protocol, payload);
        int header = ipv4 ? 20 : 40;
        int mtu = any(List.of(1250, 1280, 1420)) + random.nextInt(3) - 1;
        ByteBuffer offload =
                ByteBuffer.allocate(WiredNode.OFFLOAD_BYTES).order(ByteOrder.nativeOrder());
        offload.put(NEEDS_CHECKSUM).put(tcp ? (ipv4 ? GSO_TCPV4 : GSO_TCPV6) : GSO_UDP_L4);
        offload.putChar((char) 14).putChar((char) (mtu - header - (tcp ? 24 : 8)));
        offload.putChar((char) (14 + header)).putChar((char) (tcp ? 16 : 6));
        return new Packet(
                source,
                ByteBuffer.wrap(frame(WiredNode.HOST_MAC, new MacAddress(0x0a), ip)),
                offload);
    }

    /// A packet that arrives on the link of its source.
    ///
    /// @param transport the TCP, UDP or ICMP message
    Packet between(
            String source, String destination, boolean ipv4, int protocol, byte[] transport) {
        byte[] ip = ip(source, destination, ipv4, protocol, transport);
        if (WiredNode.CONTAINERS.contains(source)) {
            return new Packet(
                    source, ByteBuffer.wrap(frame(WiredNode.HOST_MAC, new MacAddress(0x0a), ip)));
        }
        return REMOTE.subList(0, 3).contains(source)
                ? vxlan(source, ip)
                : new Packet(WiredNode.TUNNEL, ByteBuffer.wrap(ip));
    }

    private byte[] ip(
            String source, String destination, boolean ipv4, int protocol, byte[] transport) {
        return ipv4
                ? ipv4(IpAddress.parse(source), IpAddress.parse(destination), protocol, transport)
                : ipv6(source, destination, protocol, transport);
    }

    Packet vxlan(String source, String destination) {
        return vxlan(source, ip(source, destination));
    }

    private Packet vxlan(String source, byte[] ip) {
        NodeRecord owner = source.equals("10.100.9.2") ? WiredNode.ONE_WAY : WiredNode.VXLAN;
        List<NodeRecord> nodes =
                List.of(WiredNode.VXLAN, WiredNode.ONE_WAY, WiredNode.FAR, WiredNode.SELF);
        byte[] inner = frame(mac(WiredNode.SELF), mac(usually(owner, any(nodes))), ip);
        ByteBuffer udp = ByteBuffer.allocate(16 + inner.length);
        udp.putChar((char) (int) usually(512 + random.nextInt(512), 1024))
                .putChar((char) (int) usually(4789, 4790));
        udp.putChar((char) (udp.capacity() + usually(0, any(List.of(-4, 4)))))
                .putChar((char) (int) usually(0, 1));
        udp.putInt(usually(0x0800_0000, any(List.of(0, 0x0880_0000))))
                .putInt(usually(VNI << 8, any(List.of(256, VNI << 8 | 1))))
                .put(inner);
        IpAddress to = IpAddress.parse(usually(WiredNode.OWN, "192.0.2.77"));
        byte[] outer = ipv4(WiredNode.address(usually(owner, any(nodes))), to, UDP, udp.array());
        String link =
                owner.equals(WiredNode.VXLAN) != rarely() ? WiredNode.LAN : WiredNode.OTHER_LAN;
        return new Packet(
                link, ByteBuffer.wrap(frame(WiredNode.HOST_MAC, new MacAddress(0x0a), outer)));
    }

    private static MacAddress mac(NodeRecord node) {
        return VxlanInterface.mac(WiredNode.nodeAddress(node));
    }

    private byte[] frame(MacAddress to, MacAddress from, byte[] ip) {
        ByteBuffer frame = ByteBuffer.allocate(18 + ip.length);
        for (long mac :
                List.of(
                        usually(
                                to.bits(),
                                any(
                                        List.of(
                                                to.bits() ^ 1L << random.nextInt(48),
                                                0xffff_ffff_ffffL))),
                        from.bits())) {
            frame.putChar((char) (mac >>> 32)).putInt((int) mac);
        }
        if (rarely()) {
            frame.putInt(0x8100_0007); // a VLAN tag
        }
        boolean ipv4 = ip.length == 0 || ip[0] >> 4 != 6;
        frame.putChar((char) (ipv4 != rarely() ? 0x0800 : 0x86dd)).put(ip);
        return Arrays.copyOf(frame.array(), frame.position());
    }

    private byte[] ip(String source, String destination) {
        boolean ipv4 = random.nextBoolean();
        int protocol =
                usually(
                        any(List.of(TCP, TCP, UDP, ipv4 ? 1 : 58)),
                        any(List.of(0, 1, 44, 47, 58, 132)));
        int length =
                !faulty || random.nextInt(4) != 0
                        ? 100
                        : any(List.of(1248, 1280, 1420)) + random.nextInt(3) - 1;
        byte[] payload = transport(protocol, length - (ipv4 ? 20 : 40));
        byte[] packet = ip(source, destination, ipv4, protocol, payload);
        if (rarely()) {
            packet[random.nextInt(64)] ^= (byte) (1 << random.nextInt(8));
        }
        return rarely()
                ? Arrays.copyOf(
                        packet, random.nextBoolean() ? 1 + random.nextInt(70) : packet.length + 3)
                : packet;
    }

    /// Each packet has its own port, and so its own conntrack entry.
    private byte[] transport(int protocol, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        ByteBuffer header =
                ByteBuffer.wrap(bytes).putChar(0, (char) (5000 + serial++)).putChar(2, (char) 80);
        if (protocol == TCP) {
            header.put(12, (byte) (usually(6, random.nextInt(16)) << 4))
                    .put(13, (byte) (int) any(List.of(0x02, 0x12, 0x10, 0x06)));
            int mss = 0x0204_0000 | any(List.of(536, 1209, 1221, 1361, 1381, 9000));
            header.putInt(20, mss);
            if (rarely()) {
                header.put(12, (byte) 0x70).putInt(20, 0x0101_0101).putInt(24, mss);
            }
        } else if (protocol == UDP) {
            header.putChar(2, (char) (int) usually(80, 4789))
                    .putChar(4, (char) length)
                    .putInt(12, VNI << 8);
        } else { // an echo request, or "fragmentation needed" about a datagram of the tunnel
            header.putChar(0, (char) (int) usually(protocol == 1 ? 0x0800 : 0x8000, 0x0304))
                    .put(17, (byte) UDP)
                    .putChar(28, (char) 51820);
        }
        return rarely() ? Arrays.copyOf(bytes, 44 + random.nextInt(8)) : bytes;
    }

    private byte[] ipv4(IpAddress source, IpAddress destination, int protocol, byte[] payload) {
        int header = usually(20, 28);
        ByteBuffer packet = ByteBuffer.allocate(header + payload.length);
        packet.put((byte) (usually(0x40, 0x50) | header / 4))
                .put((byte) trafficClass())
                .putChar((char) packet.capacity())
                .putChar((char) serial);
        packet.putChar((char) (int) usually(0x4000, any(List.of(0x2000, 0x0010))))
                .put((byte) ttl())
                .put((byte) protocol)
                .putChar('\0');
        packet.put(source.toBytes()).put(destination.toBytes());
        if (header > 20) {
            packet.putLong(
                    any(
                            List.of(
                                    0x0101_0101_0101_0101L,
                                    0x0183_0704_0a64_0403L))); // padding, or a source route
        }
        packet.put(payload);
        return packet.putChar(10, (char) (checksum(packet, 0, header) ^ usually(0, 1))).array();
    }

    private byte[] ipv6(String source, String destination, int protocol, byte[] payload) {
        ByteBuffer packet = ByteBuffer.allocate(40 + payload.length);
        packet.putInt(0x6000_0000 | trafficClass() << 20)
                .putChar((char) payload.length)
                .put((byte) protocol)
                .put((byte) ttl());
        for (String each : List.of(source, destination)) {
            IpAddress address = NodeAddress.container(TestNodes.CLUSTER, IpAddress.parse(each));
            long prefix =
                    usually(
                            address.high(),
                            any(
                                    List.of(
                                            address.high() + 1,
                                            WiredNode.nodeAddress(WiredNode.SELF).high())));
            packet.putLong(prefix).putLong(address.low() | usually(0L, 1L << 32));
        }
        return packet.put(payload).array();
    }

    /// RFC 1071. Zero for a valid header.
    static int checksum(ByteBuffer packet, int offset, int length) {
        int sum = 0;
        for (int i = 0; i < length; i += 2) {
            sum += packet.getChar(offset + i);
        }
        sum = (sum & 0xffff) + (sum >>> 16);
        return ~(sum + (sum >>> 16)) & 0xffff;
    }

    private int trafficClass() {
        return faulty && random.nextInt(4) == 0 ? random.nextInt(256) : 0;
    }

    private int ttl() {
        return usually(64, random.nextInt(3));
    }

    private boolean rarely() {
        return faulty && random.nextInt(30) == 0;
    }

    private <T> T usually(T right, T wrong) {
        return rarely() ? wrong : right;
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
