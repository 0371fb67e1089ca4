// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Lets a `join --wait` notice that a later `init`, `join` or `leave` has replaced it. The agent
/// sees only single attempts, and may be down between them, so each of these commands writes a mark
/// into a file next to the agent's socket.
record LatestCommand(Path file, String mark) {
    /// Makes this command the latest one.
    @CanIgnoreReturnValue
    static LatestCommand claim(Console console) {
        Path file = console.socket().resolveSibling("latest-command");
        String mark = ProcessHandle.current().pid() + " " + System.nanoTime() + "\n";
        try {
            Files.writeString(file, mark);
            return new LatestCommand(file, mark);
        } catch (
                IOException _) { // the agent has not created its directory yet, or the disk is full
            return new LatestCommand(file, read(file));
        }
    }

    boolean isReplaced() {
        String latest = read(file);
        return !latest.isEmpty() && !latest.equals(mark);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException _) {
            return "";
        }
    }
}
