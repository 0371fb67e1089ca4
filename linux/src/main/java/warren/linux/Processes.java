// SPDX-License-Identifier: Apache-2.0
package warren.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Optional;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.FileCalls;
import warren.linux.libc.Outcome;
import warren.linux.libc.ProcessCalls;
import warren.linux.libc.Structs;

/// Process functions that Java lacks. Thread-safe: no state.
///
/// Writing to a closed pipe or socket fails with `EPIPE`: the JVM ignores `SIGPIPE`, and so does
/// every process it starts.
public final class Processes {
    private Processes() {}

    /// Leaves the terminal's session (`setsid(2)`), so that neither its hang-up nor its Ctrl-C
    /// reaches this process any more. A child started in the background calls this first. Fails
    /// with `EPERM` in a process that leads its group, such as a shell's job.
    public static void detach() throws ErrnoException {
        Outcome.check(ProcessCalls.setsid(), "setsid");
    }

    /// The process that holds a POSIX lock on a file; empty if none does, or if it is outside this
    /// PID namespace. Releases the caller's own locks on that file, as any `close(2)` does.
    ///
    /// `/proc/locks` would not do: it skips entries if other locks change while it is read.
    public static Optional<ProcessHandle> lockHolder(Path file) throws ErrnoException {
        int opened = FileCalls.open(file.toString(), FileCalls.O_RDONLY | FileCalls.O_CLOEXEC, 0);
        try (Fd fd = new Fd(Outcome.check(opened, "open", file));
                Arena arena = Arena.ofConfined()) {
            MemorySegment lock = arena.allocate(Structs.flock); // a zero length covers the file
            lock.set(JAVA_SHORT, Structs.offset(Structs.flock, "l_type"), FileCalls.F_WRLCK);
            Outcome.check(FileCalls.fcntl(fd.number(), FileCalls.F_GETLK, lock), "F_GETLK", file);
            int pid = lock.get(JAVA_INT, Structs.offset(Structs.flock, "l_pid"));
            return pid > 0 ? ProcessHandle.of(pid) : Optional.empty();
        }
    }

    /// Whether the process has root's file permissions.
    public static boolean isRoot() {
        return ProcessCalls.geteuid() == 0;
    }
}
