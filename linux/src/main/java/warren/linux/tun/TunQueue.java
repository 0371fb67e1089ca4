// SPDX-License-Identifier: Apache-2.0
package warren.linux.tun;

import java.lang.foreign.MemorySegment;
import warren.linux.Fd;
import warren.linux.Pieces;
import warren.linux.errno.Errno;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.FileCalls;

/// One queue of a TUN interface: delivers packets of some of the host's flows, and accepts packets
/// for the host. [#read] and [#write] have no state: one loop may read while another writes. Most
/// interfaces have only one queue, see [Tun#openQueues].
public sealed class TunQueue implements AutoCloseable permits Tun {
    private final Fd fd;
    private final Fd writing;
    private final boolean hasHeader;

    /// @param fd to read from
    /// @param writing to write to; may be the same
    TunQueue(Fd fd, Fd writing, boolean hasHeader) {
        this.fd = fd;
        this.writing = writing;
        this.hasHeader = hasHeader;
    }

    /// The descriptor to poll. After the deletion of the interface it reports an error.
    public Fd fd() {
        return fd;
    }

    /// Whether every packet read and written starts with a [VnetHeader].
    public boolean hasHeader() {
        return hasHeader;
    }

    /// Reads one IP packet from the host. Returns its length, or 0 if there is none. Never blocks,
    /// allocates nothing.
    ///
    /// @param buffer native memory; a packet (with its header) longer than `length` is truncated
    /// @throws ErrnoException `EBADFD` if the interface was deleted
    public int read(MemorySegment buffer, long offset, int length) throws ErrnoException {
        int got = FileCalls.read(fd.number(), buffer, offset, length);
        if (got >= 0) {
            return got;
        }
        return switch (-got) {
            case Errno.EAGAIN, Errno.EIO -> 0; // EIO: the interface is down
            default -> throw new ErrnoException("read TUN", -got);
        };
    }

    /// Writes one IP packet to the host. Returns false if the kernel refuses it, because the
    /// interface is down, the bytes are not IP, or memory is short. Allocates nothing.
    ///
    /// @throws ErrnoException `EBADFD` if the interface was deleted
    public boolean write(MemorySegment buffer, long offset, int length) throws ErrnoException {
        int put = FileCalls.write(writing.number(), buffer, offset, length);
        if (put >= 0) {
            return true;
        }
        return switch (-put) {
            case Errno.EBADFD, Errno.EBADF, Errno.EFAULT ->
                    throw new ErrnoException("write TUN", -put);
            default -> false;
        };
    }

    /// Like [#write], for one packet in pieces, which include the header if this queue has one.
    public boolean write(Pieces pieces) throws ErrnoException {
        int put = pieces.writeTo(writing);
        if (put >= 0) {
            return true;
        }
        return switch (-put) {
            case Errno.EBADFD, Errno.EBADF, Errno.EFAULT ->
                    throw new ErrnoException("writev TUN", -put);
            default -> false;
        };
    }

    /// Closes the queue. The interface disappears with its last queue. Idempotent.
    @Override
    public void close() {
        fd.close();
        writing.close();
    }
}
