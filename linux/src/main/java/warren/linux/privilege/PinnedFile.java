// SPDX-License-Identifier: Apache-2.0
package warren.linux.privilege;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import warren.linux.Fd;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.FileCalls;
import warren.linux.libc.Outcome;

/// A file or directory that this process can still reach after it has lost the permission to
/// search the parent directory. The file's own permissions still apply. Thread-safe.
public final class PinnedFile implements AutoCloseable {
    private final Fd fd;
    private final Path path;

    private PinnedFile(Fd fd) {
        this.fd = fd;
        this.path = Path.of("/proc/self/fd", Integer.toString(fd.number()));
    }

    public static PinnedFile open(Path file) throws ErrnoException {
        int opened = FileCalls.open(file.toString(), FileCalls.O_PATH | FileCalls.O_CLOEXEC, 0);
        return new PinnedFile(new Fd(Outcome.check(opened, "open", file)));
    }

    /// A path to the file that is valid in this process until [#close].
    public Path path() {
        return path;
    }

    /// Whether the file has this name now: false after it was deleted, replaced or renamed.
    ///
    /// @param realPath a path without symbolic links
    public boolean isAt(Path realPath) throws IOException {
        // Some kernels notify of a deletion before the link in /proc shows it.
        return fd.isOpen()
                && (Integer) Files.getAttribute(path, "unix:nlink") > 0
                && Files.readSymbolicLink(path).equals(realPath);
    }

    @Override
    public void close() {
        fd.close();
    }
}
