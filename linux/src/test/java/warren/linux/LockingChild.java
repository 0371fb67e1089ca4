// SPDX-License-Identifier: Apache-2.0
package warren.linux;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;

/// A child process of [ProcessesTest]: holds a lock on one file, and keeps locking and unlocking
/// another while its parent runs.
final class LockingChild {
    private LockingChild() {}

    public static void main(String[] args) throws Exception {
        ProcessHandle parent = ProcessHandle.current().parent().orElseThrow();
        try (FileChannel held = FileChannel.open(Path.of(args[0]), CREATE, WRITE);
                FileChannel other = FileChannel.open(Path.of(args[0] + ".other"), CREATE, WRITE);
                FileLock _ = held.lock()) {
            System.out.println();
            while (parent.isAlive()) {
                other.lock().release();
            }
        }
    }
}
