// SPDX-License-Identifier: Apache-2.0
package warren.linux.tun;

import java.lang.foreign.MemorySegment;
import warren.linux.Fd;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.FileCalls;
import warren.linux.libc.Outcome;
import warren.linux.libc.SocketCalls;

/// A TUN device without an interface. This object receives the packets written to the device, and
/// supplies those read from it. So the packet loops can run without the privilege to create an
/// interface. Every packet has a [VnetHeader]. Thread-safe: no state.
public final class TunPipe implements AutoCloseable {
    /// An index that no interface has.
    private static final int INDEX = 0;

    private final Fd fd;
    private final Tun tun;

    private TunPipe(Fd fd, Tun tun) {
        this.fd = fd;
        this.tun = tun;
    }

    /// @param name the device's name
    public static TunPipe open(String name) throws ErrnoException {
        int[] pair = new int[2];
        int type = SocketCalls.SOCK_DGRAM | SocketCalls.SOCK_NONBLOCK | SocketCalls.SOCK_CLOEXEC;
        Outcome.check(SocketCalls.socketpair(type, pair), "socketpair");
        return new TunPipe(new Fd(pair[0]), new PipeTun(name, new Fd(pair[1])));
    }

    /// The device; its user closes it.
    public Tun tun() {
        return tun;
    }

    /// Receives a packet written to the device. Returns its length with the header, or 0 if there
    /// is none.
    public int take(MemorySegment buffer) {
        return Math.max(0, FileCalls.read(fd.number(), buffer, 0, (int) buffer.byteSize()));
    }

    /// Supplies a packet, with its header, to the device's reader.
    ///
    /// @return false if too many are waiting already
    public boolean give(MemorySegment buffer, int length) {
        return FileCalls.write(fd.number(), buffer, 0, length) == length;
    }

    @Override
    public void close() {
        fd.close();
    }

    /// Emulates the interface queries that the kernel would otherwise handle.
    static final class PipeTun extends Tun {
        private final String name;
        private volatile int mtu;

        private PipeTun(String name, Fd fd) {
            super(fd, fd, true);
            this.name = name;
        }

        @Override
        public boolean offloadTcp() {
            return true;
        }

        @Override
        public boolean offloadTcpAndUdp() {
            return true;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public int index() {
            return INDEX;
        }

        @Override
        public int mtu() {
            return mtu;
        }

        @Override
        public void mtu(int bytes) {
            mtu = bytes;
        }

        @Override
        public boolean isUp() {
            return true;
        }
    }
}
