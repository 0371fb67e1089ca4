// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.files;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Lets a running process notice that the agent has released its replacement; see
/// [warren.tunnel.Standby]. The agent also sends SIGTERM, but after a rollback to version 0.2.0 or
/// earlier, its systemd unit may not signal another user's process. Not thread-safe.
public final class StandbyFiles {
    /// Starts the name of the file by which a replacement says that it is waiting.
    public static final String PREFIX = ".standby-";

    /// A replacement that has waited this long deletes its file itself, and exits.
    public static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Map<String, Long> createdNanos = new HashMap<>();

    StandbyFiles() {}

    void created(String name, long nowNanos) {
        if (name.startsWith(PREFIX)) {
            createdNanos.put(name, nowNanos);
        }
    }

    /// The agent releases a replacement within seconds, so a late deletion is the timeout.
    boolean deletionReleases(String name, long nowNanos) {
        Long since = createdNanos.remove(name);
        return since != null && nowNanos - since < TIMEOUT.toNanos() / 2;
    }
}
