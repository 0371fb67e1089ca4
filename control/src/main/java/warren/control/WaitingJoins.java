// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The `join --wait` commands on this host that are between two attempts. The agent sees only
/// single attempts, and may be down, so each command keeps a file named after its process ID.
///
/// @param directory that of the agent's socket
public record WaitingJoins(Path directory) {
    private static final String PREFIX = "waiting-join.";

    public static WaitingJoins nextTo(Path socket) {
        return new WaitingJoins(socket.toAbsolutePath().resolveSibling("."));
    }

    private Path file(long pid) {
        return directory.resolve(PREFIX + pid);
    }

    private Path ownFile() {
        return file(ProcessHandle.current().pid());
    }

    /// Announces that this process waits. Returns false if [#cancelAll] has cancelled it since.
    public boolean renew() {
        try {
            Files.write(
                    ownFile(), new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            return Files.size(ownFile()) == 0;
        } catch (IOException _) { // the agent has not created its directory yet
            return true;
        }
    }

    public void withdraw() {
        try {
            Files.deleteIfExists(ownFile());
        } catch (IOException _) {
            // The file counts only while this process lives.
        }
    }

    /// The IDs of the waiting processes.
    public List<Long> processes() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toFile().length() == 0)
                    .map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches(Pattern.quote(PREFIX) + "[0-9]{1,9}"))
                    .map(name -> Long.valueOf(name.substring(PREFIX.length())))
                    .filter(
                            pid ->
                                    ProcessHandle.of(pid)
                                            .flatMap(it -> it.info().command())
                                            .isPresent())
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    /// Returns whether any command was waiting.
    public boolean cancelAll() throws IOException {
        List<Long> waiting = processes();
        for (long pid : waiting) {
            Files.writeString(file(pid), "cancelled\n");
        }
        return !waiting.isEmpty();
    }
}
