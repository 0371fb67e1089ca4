// SPDX-License-Identifier: Apache-2.0
package warren.linux.netlink;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.linux.EventFd;
import warren.linux.Fd;
import warren.linux.Poll;
import warren.linux.errno.Errno;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.Outcome;
import warren.linux.libc.SocketCalls;

/// A netlink socket, of any protocol. It always belongs to the network namespace of the thread that
/// opened it, whichever thread uses it later.
///
/// Use a socket either for requests or, after `join`, for events: a thread that waits in `receive`
/// blocks requests. Every method waits in native code, so wait for events on a platform thread.
/// Thread-safe: one call at a time holds `lock`; `close` wakes it up first. Keeps no copy of what
/// it sent or received, because it may hold keys.
public final class NetlinkSocket implements AutoCloseable {
    /// The kernel fills each datagram of a dump up to the size of the receiver's buffer.
    private static final int MIN_BUFFER = 32 * 1024;

    /// The kernel answers within the call that sends the request. The timeout only keeps a bug from
    /// causing a hang.
    private static final int RESPONSE_TIMEOUT_MILLIS = 10_000;

    /// If something changes during a dump, it is repeated. If it changes this often, something is
    /// wrong with the machine, and the caller gets an error.
    private static final int DUMP_ATTEMPTS = 50;

    // struct sockaddr_nl: u16 family, u16 pad, u32 pid, u32 groups.
    private static final int SOCKADDR_NL_LENGTH = 2 + 2 + 4 + 4;

    // Set at construction.
    private final Fd fd;
    private final EventFd wakeUp;
    private final int port;

    private final ReentrantLock lock = new ReentrantLock();

    private volatile boolean closed;

    /// The socket has no shared arena, because closing one interrupts every thread of the JVM.
    @GuardedBy("lock")
    private final Poll poll = new Poll(Arena.ofAuto(), 2);

    @GuardedBy("lock")
    private final int readable;

    @GuardedBy("lock")
    private int sequence;

    private NetlinkSocket(Fd fd, EventFd wakeUp, int port) {
        this.fd = fd;
        this.wakeUp = wakeUp;
        this.port = port;
        this.readable = poll.add(fd, Poll.READ);
        poll.add(wakeUp.fd(), Poll.READ);
    }

    /// Opens a socket in the calling thread's network namespace.
    ///
    /// @param protocol `NETLINK_ROUTE` or the like
    public static NetlinkSocket open(int protocol) throws IOException {
        int type = SocketCalls.SOCK_RAW | SocketCalls.SOCK_CLOEXEC;
        var fd =
                new Fd(
                        Outcome.check(
                                SocketCalls.socket(SocketCalls.AF_NETLINK, type, protocol),
                                "socket AF_NETLINK",
                                protocol));
        try {
            int port = bindToKernel(fd.number());
            return new NetlinkSocket(fd, EventFd.open(), port);
        } catch (ErrnoException e) {
            fd.close();
            throw e;
        }
    }

    /// Sends a request and waits until the kernel has accepted it.
    ///
    /// @throws NetlinkException if the kernel refuses
    public void execute(NetlinkRequest request) throws IOException {
        exchange(request, NetlinkConstants.NLM_F_ACK);
    }

    /// Sends several requests in one datagram, as a transaction of netfilter needs, and waits for
    /// the first error or acknowledgement. Exactly one request must have the flag `NLM_F_ACK`.
    ///
    /// @throws NetlinkException if the kernel refuses any request
    public void executeAll(String operation, List<NetlinkRequest> requests) throws IOException {
        lock.lock();
        try {
            requireOpen();
            int own = ++sequence;
            var all = new ByteArrayOutputStream();
            for (NetlinkRequest request : requests) {
                all.writeBytes(encode(request, 0, own));
            }
            setBuffer(SocketCalls.SO_SNDBUFFORCE, SocketCalls.SO_SNDBUF, all.size());
            send(operation, all.toByteArray());
            collect(operation, new Response(operation, own, port));
        } finally {
            lock.unlock();
        }
    }

    /// Sends a request for one object, and returns the messages before the acknowledgement.
    ///
    /// @throws NetlinkException if the kernel refuses
    public List<NetlinkMessage> ask(NetlinkRequest request) throws IOException {
        return exchange(request, NetlinkConstants.NLM_F_ACK).messages();
    }

    /// Lists objects. As far as the kernel can tell, the list is a consistent snapshot: if a change
    /// interrupts the dump, it is repeated.
    ///
    /// @throws NetlinkException if the kernel refuses, or with `EAGAIN` if changes never stop
    public List<NetlinkMessage> dump(NetlinkRequest request) throws IOException {
        for (int attempt = 0; attempt < DUMP_ATTEMPTS; attempt++) {
            var response = exchange(request, NetlinkConstants.NLM_F_DUMP);
            if (!response.interrupted()) {
                return response.messages();
            }
        }
        throw new NetlinkException(
                request.operation(),
                Errno.EAGAIN,
                "changed " + DUMP_ATTEMPTS + " times while it was listed");
    }

    /// As [#dump(NetlinkRequest)], with [NetlinkMessage#decode].
    public <T> List<T> dump(NetlinkRequest request, Function<PayloadReader, @Nullable T> decoder)
            throws IOException {
        return NetlinkMessage.decode(request.operation(), dump(request), decoder);
    }

    /// Lists objects one by one, for tables that are too large for [#dump]. Objects that change
    /// meanwhile may be missed or repeated. The receiver must not use this socket.
    public void scan(NetlinkRequest request, Consumer<NetlinkMessage> receiver) throws IOException {
        lock.lock();
        try {
            requireOpen();
            Response response = new Response(request.operation(), ++sequence, port);
            response.passTo(receiver);
            send(request, NetlinkConstants.NLM_F_DUMP, sequence);
            var _ = collect(request.operation(), response);
        } finally {
            lock.unlock();
        }
    }

    /// Requests a list of objects, which [#receive] will return among the events. Call it once,
    /// before the first [#receive]. That also returns the kernel's response to the request itself.
    public void announce(NetlinkRequest request) throws IOException {
        lock.lock();
        try {
            requireOpen();
            send(request, NetlinkConstants.NLM_F_DUMP, ++sequence);
        } finally {
            lock.unlock();
        }
    }

    /// Subscribes to a multicast group (`RTNLGRP_LINK` and the like).
    public void join(int group) throws IOException {
        setOption(NetlinkConstants.NETLINK_ADD_MEMBERSHIP, group, "NETLINK_ADD_MEMBERSHIP");
    }

    /// Sets how many bytes of events the kernel buffers before it drops some; above the system
    /// limit if permitted. The kernel rounds the number.
    public void receiveBuffer(int bytes) throws IOException {
        setBuffer(SocketCalls.SO_RCVBUFFORCE, SocketCalls.SO_RCVBUF, bytes);
    }

    private void setBuffer(int forced, int limited, int bytes) throws IOException {
        lock.lock();
        try {
            requireOpen();
            int level = SocketCalls.SOL_SOCKET;
            if (SocketCalls.setsockopt(fd.number(), level, forced, bytes) < 0) {
                Outcome.check(
                        SocketCalls.setsockopt(fd.number(), level, limited, bytes),
                        "setsockopt SO_RCVBUF/SO_SNDBUF");
            }
        } finally {
            lock.unlock();
        }
    }

    /// Waits for events of the joined groups.
    ///
    /// @return null once the socket is closed
    /// @throws ErrnoException with `ENOBUFS` if the kernel had to drop events. This drops all
    ///     waiting events too, because only then does the kernel deliver again. Every later change
    ///     is an event again, or another `ENOBUFS`
    public NetlinkMessage.@Nullable Batch receive() throws IOException {
        return receive(true);
    }

    /// Like [#receive], but returns null at once if no event is waiting.
    public NetlinkMessage.@Nullable Batch receiveWaiting() throws IOException {
        return receive(false);
    }

    private NetlinkMessage.@Nullable Batch receive(boolean blocks) throws IOException {
        lock.lock();
        try {
            while (!closed) {
                if (awaitReadable(blocks ? -1 : 0)) {
                    return NetlinkMessage.parse(receiveDatagram());
                }
                if (!blocks) {
                    break;
                }
            }
            return null;
        } catch (ErrnoException e) {
            if (e.errno() == Errno.ENOBUFS) {
                dropWaiting();
            }
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /// Wakes the waiting thread and closes the socket. Idempotent.
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        wakeUp.signal();
        lock.lock();
        try {
            if (fd.isOpen()) {
                fd.close();
                wakeUp.close();
            }
        } finally {
            lock.unlock();
        }
    }

    /// Binds to a port of the kernel's choice. Connects to the kernel, so that the socket refuses
    /// other senders. Asks for extended acks and strict checking.
    private static int bindToKernel(int fd) throws ErrnoException {
        try (Arena arena = Arena.ofConfined()) {
            var address = arena.allocate(SOCKADDR_NL_LENGTH, Integer.BYTES);
            address.set(JAVA_SHORT, 0, (short) SocketCalls.AF_NETLINK);
            Outcome.check(SocketCalls.bind(fd, address), "bind netlink");
            Outcome.check(SocketCalls.connect(fd, address), "connect netlink");
            Outcome.check(SocketCalls.getsockname(fd, address), "getsockname netlink");
            int level = NetlinkConstants.SOL_NETLINK;
            Outcome.check(
                    SocketCalls.setsockopt(fd, level, NetlinkConstants.NETLINK_EXT_ACK, 1),
                    "setsockopt NETLINK_EXT_ACK");
            Outcome.check(
                    SocketCalls.setsockopt(fd, level, NetlinkConstants.NETLINK_CAP_ACK, 1),
                    "setsockopt NETLINK_CAP_ACK");
            Outcome.check(
                    SocketCalls.setsockopt(fd, level, NetlinkConstants.NETLINK_GET_STRICT_CHK, 1),
                    "setsockopt NETLINK_GET_STRICT_CHK");
            return address.get(JAVA_INT, 4);
        }
    }

    private Response exchange(NetlinkRequest request, int mode) throws IOException {
        lock.lock();
        try {
            requireOpen();
            int own = ++sequence;
            send(request, mode, own);
            return collect(request.operation(), new Response(request.operation(), own, port));
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private void send(NetlinkRequest request, int mode, int own) throws IOException {
        send(request.operation(), encode(request, mode, own));
    }

    private byte[] encode(NetlinkRequest request, int mode, int own) {
        byte[] payload = request.payload().toByteArray();
        int flags = request.flags() | mode | NetlinkConstants.NLM_F_REQUEST;
        byte[] message = NetlinkMessage.encode(request.type(), flags, own, port, payload);
        Arrays.fill(payload, (byte) 0);
        return message;
    }

    /// Wipes the datagram, which may hold keys.
    @GuardedBy("lock")
    private void send(String operation, byte[] datagram) throws IOException {
        try (Arena call = Arena.ofConfined()) {
            var data = call.allocateFrom(JAVA_BYTE, datagram);
            int sent = SocketCalls.sendto(fd.number(), data, 0, MemorySegment.NULL);
            data.fill((byte) 0);
            Outcome.check(sent, operation);
        } finally {
            Arrays.fill(datagram, (byte) 0);
        }
    }

    @GuardedBy("lock")
    private Response collect(String operation, Response response) throws IOException {
        boolean complete = false;
        while (!complete) {
            if (!awaitReadable(RESPONSE_TIMEOUT_MILLIS)) {
                requireOpen();
                throw new NetlinkException(operation, Errno.EIO, "the kernel does not answer");
            }
            complete = response.accept(NetlinkMessage.parse(receiveDatagram()));
        }
        return response;
    }

    /// Waits until there is something to receive; false after the timeout or if `close` woke us.
    @GuardedBy("lock")
    private boolean awaitReadable(int timeoutMillis) throws ErrnoException {
        poll.await(timeoutMillis);
        return !closed && poll.readable(readable);
    }

    /// Receives one whole datagram of any size: asks for its length before reading it.
    @GuardedBy("lock")
    private byte[] receiveDatagram() throws ErrnoException {
        int peek = SocketCalls.MSG_PEEK | SocketCalls.MSG_TRUNC | SocketCalls.MSG_DONTWAIT;
        int length =
                Outcome.check(
                        SocketCalls.recv(fd.number(), MemorySegment.NULL, peek), "recv netlink");
        try (Arena call = Arena.ofConfined()) {
            MemorySegment buffer = call.allocate(Math.max(length, MIN_BUFFER));
            int got =
                    Outcome.check(
                            SocketCalls.recv(fd.number(), buffer, SocketCalls.MSG_DONTWAIT),
                            "recv netlink");
            MemorySegment datagram = buffer.asSlice(0, got);
            byte[] copy = datagram.toArray(JAVA_BYTE);
            datagram.fill((byte) 0);
            return copy;
        }
    }

    /// Discards the waiting events, and returns whether there were any. After an overflow, the
    /// kernel drops further events silently until the socket is empty (`NETLINK_S_CONGESTED`,
    /// `net/netlink/af_netlink.c`).
    @CanIgnoreReturnValue
    public boolean dropWaiting() {
        lock.lock();
        try {
            boolean any = false;
            while (!closed) {
                int got =
                        SocketCalls.recv(fd.number(), MemorySegment.NULL, SocketCalls.MSG_DONTWAIT);
                if (got < 0 && got != -Errno.ENOBUFS) {
                    break;
                }
                any = true;
            }
            return any;
        } finally {
            lock.unlock();
        }
    }

    private void setOption(int option, int value, String name) throws IOException {
        lock.lock();
        try {
            requireOpen();
            Outcome.check(
                    SocketCalls.setsockopt(
                            fd.number(), NetlinkConstants.SOL_NETLINK, option, value),
                    "setsockopt " + name,
                    value);
        } finally {
            lock.unlock();
        }
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("netlink socket is closed");
        }
    }
}
