// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.nio.ByteBuffer;
import warren.net.IpAddress;

/// IP packets for a TUN device. The table does not check transport checksums, so they have none.
final class Packets {
    static final byte TCP = 6;
    static final byte UDP = 17;

    private Packets() {}

    /// @param first the first four bytes after a UDP header
    /// @param second the next four bytes
    static byte[] of(
            byte protocol, String source, String destination, int port, int first, int second) {
        boolean ipv4 = IpAddress.parse(source).isV4();
        short length = 20;
        ByteBuffer packet = ByteBuffer.allocate((ipv4 ? 20 : 40) + length);
        if (ipv4) {
            packet.putInt(0x4500_0000 + packet.capacity()).putInt(0);
            packet.put((byte) 64).put(protocol).putShort((short) 0);
        } else {
            packet.putInt(0x6000_0000).putShort(length).put(protocol).put((byte) 64);
        }
        packet.put(IpAddress.parse(source).toBytes()).put(IpAddress.parse(destination).toBytes());
        if (ipv4) {
            packet.putShort(10, headerChecksum(packet));
        }
        packet.putShort((short) 700).putShort((short) port).putShort(length).putShort((short) 0);
        return packet.putInt(first).putInt(second).array();
    }

    private static short headerChecksum(ByteBuffer packet) {
        int sum = 0;
        for (int i = 0; i < 20; i += Short.BYTES) {
            sum += Short.toUnsignedInt(packet.getShort(i));
        }
        return (short) ~(sum % 0xffff);
    }
}
