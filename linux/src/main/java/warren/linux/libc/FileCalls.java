// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;

/// Files and descriptors: `open(2)`, `read(2)`, `ioctl(2)`, `eventfd(2)` and related calls. Methods
/// return the result or `-errno`. They do not keep buffers after the call. Thread-safe: no state.
public final class FileCalls {
    // <asm-generic/fcntl.h>
    public static final int O_RDONLY = 0;
    public static final int O_RDWR = 2;
    public static final int O_CREAT = 0x40;
    public static final int O_EXCL = 0x80;
    public static final int O_NONBLOCK = 0x800;
    public static final int O_CLOEXEC = 0x80000;
    public static final int O_PATH = 0x200000;
    public static final int F_GETLK = 5;
    public static final short F_WRLCK = 1;
    // <linux/fcntl.h>
    private static final int AT_FDCWD = -100;
    // <linux/eventfd.h>
    public static final int EFD_NONBLOCK = O_NONBLOCK;
    public static final int EFD_CLOEXEC = O_CLOEXEC;
    // <linux/stat.h>
    public static final int S_IFCHR = 0x2000;

    private static final SystemCall open = SystemCall.of("open");
    private static final SystemCall close = SystemCall.of("close");
    private static final SystemCall read = SystemCall.of("read");
    private static final SystemCall write = SystemCall.of("write");
    private static final SystemCall writev = SystemCall.of("writev");
    private static final SystemCall ioctl = SystemCall.of("ioctl");
    private static final SystemCall fcntl = SystemCall.of("fcntl");
    private static final SystemCall eventfd = SystemCall.of("eventfd");

    private FileCalls() {}

    /// `open(2)`: returns a descriptor. Every caller in this module adds [#O_CLOEXEC]. `mode` only
    /// matters with [#O_CREAT].
    public static int open(String path, int flags, int mode) {
        try (Arena arena = Arena.ofConfined()) {
            return open.repeat(arena.allocateFrom(path).address(), flags, mode);
        }
    }

    /// `close(2)`, never retried: Linux frees the descriptor even if it returns `EINTR`, so a
    /// second call could close a file that another thread has just opened.
    public static int close(int fd) {
        return close.once(fd);
    }

    /// `read(2)` into `length` bytes of native memory `buffer` from `offset` on. Allocates nothing.
    public static int read(int fd, MemorySegment buffer, long offset, int length) {
        try {
            return read.repeat(fd, Native.address(buffer, offset, length), length);
        } finally {
            Reference.reachabilityFence(buffer);
        }
    }

    /// `write(2)` of `length` bytes of native memory `buffer` from `offset` on; may write less.
    /// Allocates nothing.
    public static int write(int fd, MemorySegment buffer, long offset, int length) {
        try {
            return write.repeat(fd, Native.address(buffer, offset, length), length);
        } finally {
            Reference.reachabilityFence(buffer);
        }
    }

    /// `writev(2)` of the first `count` entries of the `iovec` array `vectors`, all of which must
    /// point into live memory. Allocates nothing.
    public static int writev(int fd, MemorySegment vectors, int count) {
        try {
            return writev.repeat(fd, Native.address(vectors), count);
        } finally {
            Reference.reachabilityFence(vectors);
        }
    }

    /// `ioctl(2)` with a pointer argument.
    public static int ioctl(int fd, long request, MemorySegment argument) {
        try {
            return ioctl.repeat(fd, request, Native.address(argument));
        } finally {
            Reference.reachabilityFence(argument);
        }
    }

    /// `ioctl(2)` with a number instead of the pointer.
    public static int ioctl(int fd, long request, long argument) {
        return ioctl.repeat(fd, request, argument);
    }

    /// `fcntl(2)` with a pointer argument.
    public static int fcntl(int fd, int command, MemorySegment argument) {
        try {
            return fcntl.repeat(fd, command, Native.address(argument));
        } finally {
            Reference.reachabilityFence(argument);
        }
    }

    /// `eventfd(2)`.
    public static int eventfd(int initial, int flags) {
        return eventfd.once(initial, flags);
    }

    /// `mknod(2)`; `device` as `makedev(3)` builds it.
    public static int mknod(String path, int mode, long device) {
        try (Arena arena = Arena.ofConfined()) {
            return RawSyscall.MKNODAT.call(
                    AT_FDCWD, arena.allocateFrom(path).address(), mode, device);
        }
    }
}
