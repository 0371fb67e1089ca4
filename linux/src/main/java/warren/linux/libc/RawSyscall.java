// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

/// System calls made by number through `syscall(2)`, because glibc 2.28 exports no function for
/// them. On architectures other than x86-64 and AArch64 they fail with `ENOSYS`.
enum RawSyscall {
    /// Exported since glibc 2.33.
    MKNODAT(259, 33),

    /// Never exported.
    BPF(321, 280),
    /// Never exported.
    SECCOMP(317, 277),
    /// Never exported.
    MEMBARRIER(324, 283);

    private static final SystemCall syscall = SystemCall.of("syscall");

    private final int amd64;
    private final int aarch64;

    RawSyscall(int amd64, int aarch64) {
        this.amd64 = amd64;
        this.aarch64 = aarch64;
    }

    /// @param architecture a value of the property `os.arch`
    int number(String architecture) {
        return switch (architecture) {
            case "amd64" -> amd64;
            case "aarch64" -> aarch64;
            default -> -1;
        };
    }

    /// Returns the result or `-errno`.
    int call(long a, long b, long c, long d) {
        return syscall.once(number(System.getProperty("os.arch")), a, b, c, d, 0);
    }
}
