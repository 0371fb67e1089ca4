// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.packet;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Writes and splits inner packets the slow way, byte by byte following the RFCs, to compare with
/// the packet path. A super-packet has the sum of its pseudo header in the checksum field.
public final class InnerStream {
    public final boolean v6;
    public final boolean tcp;

    /// IPv4 options or IPv6 extension headers.
    final byte[] extra;

    final byte[] tcpOptions;
    int identification;
    int sequence;
    int flags = InnerHeader.ACK;
    public int port = 4000;
    int typeOfService;

    InnerStream(boolean v6, boolean tcp, byte[] extra, byte[] tcpOptions) {
        this.v6 = v6;
        this.tcp = tcp;
        this.extra = extra;
        this.tcpOptions = tcpOptions;
    }

    /// A random packet that may be part of a super-packet.
    public static InnerStream random(Random random) {
        byte[] extra = new byte[random.nextInt(3) * 8];
        boolean v6 = random.nextBoolean();
        if (v6 && extra.length > 0) {
            extra[1] = (byte) (extra.length / 8 - 1);
        }
        byte[] options = new byte[random.nextInt(4) * 4];
        random.nextBytes(options);
        InnerStream stream = new InnerStream(v6, random.nextInt(4) > 0, extra, options);
        stream.identification = random.nextInt(65_536);
        stream.sequence = random.nextInt();
        stream.typeOfService = random.nextInt(256);
        stream.flags = (random.nextInt(256) & ~0x26) | InnerHeader.ACK; // without SYN, RST, URG
        return stream;
    }

    public int start() {
        return (v6 ? 40 : 20) + extra.length;
    }

    public int headers() {
        return start() + (tcp ? 20 + tcpOptions.length : 8);
    }

    /// The offset of the checksum in the transport header.
    public int checksum() {
        return tcp ? 16 : 6;
    }

    /// All of `payload` as one packet, whose checksum field has only the sum of its pseudo header.
    public byte[] superPacket(byte[] payload) {
        byte[] packet = build(payload, sequence, identification, flags);
        int field = start() + checksum();
        put16(packet, field, fold(pseudo(packet.length - start())));
        return packet;
    }

    /// The packets into which the kernel would split [#superPacket].
    public List<byte[]> split(byte[] payload, int size) {
        List<byte[]> packets = new ArrayList<>();
        int at = 0;
        do {
            int end = Math.min(payload.length, at + size);
            int now = flags;
            if (at > 0) {
                now &= ~InnerHeader.CWR;
            }
            if (end < payload.length) {
                now &= ~(InnerHeader.FIN | InnerHeader.PSH);
            }
            byte[] piece = java.util.Arrays.copyOfRange(payload, at, end);
            packets.add(build(piece, sequence + at, identification + packets.size(), now));
            at = end;
        } while (at < payload.length);
        return packets;
    }

    private byte[] build(byte[] payload, int seq, int id, int flagsNow) {
        int length = headers() + payload.length;
        ByteBuffer out = ByteBuffer.allocate(length);
        byte[] addresses = addresses();
        if (v6) {
            out.putInt(0x6000_0000 | typeOfService << 20 | 0x1234);
            out.putShort((short) (length - 40)).put((byte) (extra.length > 0 ? 60 : protocol()));
            out.put((byte) 64).put(addresses);
            if (extra.length > 0) {
                extra[0] = (byte) protocol();
            }
            out.put(extra);
        } else {
            out.put((byte) (0x45 + extra.length / 4)).put((byte) typeOfService);
            out.putShort((short) length).putShort((short) id).putShort((short) 0x4000);
            out.put((byte) 64).put((byte) protocol()).putShort((short) 0).put(addresses);
            out.put(extra);
            out.putShort(10, (short) ~fold(sum(out.array(), 0, start())));
        }
        out.putShort((short) port).putShort((short) 5201);
        if (tcp) {
            out.putInt(seq).putInt(77).put((byte) ((5 + tcpOptions.length / 4) << 4));
            out.put((byte) flagsNow).putShort((short) 501).putInt(0).put(tcpOptions);
        } else {
            out.putShort((short) (8 + payload.length)).putShort((short) 0);
        }
        out.put(payload);
        int rest = length - start();
        int check = ~fold(pseudo(rest) + sum(out.array(), start(), rest)) & 0xffff;
        put16(out.array(), start() + (tcp ? 16 : 6), !tcp && check == 0 ? 0xffff : check);
        return out.array();
    }

    /// Recomputes the checksums of a changed packet.
    void repair(byte[] packet) {
        int addresses = v6 ? 8 : 12;
        if (!v6) {
            put16(packet, 10, 0);
            put16(packet, 10, ~fold(sum(packet, 0, start())));
        }
        put16(packet, start() + checksum(), 0);
        long sum = sum(packet, addresses, packet.length - addresses);
        put16(packet, start() + checksum(), ~fold(sum + protocol() + packet.length - start()));
    }

    private int protocol() {
        return tcp ? 6 : 17;
    }

    private byte[] addresses() {
        byte[] addresses = new byte[v6 ? 32 : 8];
        new Random(99).nextBytes(addresses);
        return addresses;
    }

    private long pseudo(int length) {
        byte[] addresses = addresses();
        return sum(addresses, 0, addresses.length) + protocol() + length;
    }

    private static long sum(byte[] bytes, int at, int length) {
        long sum = 0;
        for (int i = 0; i < length; i++) {
            sum += (long) (bytes[at + i] & 0xff) << (i % 2 == 0 ? 8 : 0);
        }
        return sum;
    }

    private static int fold(long sum) {
        long folded = sum;
        while (folded > 0xffff) {
            folded = (folded & 0xffff) + (folded >> 16);
        }
        return (int) folded;
    }

    private static void put16(byte[] packet, int at, int value) {
        packet[at] = (byte) (value >> 8);
        packet[at + 1] = (byte) value;
    }

    static byte[] join(List<byte[]> packets) {
        var out = new ByteArrayOutputStream();
        packets.forEach(out::writeBytes);
        return out.toByteArray();
    }
}
