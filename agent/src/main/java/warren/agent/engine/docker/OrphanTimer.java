// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tracks how long each reserved address has had no container in the engine's list. Not
/// thread-safe.
final class OrphanTimer {
    private final long timeoutNanos;
    private final Map<String, Long> since = new HashMap<>();

    /// @param timeoutNanos the grace period: an engine lists a container only some time after
    ///     requesting the container's address
    OrphanTimer(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /// Returns the held keys that have been unlisted for the whole timeout.
    List<String> due(Collection<String> held, Collection<String> listed, long nowNanos) {
        held.forEach(key -> since.putIfAbsent(key, nowNanos));
        since.keySet().removeIf(key -> !held.contains(key) || listed.contains(key));
        return since.entrySet().stream()
                .filter(entry -> nowNanos - entry.getValue() >= timeoutNanos)
                .map(Map.Entry::getKey)
                .toList();
    }
}
