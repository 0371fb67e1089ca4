// SPDX-License-Identifier: Apache-2.0
package warren.linux.privilege;

import java.io.IOException;
import java.util.Map;
import warren.linux.errno.Errno;
import warren.linux.libc.Outcome;
import warren.linux.libc.PrivilegeCalls;
import warren.linux.libc.SocketCalls;

/// A seccomp filter that keeps all threads of this process from running programs and from
/// connecting to Unix sockets. File permissions are not enough for the latter: every user may
/// connect to D-Bus, and some administrators open Docker's socket to everyone.
public final class SyscallFilter {
    // <linux/bpf_common.h>, each with a constant operand
    private static final int LOAD_WORD = 0x20;
    private static final int AND = 0x54;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int JUMP_IF_AT_LEAST = 0x35;
    private static final int RETURN = 0x06;

    // Offsets in `struct seccomp_data`, on a little-endian machine.
    private static final int NUMBER = 0;
    private static final int ARCHITECTURE = 4;
    private static final int FIRST_ARGUMENT = 16;
    private static final int SECOND_ARGUMENT = 24;

    // <linux/seccomp.h>
    private static final int SECCOMP_RET_ALLOW = 0x7fff_0000;
    private static final int SECCOMP_RET_ERRNO = 0x0005_0000;

    /// Gives the filter, and `no_new_privs`, to all threads.
    private static final int SECCOMP_FILTER_FLAG_TSYNC = 1;

    /// Before Linux 5.16, a filter otherwise turns on a CPU mitigation that slows the process.
    private static final int SECCOMP_FILTER_FLAG_SPEC_ALLOW = 4;

    private static final int X32_SYSCALL_BIT = 0x4000_0000;
    private static final int TUNSETPERSIST = 0x4004_54cb;
    private static final int TUNSETOWNER = 0x4004_54cc;
    private static final int SOCK_TYPE_MASK = 0xf;

    /// An architecture's `AUDIT_ARCH` value and its system call numbers.
    record Abi(
            int audit,
            int socket,
            int socketpair,
            int execve,
            int execveat,
            int fallocate,
            int ioctl,
            int ioUringSetup) {}

    static final Map<String, Abi> ABIS =
            Map.of(
                    "amd64",
                    new Abi(0xc000_003e, 41, 53, 59, 322, 285, 16, 425),
                    "aarch64",
                    new Abi(0xc000_00b7, 198, 199, 221, 281, 47, 29, 425));

    private SyscallFilter() {}

    public static void install() throws IOException {
        Abi abi = ABIS.get(System.getProperty("os.arch"));
        if (abi == null) {
            throw new IOException("this architecture is not supported");
        }
        Outcome.check(
                PrivilegeCalls.prctl(PrivilegeCalls.PR_SET_NO_NEW_PRIVS, 1), "PR_SET_NO_NEW_PRIVS");
        int flags = SECCOMP_FILTER_FLAG_TSYNC | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
        int thread = Outcome.check(PrivilegeCalls.addSeccompFilter(flags, program(abi)), "seccomp");
        if (thread != 0) {
            throw new IOException("thread " + thread + " already has another filter");
        }
    }

    private static long[] program(Abi abi) {
        long allow = statement(RETURN, SECCOMP_RET_ALLOW);
        long deny = statement(RETURN, SECCOMP_RET_ERRNO | Errno.EPERM);
        // The C library tries another kind of socket or name service after this error.
        long denyFamily = statement(RETURN, SECCOMP_RET_ERRNO | Errno.EAFNOSUPPORT);
        return new long[] {
            // The 32-bit interfaces have other numbers for the same calls.
            statement(LOAD_WORD, ARCHITECTURE),
            jump(JUMP_IF_EQUAL, abi.audit, 1, 0),
            deny,
            statement(LOAD_WORD, NUMBER),
            jump(JUMP_IF_AT_LEAST, X32_SYSCALL_BIT, 0, 1),
            deny,
            // Calls that are denied whatever their arguments are.
            jump(JUMP_IF_EQUAL, abi.fallocate, 3, 0), // could exceed the limit on file sizes
            jump(JUMP_IF_EQUAL, abi.execve, 2, 0),
            jump(JUMP_IF_EQUAL, abi.execveat, 1, 0),
            jump(JUMP_IF_EQUAL, abi.ioUringSetup, 0, 1), // could create sockets past the filter
            deny,
            // A tunnel must not give its interface away, or make the interface outlive it.
            jump(JUMP_IF_EQUAL, abi.ioctl, 0, 5),
            statement(LOAD_WORD, SECOND_ARGUMENT),
            jump(JUMP_IF_EQUAL, TUNSETPERSIST, 1, 0),
            jump(JUMP_IF_EQUAL, TUNSETOWNER, 0, 1),
            deny,
            allow,
            // socket(AF_UNIX, ...)
            jump(JUMP_IF_EQUAL, abi.socket, 0, 4),
            statement(LOAD_WORD, FIRST_ARGUMENT),
            jump(JUMP_IF_EQUAL, SocketCalls.AF_UNIX, 0, 1),
            denyFamily,
            allow,
            // The JDK needs pairs of stream sockets. A datagram socket could send to any path.
            jump(JUMP_IF_EQUAL, abi.socketpair, 0, 4),
            statement(LOAD_WORD, SECOND_ARGUMENT),
            statement(AND, SOCK_TYPE_MASK),
            jump(JUMP_IF_EQUAL, SocketCalls.SOCK_STREAM, 1, 0),
            denyFamily,
            allow
        };
    }

    private static long statement(int code, int operand) {
        return jump(code, operand, 0, 0);
    }

    private static long jump(int code, int operand, long skipIfTrue, long skipIfFalse) {
        return code | (skipIfTrue << 16) | (skipIfFalse << 24) | ((long) operand << 32);
    }
}
