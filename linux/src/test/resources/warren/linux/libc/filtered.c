/* SPDX-License-Identifier: Apache-2.0
 *
 * Prints the numbers of warren.linux.privilege.SyscallFilter.Abi: NAME VALUE
 */
#include <linux/audit.h>
#include <stdio.h>
#include <sys/syscall.h>

#define CALL(name) printf("%s %d\n", #name, SYS_##name)

int main(void) {
#ifdef __aarch64__
    printf("audit %d\n", (int)AUDIT_ARCH_AARCH64);
#else
    printf("audit %d\n", (int)AUDIT_ARCH_X86_64);
#endif
    CALL(socket); CALL(socketpair); CALL(execve); CALL(execveat); CALL(fallocate); CALL(ioctl);
    printf("ioUringSetup %d\n", SYS_io_uring_setup);
    return 0;
}
