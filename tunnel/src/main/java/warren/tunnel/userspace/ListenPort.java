// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.util.List;
import warren.linux.errno.Errno;
import warren.linux.errno.ErrnoException;
import warren.linux.udp.UdpPort;

/// The tunnel's UDP port: one socket for each lane, all with the same port number. Changed by one
/// thread at a time.
///
/// Large socket buffers, firewall marks and ports below 1024 need privileges. A process that gives
/// up root therefore calls [#pin] first, and keeps those sockets until it exits.
final class ListenPort {
    /// The socket buffer size, for bursts; the kernel may grant less.
    private static final int SOCKET_BUFFER_BYTES = 4 << 20;

    private final List<LaneSocket> sockets;

    /// The sockets that are bound but not yet given to the loops; empty if there are none.
    private List<UdpPort> bound = List.of();

    /// The firewall mark that [#bind] last set.
    private int boundMark;

    /// The port number after [#pin]; 0 before.
    private int pinned;

    /// @param sockets one for each lane
    ListenPort(List<LaneSocket> sockets) {
        this.sockets = sockets;
    }

    /// Opens a port and closes the old one.
    ///
    /// @param number 0 lets the kernel choose
    /// @param mark the firewall mark of outgoing datagrams
    /// @throws ErrnoException if the port is not available; the old one stays open then
    void open(int number, int mark) throws ErrnoException {
        bind(number, mark);
        startSending();
        startReceiving();
    }

    /// Binds the port. Datagrams wait in its sockets until [#startReceiving], because a refused
    /// handshake message would be repeated only after five seconds.
    ///
    /// @throws ErrnoException as [#open]
    void bind(int number, int mark) throws ErrnoException {
        if (isPinned()) {
            requirePinned(number);
            return;
        }
        if (bound.isEmpty() || bound.getFirst().port() != number) {
            release();
            bound = UdpPort.openGroup(number, sockets.size());
            boundMark = 0;
        }
        try {
            for (UdpPort port : bound) {
                if (mark != boundMark) { // setting a mark needs CAP_NET_ADMIN, even if it is 0
                    port.mark(mark);
                }
                port.requestBuffers(SOCKET_BUFFER_BYTES);
            }
            boundMark = mark;
        } catch (ErrnoException e) {
            release();
            throw e;
        }
    }

    /// Binds the port for good.
    ///
    /// @throws ErrnoException as [#open]
    void pin(int number, int mark) throws ErrnoException {
        bind(number, mark);
        pinned = number;
    }

    boolean isPinned() {
        return pinned != 0;
    }

    /// @throws ErrnoException `EPERM` for another port that a new process could try to bind
    private void requirePinned(int number) throws ErrnoException {
        if (number == pinned) {
            return;
        }
        try {
            UdpPort.open(number).close();
        } catch (ErrnoException e) {
            if (e.errno() == Errno.EADDRINUSE) {
                throw e;
            }
        }
        throw new ErrnoException("change the port without root", Errno.EPERM);
    }

    /// Gives the loops the port that was bound, for sending only.
    void startSending() {
        for (int i = 0; i < bound.size(); i++) {
            sockets.get(i).change(bound.get(i));
        }
        bound = List.of();
    }

    void startReceiving() {
        sockets.forEach(LaneSocket::startReceiving);
    }

    /// Closes a port that was bound but not given to the loops.
    void release() {
        bound.forEach(UdpPort::close);
        bound = List.of();
    }

    /// The bound port number; 0 if none is bound.
    int number() {
        return sockets.getFirst().portNumber();
    }

    /// @throws ErrnoException `EPERM` for a change after [#pin]
    void mark(int mark) throws ErrnoException {
        if (isPinned()) {
            if (mark != boundMark) {
                throw new ErrnoException("change the firewall mark without root", Errno.EPERM);
            }
            return;
        }
        for (LaneSocket socket : sockets) {
            socket.mark(mark);
        }
    }

    void closeUnlessPinned() {
        if (!isPinned()) {
            close();
        }
    }

    void close() {
        release();
        sockets.forEach(LaneSocket::close);
    }
}
