// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// The process and its threads: identity, signals, namespaces, mounts. Methods return the result or
/// `-errno`. Thread-safe: no state here. `setns` and `unshare` change only the calling thread, so
/// call them on a platform thread that exits afterwards.
public final class ProcessCalls {
    // <linux/sched.h>
    public static final int CLONE_NEWNET = 0x40000000;
    // <linux/mount.h>
    public static final long MS_BIND = 4096;
    // <linux/fs.h>
    public static final int MNT_DETACH = 2;

    private static final int RLIMIT_MEMLOCK = 8;

    private static final SystemCall setns = SystemCall.of("setns");
    private static final SystemCall unshare = SystemCall.of("unshare");
    private static final SystemCall mount = SystemCall.of("mount");
    private static final SystemCall umount2 = SystemCall.of("umount2");
    private static final SystemCall setsid = SystemCall.of("setsid");
    private static final CFunction geteuid = CFunction.of("geteuid");

    private ProcessCalls() {}

    /// `setns(2)`: moves the calling thread.
    public static int setns(int fd, int type) {
        return setns.once(fd, type);
    }

    /// `unshare(2)`: gives the calling thread namespaces of its own.
    public static int unshare(int flags) {
        return unshare.once(flags);
    }

    /// `mount(2)`; empty strings stand for `NULL`.
    public static int mount(String source, String target, String type, long flags, String data) {
        try (Arena arena = Arena.ofConfined()) {
            return mount.once(
                    stringOrNull(arena, source),
                    arena.allocateFrom(target).address(),
                    stringOrNull(arena, type),
                    flags,
                    stringOrNull(arena, data),
                    0);
        }
    }

    /// `umount2(2)`.
    public static int umount2(String target, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            return umount2.once(arena.allocateFrom(target).address(), flags);
        }
    }

    /// `setsid(2)`: returns the new session's id.
    public static int setsid() {
        return setsid.once();
    }

    /// `geteuid(2)`: unsigned, and never an error.
    public static int geteuid() {
        return (int) geteuid.call();
    }

    /// `bpf(2)`.
    public static int bpf(int command, MemorySegment attributes) {
        return RawSyscall.BPF.call(command, Native.address(attributes), attributes.byteSize(), 0);
    }

    /// `setrlimit(2)`: sets both limits of locked memory to `RLIM_INFINITY`.
    public static int unlimitLockedMemory() {
        return PrivilegeCalls.setrlimit(RLIMIT_MEMLOCK, -1);
    }

    private static long stringOrNull(Arena arena, String string) {
        return string.isEmpty() ? 0 : arena.allocateFrom(string).address();
    }
}
