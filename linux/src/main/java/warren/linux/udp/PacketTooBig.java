// SPDX-License-Identifier: Apache-2.0
package warren.linux.udp;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import warren.linux.Fd;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.Outcome;
import warren.linux.libc.SocketCalls;
import warren.linux.libc.Structs;

/// Tells this host's kernel the MTU of an IPv6 path, if the routers on it do not. Sends the host
/// the ICMPv6 message that a router should have sent (RFC 4443 section 3.2). For ten minutes, the
/// kernel then fragments larger datagrams, unless their sender forbids it. Needs CAP_NET_RAW.
public final class PacketTooBig {
    private static final int SOCK_RAW = 3;
    private static final int IPPROTO_ICMPV6 = 58;
    private static final int LOOPBACK_END = 15;
    private static final int UDP = 17;
    private static final int UDP_HEADER = 8;

    private PacketTooBig() {}

    /// @param sender any UDP socket of this host; the kernel ignores reports about unknown ports
    /// @param high the first half of the destination address
    /// @param low its second half
    public static void report(UdpSocket sender, long high, long low, int mtu)
            throws ErrnoException {
        byte[] message =
                ByteBuffer.allocate(56)
                        .put((byte) 2) // the kernel fills in the checksum
                        .putInt(4, mtu)
                        .put(8, (byte) 0x60) // the packet's IPv6 header, without a source
                        .putShort(12, (short) UDP_HEADER)
                        .put(14, (byte) UDP)
                        .putLong(32, high)
                        .putLong(40, low)
                        .putShort(48, (short) sender.port())
                        .array();
        int type = SOCK_RAW | SocketCalls.SOCK_CLOEXEC;
        int fd =
                Outcome.check(
                        SocketCalls.socket(SocketCalls.AF_INET6, type, IPPROTO_ICMPV6),
                        "socket ICMPv6");
        try (Arena arena = Arena.ofConfined();
                Fd _ = new Fd(fd)) {
            MemorySegment loopback = arena.allocate(Structs.sockaddr_in6);
            loopback.set(JAVA_SHORT, 0, (short) SocketCalls.AF_INET6);
            long address = Structs.offset(Structs.sockaddr_in6, "sin6_addr");
            loopback.set(JAVA_BYTE, address + LOOPBACK_END, (byte) 1);
            Outcome.check(
                    SocketCalls.sendto(fd, arena.allocateFrom(JAVA_BYTE, message), 0, loopback),
                    "send packet too big");
        }
    }
}
