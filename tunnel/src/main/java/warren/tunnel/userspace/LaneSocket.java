// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;
import warren.linux.EventFd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.udp.ReceiveBatch;
import warren.linux.udp.SendBatch;
import warren.linux.udp.UdpPort;
import warren.linux.udp.UdpSocket;

/// One lane's socket of the tunnel's UDP port. It is opened, closed and replaced while loops use
/// it. Loops hold the read lock for the length of one system call. So a socket is closed only when
/// no loop uses it, and no loop uses a descriptor number that now belongs to another file.
/// Thread-safe; taking the lock allocates nothing.
final class LaneSocket implements AutoCloseable {
    private final StampedLock lock = new StampedLock();
    private final EventFd changed;
    private final boolean gro;

    // Written under the write lock; read under the read lock or, as a hint, without.
    private volatile @Nullable UdpPort port;

    /// Until it is set, datagrams wait in the socket.
    private volatile boolean receiving;

    /// @param changed signalled after every change; the receiving loop polls it
    /// @param gro whether the kernel may coalesce received datagrams (GRO)
    LaneSocket(EventFd changed, boolean gro) {
        this.changed = changed;
        this.gro = gro;
    }

    /// Replaces the socket by `next`, which this object will close. The new socket only sends until
    /// [#startReceiving] is called.
    void change(@Nullable UdpPort next) {
        if (gro && next != null) {
            // a probe found support; without it everything is only slower
            var _ = next.receiveOffload();
        }
        UdpPort before;
        long stamp = lock.writeLock();
        try {
            before = port;
            port = next;
            receiving = false;
        } finally {
            lock.unlockWrite(stamp);
        }
        changed.signal();
        if (before != null) {
            before.close();
        }
    }

    void startReceiving() {
        receiving = true;
        changed.signal();
    }

    /// The bound port number; 0 if none is bound.
    int portNumber() {
        UdpPort now = port;
        return now == null ? 0 : now.port();
    }

    void mark(int mark) throws ErrnoException {
        long stamp = lock.readLock();
        try {
            if (port != null) {
                port.mark(mark);
            }
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /// Adds one family's socket to a fresh `poll`. Returns its slot, or -1 if none is receiving.
    /// If the socket is closed while the poll waits, a signal of the event descriptor ends the
    /// wait, and the caller starts over with another poll.
    int addTo(Poll poll, boolean ipv4) {
        long stamp = lock.readLock();
        try {
            UdpSocket socket = receiving ? socket(ipv4) : null;
            return socket == null ? -1 : poll.add(socket.fd(), Poll.READ);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /// Receives the datagrams that wait in one family's socket; 0 if there are none or no socket is
    /// receiving.
    int receive(ReceiveBatch batch, boolean ipv4) throws ErrnoException {
        long stamp = lock.readLock();
        try {
            UdpSocket socket = receiving ? socket(ipv4) : null;
            return socket == null ? 0 : socket.receive(batch);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /// Sends the rest of `batch` through one family's socket. Waits a moment if it is full.
    ///
    /// @return false if some are left unsent, because the socket stayed full or is not open
    boolean send(SendBatch batch, boolean ipv4, WriteWait wait) throws ErrnoException {
        long stamp = lock.readLock();
        try {
            UdpSocket socket = socket(ipv4);
            if (socket == null) {
                return false;
            }
            boolean sent = socket.send(batch);
            while (!sent && wait.until(socket.fd())) {
                sent = socket.send(batch);
            }
            return sent;
        } finally {
            lock.unlockRead(stamp);
        }
    }

    @Override
    public void close() {
        change(null);
    }

    private @Nullable UdpSocket socket(boolean ipv4) {
        UdpPort now = port;
        if (now == null) {
            return null;
        }
        return ipv4 ? now.v4() : now.v6().orElse(null);
    }
}
