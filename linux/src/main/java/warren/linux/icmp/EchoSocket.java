// SPDX-License-Identifier: Apache-2.0
package warren.linux.icmp;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import warren.linux.Fd;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.Outcome;
import warren.linux.libc.SocketCalls;
import warren.linux.libc.Structs;
import warren.net.IpAddress;

/// Sends ICMPv6 echo requests and receives their replies (RFC 4443 section 4). Each request
/// carries a number, which its reply repeats. Needs CAP_NET_RAW. Never blocks. One thread may send
/// while another receives.
public final class EchoSocket implements AutoCloseable {
    private static final int IPPROTO_ICMPV6 = 58;
    private static final int ICMP6_FILTER = 1;
    private static final int ECHO_REQUEST = 128;
    private static final int ECHO_REPLY = 129;
    private static final int IPV6_HEADER = 40;

    /// Tells Warren's replies from those to other programs, which a raw socket also receives.
    private static final short IDENTIFIER = 0x5772;

    private static final int IDENTIFIER_AT = 4;
    private static final int NUMBER_AT = 8;
    private static final int MIN_MESSAGE = NUMBER_AT + Long.BYTES;

    private final Fd fd;
    private final MemorySegment received = Arena.ofAuto().allocate(MIN_MESSAGE);
    private final ByteBuffer reply = received.asByteBuffer();

    private EchoSocket(Fd fd) {
        this.fd = fd;
    }

    public static EchoSocket open() throws ErrnoException {
        int type = SocketCalls.SOCK_RAW | SocketCalls.SOCK_NONBLOCK | SocketCalls.SOCK_CLOEXEC;
        int number = SocketCalls.socket(SocketCalls.AF_INET6, type, IPPROTO_ICMPV6);
        Fd fd = new Fd(Outcome.check(number, "socket ICMPv6"));
        try (Arena arena = Arena.ofConfined()) {
            // The filter has a bit for each message type. On Linux, a set bit blocks the type.
            MemorySegment filter = arena.allocate(JAVA_INT, 8).fill((byte) -1);
            filter.setAtIndex(JAVA_INT, ECHO_REPLY / 32, ~(1 << (ECHO_REPLY % 32)));
            Outcome.check(
                    SocketCalls.setsockopt(number, IPPROTO_ICMPV6, ICMP6_FILTER, filter),
                    "setsockopt ICMP6_FILTER");
            return new EchoSocket(fd);
        } catch (ErrnoException e) {
            fd.close();
            throw e;
        }
    }

    public Fd fd() {
        return fd;
    }

    /// @param size the length of the IP packet; 0 for the shortest possible
    public void send(IpAddress to, int size, long number) throws ErrnoException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment message = arena.allocate(Math.max(size - IPV6_HEADER, MIN_MESSAGE));
            message.asByteBuffer()
                    .put(0, (byte) ECHO_REQUEST) // the kernel fills in the checksum
                    .putShort(IDENTIFIER_AT, IDENTIFIER)
                    .putLong(NUMBER_AT, number);
            MemorySegment address = arena.allocate(Structs.sockaddr_in6);
            address.set(JAVA_SHORT, 0, (short) SocketCalls.AF_INET6);
            long offset = Structs.offset(Structs.sockaddr_in6, "sin6_addr");
            MemorySegment.copy(to.toBytes(), 0, address, JAVA_BYTE, offset, 16);
            Outcome.check(SocketCalls.sendto(fd.number(), message, 0, address), "ping", to);
        }
    }

    /// Reads one waiting packet, and passes on its number if it is a reply to Warren.
    public void receive(LongConsumer numbers) {
        if (SocketCalls.recv(fd.number(), received, 0) == MIN_MESSAGE
                && reply.getShort(IDENTIFIER_AT) == IDENTIFIER) {
            numbers.accept(reply.getLong(NUMBER_AT));
        }
    }

    @Override
    public void close() {
        fd.close();
    }
}
