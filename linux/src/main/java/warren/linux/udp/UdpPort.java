// SPDX-License-Identifier: Apache-2.0
package warren.linux.udp;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.Errno;
import warren.linux.errno.ErrnoException;

/// One UDP port number on IPv4 and, if the host has it, on IPv6. Immutable, except that the sockets
/// are closed once.
public final class UdpPort implements AutoCloseable {
    /// How often the kernel may choose another IPv4 port because that number is taken on IPv6. This
    /// is rare: a second try nearly always succeeds.
    private static final int ATTEMPTS = 100;

    private final UdpSocket v4;
    private final @Nullable UdpSocket v6;

    private UdpPort(UdpSocket v4, @Nullable UdpSocket v6) {
        this.v4 = v4;
        this.v6 = v6;
    }

    /// Binds `port` in the calling thread's network namespace.
    ///
    /// @param port 0 chooses a port that is free in both families
    public static UdpPort open(int port) throws ErrnoException {
        for (int attempt = 1; ; attempt++) {
            UdpSocket v4 = UdpSocket.openV4(port);
            try {
                return new UdpPort(v4, openV6IfSupported(v4.port()));
            } catch (ErrnoException e) {
                v4.close();
                boolean taken = e.errno() == Errno.EADDRINUSE;
                if (port != 0 || !taken || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /// Like [#open], but only for IPv4 on the loopback interface.
    public static UdpPort openLoopback(int port) throws ErrnoException {
        return new UdpPort(UdpSocket.openLoopback(port), null);
    }

    /// Like [#open], but opens the same port several times: see [#openAnother].
    ///
    /// @return `count` ports, which the caller closes one by one
    public static List<UdpPort> openGroup(int port, int count) throws ErrnoException {
        List<UdpPort> group = new ArrayList<>(List.of(open(port)));
        try {
            while (group.size() < count) {
                group.add(group.getFirst().openAnother());
            }
            return List.copyOf(group);
        } catch (ErrnoException e) {
            group.forEach(UdpPort::close);
            throw e;
        }
    }

    /// Opens the same port once more. The kernel distributes datagrams among all sockets of the
    /// port by addresses and ports: those of one sender always reach the same socket, as long as
    /// none is added. Other processes of this user could join, if they ask for it (`SO_REUSEPORT`);
    /// the kernel refuses the port to all others.
    private UdpPort openAnother() throws ErrnoException {
        UdpSocket another = v4.openAnother();
        try {
            return new UdpPort(another, v6 == null ? null : v6.openAnother());
        } catch (ErrnoException e) {
            another.close();
            throw e;
        }
    }

    private static @Nullable UdpSocket openV6IfSupported(int port) throws ErrnoException {
        try {
            return UdpSocket.openV6(port);
        } catch (ErrnoException e) {
            if (e.errno() == Errno.EAFNOSUPPORT) {
                return null;
            }
            throw e;
        }
    }

    public int port() {
        return v4.port();
    }

    public UdpSocket v4() {
        return v4;
    }

    /// Empty if the kernel runs without IPv6.
    public Optional<UdpSocket> v6() {
        return Optional.ofNullable(v6);
    }

    /// Requests receive and send buffers of this size for both sockets; see
    /// [UdpSocket#receiveBuffer].
    public void requestBuffers(int bytes) throws ErrnoException {
        for (UdpSocket socket : v6 == null ? List.of(v4) : List.of(v4, v6)) {
            socket.receiveBuffer(bytes);
            socket.sendBuffer(bytes);
        }
    }

    /// Calls [UdpSocket#mark] on both sockets.
    public void mark(int mark) throws ErrnoException {
        v4.mark(mark);
        if (v6 != null) {
            v6.mark(mark);
        }
    }

    /// Calls [UdpSocket#keepWhole] on both sockets.
    public void keepWhole(int hops) throws ErrnoException {
        v4.keepWhole(hops);
        if (v6 != null) {
            v6.keepWhole(hops);
        }
    }

    /// Asks the kernel to coalesce datagrams of one sender (`UDP_GRO`), which needs slots of 64 KiB
    /// in the [ReceiveBatch].
    ///
    /// @return whether the kernel supports it, for every socket of this port
    public boolean receiveOffload() {
        return v4.receiveOffload() && (v6 == null || v6.receiveOffload());
    }

    /// Whether the kernel supports [SendBatch#segment].
    public boolean canSegment() {
        return v4.canSegment();
    }

    @Override
    public void close() {
        v4.close();
        if (v6 != null) {
            v6.close();
        }
    }
}
