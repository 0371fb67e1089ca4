// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// The calls by which a process gives up its privileges. Methods return the result or `-errno`.
/// Thread-safe: no state.
///
/// The kernel keeps users and groups for each thread. The C library's functions repeat the system
/// call in every thread, as POSIX requires; see `nptl(7)`.
public final class PrivilegeCalls {
    // <linux/prctl.h>
    public static final int PR_SET_DUMPABLE = 4;
    public static final int PR_SET_NO_NEW_PRIVS = 38;

    // <asm-generic/resource.h>
    public static final int RLIMIT_FSIZE = 1;
    public static final int RLIMIT_NPROC = 6;

    // <linux/seccomp.h>
    private static final int SECCOMP_SET_MODE_FILTER = 1;

    private static final SystemCall setgroups = SystemCall.of("setgroups");
    private static final SystemCall setresgid = SystemCall.of("setresgid");
    private static final SystemCall setresuid = SystemCall.of("setresuid");
    private static final SystemCall prctl = SystemCall.of("prctl");

    private PrivilegeCalls() {}

    /// `setgroups(2)` with an empty list.
    public static int clearGroups() {
        return setgroups.once(0, 0);
    }

    /// `setresgid(2)`: sets the real, effective and saved group.
    public static int setresgid(int gid) {
        return setresgid.once(gid, gid, gid);
    }

    /// `setresuid(2)`: sets the real, effective and saved user.
    public static int setresuid(int uid) {
        return setresuid.once(uid, uid, uid);
    }

    /// `setrlimit(2)`: sets the soft and the hard limit.
    public static int setrlimit(int resource, long limit) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment limits = arena.allocateFrom(ValueLayout.JAVA_LONG, limit, limit);
            return SystemCall.of("setrlimit").once(resource, limits.address());
        }
    }

    /// `getrlimit(2)`: the hard limit, or `Long.MAX_VALUE` if there is none.
    public static long hardLimit(int resource) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment limits = arena.allocate(ValueLayout.JAVA_LONG, 2);
            int result = SystemCall.of("getrlimit").once(resource, limits.address());
            long hard = limits.getAtIndex(ValueLayout.JAVA_LONG, 1);
            return result < 0 ? result : hard & Long.MAX_VALUE; // RLIM_INFINITY has all bits set
        }
    }

    /// `prctl(2)` with one argument.
    public static int prctl(int option, int value) {
        return prctl.once(option, value);
    }

    /// `seccomp(2)`: adds a filter.
    ///
    /// @param instructions each a `struct sock_filter`
    public static int addSeccompFilter(int flags, long[] instructions) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment code = arena.allocateFrom(ValueLayout.JAVA_LONG, instructions);
            // A little-endian `struct sock_fprog`: a padded length and a pointer.
            MemorySegment program =
                    arena.allocateFrom(ValueLayout.JAVA_LONG, instructions.length, code.address());
            return RawSyscall.SECCOMP.call(SECCOMP_SET_MODE_FILTER, flags, program.address(), 0);
        }
    }
}
