// SPDX-License-Identifier: Apache-2.0
package warren.linux.privilege;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.Outcome;
import warren.linux.libc.PrivilegeCalls;

/// Changes the user and group of all threads of this process, for good.
///
/// `capset(2)` changes only the calling thread, so it cannot reach the JVM's own threads. A change
/// of user does, and the kernel clears the capabilities of each thread that stops being root.
public final class Credentials {
    /// Files that root has opened stay writable, and must not fill `/run` or the state's disk.
    private static final long MAX_FILE_BYTES = 16 << 20;

    /// A tunnel needs a few dozen threads, and the WebSocket process two for each client.
    private static final int MIN_THREADS = 256;

    private static final int MAX_THREADS = 65_536;

    private Credentials() {}

    /// Raises the limit on a user's threads, from which root is exempt.
    ///
    /// @throws IOException with the remedy, if the limit stays too low for a JVM
    public static void raiseThreadLimit() throws IOException {
        int resource = PrivilegeCalls.RLIMIT_NPROC;
        if (PrivilegeCalls.setrlimit(resource, MAX_THREADS) == 0) {
            return;
        }
        // Without CAP_SYS_RESOURCE, a process cannot exceed its hard limit.
        long limit = PrivilegeCalls.hardLimit(resource);
        if (limit < MIN_THREADS || PrivilegeCalls.setrlimit(resource, limit) != 0) {
            throw new IOException(
                    "another user may have fewer than "
                            + MIN_THREADS
                            + " threads; raise the agent's `ulimit -u`");
        }
    }

    /// Makes `gid` the only group. Call it before [#becomeUser].
    public static void becomeGroup(int gid) throws ErrnoException {
        Outcome.check(PrivilegeCalls.clearGroups(), "setgroups");
        Outcome.check(PrivilegeCalls.setresgid(gid), "setresgid", gid);
    }

    /// Afterwards, not even another process of that user can inspect this process's memory.
    ///
    /// @throws IOException also if the process has kept capabilities, which happens if it was not
    ///     root or has the securebit `no_setuid_fixup`
    public static void becomeUser(int uid) throws IOException {
        Outcome.check(PrivilegeCalls.setresuid(uid), "setresuid", uid);
        Outcome.check(PrivilegeCalls.prctl(PrivilegeCalls.PR_SET_DUMPABLE, 0), "PR_SET_DUMPABLE");
        // This fails only if the limit is already lower.
        int _ = PrivilegeCalls.setrlimit(PrivilegeCalls.RLIMIT_FSIZE, MAX_FILE_BYTES);
        String status = Files.readString(Path.of("/proc/self/status"), ISO_8859_1);
        if (!status.contains("CapPrm:\t0000000000000000")) {
            throw new IOException("the kernel did not clear the capabilities");
        }
    }
}
