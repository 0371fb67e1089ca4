/* SPDX-License-Identifier: Apache-2.0
 *
 * Prints the numbers of warren.linux.libc.RawSyscall: NAME VALUE
 */
#include <stdio.h>
#include <sys/syscall.h>

int main(void) {
    printf("MKNODAT %d\n", SYS_mknodat);
    printf("BPF %d\n", SYS_bpf);
    printf("SECCOMP %d\n", SYS_seccomp);
    printf("MEMBARRIER %d\n", SYS_membarrier);
    return 0;
}
