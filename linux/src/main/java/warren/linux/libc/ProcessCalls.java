// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import java.lang.foreign.MemorySegment;

/// The process and its threads: identity, sessions, namespaces and limits. Methods return the
/// result or `-errno`. Thread-safe: no state here.
public final class ProcessCalls {
    // <linux/sched.h>
    public static final int CLONE_NEWNET = 0x40000000;

    private static final int RLIMIT_MEMLOCK = 8;

    // <linux/membarrier.h>
    private static final int MEMBARRIER_CMD_GLOBAL = 1;

    private static final SystemCall setns = SystemCall.of("setns");
    private static final SystemCall unshare = SystemCall.of("unshare");
    private static final SystemCall setsid = SystemCall.of("setsid");
    private static final CFunction geteuid = CFunction.of("geteuid");

    private ProcessCalls() {}

    /// `setns(2)`: moves only the calling thread, so call it on a platform thread that then exits.
    public static int setns(int fd, int type) {
        return setns.once(fd, type);
    }

    /// `unshare(2)`: like [#setns], moves only the calling thread.
    public static int unshare(int flags) {
        return unshare.once(flags);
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

    /// `membarrier(2)` for all processes, which the kernel implements as an RCU grace period.
    public static int membarrier() {
        return RawSyscall.MEMBARRIER.call(MEMBARRIER_CMD_GLOBAL, 0, 0, 0);
    }

    /// `setrlimit(2)`: sets both limits of locked memory to `RLIM_INFINITY`.
    public static int unlimitLockedMemory() {
        return PrivilegeCalls.setrlimit(RLIMIT_MEMLOCK, -1);
    }
}
