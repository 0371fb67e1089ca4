// SPDX-License-Identifier: Apache-2.0
package warren.agent.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the process that holds a POSIX lock on a file.
final class LockHolder {
    private LockHolder() {}

    static ProcessHandle of(Path file) throws IOException {
        // The PID, then MAJOR:MINOR:INODE (proc_locks(5)). On btrfs the device is not the one that
        // stat reports, so the process's descriptors decide.
        Pattern lock =
                Pattern.compile(
                        "WRITE +(\\d+) +\\w+:\\w+:" + Files.getAttribute(file, "unix:ino") + " ");
        return lock.matcher(Files.readString(Path.of("/proc/locks")))
                .results()
                .map(match -> Long.parseLong(match.group(1)))
                .filter(pid -> hasOpen(pid, file))
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .findFirst()
                .orElseThrow(
                        () -> new IOException("cannot find the process that has locked " + file));
    }

    private static boolean hasOpen(long pid, Path file) {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return descriptors.anyMatch(descriptor -> isSameFile(descriptor, file));
        } catch (IOException | UncheckedIOException _) {
            return false; // it has exited
        }
    }

    private static boolean isSameFile(Path descriptor, Path file) {
        try {
            return Files.isSameFile(descriptor, file);
        } catch (IOException _) {
            return false; // it was closed
        }
    }
}
