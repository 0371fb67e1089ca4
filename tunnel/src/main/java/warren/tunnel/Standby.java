// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Lets a new tunnel or relay start its JVM while the old one still carries traffic.
///
/// The new process creates a file once it is loaded. The agent then stops the old process and
/// deletes the file, and the new process takes over. If that never happens, it exits.
///
/// @param file unique, so that a process left waiting by an earlier agent never takes over
public record Standby(Path file) {
    public static final String VARIABLE = "WARREN_STANDBY";

    /// A replacement that has waited this long deletes its file itself, and exits.
    private static final Duration RELEASE_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(2);

    interface Condition {
        boolean holds() throws IOException;
    }

    /// @param directory one that both processes can write
    public static Standby in(Path directory) {
        return new Standby(directory.resolve(".standby-" + UUID.randomUUID()));
    }

    /// To add to the new process's environment.
    public Map<String, String> variables() {
        return Map.of(VARIABLE, file.toString());
    }

    public boolean isWaiting() {
        return Files.exists(file);
    }

    /// Lets the new process take over.
    public void release() throws IOException {
        Files.deleteIfExists(file);
    }

    /// Null unless this process was started to replace another.
    static @Nullable Standby of(Map<String, String> environment) {
        String file = environment.get(VARIABLE);
        return file == null ? null : new Standby(Path.of(file));
    }

    /// Waits for [#release], and then until the old process has freed what this one needs.
    void await(Condition isFree) throws IOException {
        Files.write(file, new byte[0]);
        try {
            await(() -> !isWaiting(), RELEASE_TIMEOUT, "the agent did not hand over");
        } finally {
            release();
        }
        await(isFree, EXIT_TIMEOUT, "the previous process did not exit");
    }

    private static void await(Condition condition, Duration timeout, String failure)
            throws IOException {
        long start = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - start > timeout.toNanos()) {
                throw new IOException(failure + " within " + timeout.toSeconds() + " s");
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
