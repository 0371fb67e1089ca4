// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;

/// The system calls with which tests create network namespaces. The product only enters them.
public final class NamespaceCalls {
    // <linux/mount.h>
    private static final long MS_BIND = 4096;
    // <linux/fs.h>
    private static final int MNT_DETACH = 2;

    private NamespaceCalls() {}

    /// Gives the calling thread a network namespace of its own.
    public static void unshare() throws IOException {
        Outcome.check(
                SystemCall.of("unshare").once(ProcessCalls.CLONE_NEWNET), "unshare CLONE_NEWNET");
    }

    public static void bind(Path source, Path target) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            long from = arena.allocateFrom(source.toString()).address();
            long to = arena.allocateFrom(target.toString()).address();
            Outcome.check(
                    SystemCall.of("mount").once(from, to, 0, MS_BIND, 0, 0), "mount " + target);
        }
    }

    /// Does nothing if the path is no mount point.
    public static void unbind(Path target) {
        try (Arena arena = Arena.ofConfined()) {
            long path = arena.allocateFrom(target.toString()).address();
            int _ = SystemCall.of("umount2").once(path, MNT_DETACH);
        }
    }
}
