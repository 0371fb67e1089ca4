// SPDX-License-Identifier: Apache-2.0
package warren.linux.icmp;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import warren.linux.Fd;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.Outcome;
import warren.linux.libc.SocketCalls;
import warren.linux.libc.Structs;
import warren.net.IpAddress;

/// Sends echo requests of one address family and receives their replies (RFC 792, and RFC 4443
/// section 4). Each request carries a number, which its reply repeats. Needs CAP_NET_RAW. Never
/// blocks. One thread may send while another receives.
public final class EchoSocket implements AutoCloseable {
    private static final int IPPROTO_ICMP = 1;
    private static final int IPPROTO_ICMPV6 = 58;
    private static final int SOL_RAW = 255;
    private static final int IPPROTO_IP = 0;
    private static final int IPPROTO_IPV6 = 41;
    private static final int IP_MTU_DISCOVER = 10;
    private static final int IPV6_MTU_DISCOVER = 23;

    /// `IPV6_PMTUDISC_DO` has the same value.
    private static final int IP_PMTUDISC_DO = 2;

    /// `ICMP_FILTER` and `ICMP6_FILTER` have the same value.
    private static final int FILTER = 1;

    private static final int ICMP_ECHO = 8;
    private static final int ICMP_ECHOREPLY = 0;
    private static final int ICMP6_ECHO_REQUEST = 128;
    private static final int ICMP6_ECHO_REPLY = 129;
    private static final int IPV4_HEADER = 20;
    private static final int MAX_IPV4_HEADER = 60;
    private static final int IPV6_HEADER = 40;

    /// Tells Warren's replies from those to other programs, which a raw socket also receives.
    public static final short IDENTIFIER = 0x5772;

    private static final int CHECKSUM_AT = 2;
    private static final int IDENTIFIER_AT = 4;
    private static final int NUMBER_AT = 8;
    private static final int MIN_MESSAGE = NUMBER_AT + Long.BYTES;

    private final Fd fd;
    private final boolean ipv4;
    private final MemorySegment received = Arena.ofAuto().allocate(MAX_IPV4_HEADER + MIN_MESSAGE);
    private final ByteBuffer reply = received.asByteBuffer();

    private EchoSocket(Fd fd, boolean ipv4) {
        this.fd = fd;
        this.ipv4 = ipv4;
    }

    public static EchoSocket open(boolean ipv4) throws ErrnoException {
        int type = SocketCalls.SOCK_RAW | SocketCalls.SOCK_NONBLOCK | SocketCalls.SOCK_CLOEXEC;
        int number =
                ipv4
                        ? SocketCalls.socket(SocketCalls.AF_INET, type, IPPROTO_ICMP)
                        : SocketCalls.socket(SocketCalls.AF_INET6, type, IPPROTO_ICMPV6);
        Fd fd = new Fd(Outcome.check(number, "socket ICMP"));
        try (Arena arena = Arena.ofConfined()) {
            // The filter has a bit for each message type. On Linux, a set bit blocks the type.
            MemorySegment filter = arena.allocate(JAVA_INT, ipv4 ? 1 : 8).fill((byte) -1);
            int passed = ipv4 ? ICMP_ECHOREPLY : ICMP6_ECHO_REPLY;
            filter.setAtIndex(JAVA_INT, passed / 32, ~(1 << (passed % 32)));
            Outcome.check(
                    SocketCalls.setsockopt(number, ipv4 ? SOL_RAW : IPPROTO_ICMPV6, FILTER, filter),
                    "setsockopt ICMP_FILTER");
            return new EchoSocket(fd, ipv4);
        } catch (ErrnoException e) {
            fd.close();
            throw e;
        }
    }

    /// Makes [#send] fail for a packet that exceeds the path MTU, like `ping -M do`.
    public void forbidFragments() throws ErrnoException {
        int level = ipv4 ? IPPROTO_IP : IPPROTO_IPV6;
        int option = ipv4 ? IP_MTU_DISCOVER : IPV6_MTU_DISCOVER;
        Outcome.check(
                SocketCalls.setsockopt(fd.number(), level, option, IP_PMTUDISC_DO),
                "setsockopt IP_MTU_DISCOVER");
    }

    public Fd fd() {
        return fd;
    }

    /// @param to an address of the socket's family
    /// @param size the length of the IP packet; 0 for the shortest possible
    public void send(IpAddress to, int size, long number) throws ErrnoException {
        try (Arena arena = Arena.ofConfined()) {
            int length = Math.max(size - (ipv4 ? IPV4_HEADER : IPV6_HEADER), MIN_MESSAGE);
            MemorySegment message = arena.allocate(length);
            ByteBuffer fields =
                    message.asByteBuffer()
                            .put(0, (byte) (ipv4 ? ICMP_ECHO : ICMP6_ECHO_REQUEST))
                            .putShort(IDENTIFIER_AT, IDENTIFIER)
                            .putLong(NUMBER_AT, number);
            if (ipv4) { // the kernel fills in only the checksum of ICMPv6
                fields.putShort(CHECKSUM_AT, checksum(fields));
            }
            Outcome.check(
                    SocketCalls.sendto(fd.number(), message, 0, address(arena, to)), "ping", to);
        }
    }

    /// RFC 1071. The padding is zero, and so adds nothing.
    private static short checksum(ByteBuffer message) {
        int sum = 0;
        for (int at = 0; at < MIN_MESSAGE; at += Short.BYTES) {
            sum += Short.toUnsignedInt(message.getShort(at));
            sum = (sum & 0xffff) + (sum >>> 16);
        }
        return (short) ~sum;
    }

    private MemorySegment address(Arena arena, IpAddress to) {
        StructLayout layout = ipv4 ? Structs.sockaddr_in : Structs.sockaddr_in6;
        MemorySegment address = arena.allocate(layout);
        address.set(JAVA_SHORT, 0, (short) (ipv4 ? SocketCalls.AF_INET : SocketCalls.AF_INET6));
        long offset = Structs.offset(layout, ipv4 ? "sin_addr" : "sin6_addr");
        byte[] bytes = to.toBytes();
        MemorySegment.copy(bytes, 0, address, JAVA_BYTE, offset, bytes.length);
        return address;
    }

    /// Reads one waiting packet, and passes on its number if it is a reply to Warren.
    public void receive(LongConsumer numbers) {
        int length = SocketCalls.recv(fd.number(), received, 0);
        int start = ipv4 ? 4 * (reply.get(0) & 0xf) : 0; // only IPv4 includes the IP header
        if (length >= start + MIN_MESSAGE && reply.getShort(start + IDENTIFIER_AT) == IDENTIFIER) {
            numbers.accept(reply.getLong(start + NUMBER_AT));
        }
    }

    @Override
    public void close() {
        fd.close();
    }
}
