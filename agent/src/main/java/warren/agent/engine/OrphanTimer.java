// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Since when an engine does not list what it holds an address for. Not thread-safe.
final class OrphanTimer {
    private final long timeoutNanos;
    private final Map<String, Long> since = new HashMap<>();

    /// @param timeoutNanos an engine lists a container some time after it has asked for the
    /// address
    OrphanTimer(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /// Takes in what is held and listed now, and returns the keys to free.
    List<String> due(Collection<String> held, Collection<String> listed, long nowNanos) {
        held.forEach(key -> since.putIfAbsent(key, nowNanos));
        since.keySet().removeIf(key -> !held.contains(key) || listed.contains(key));
        return since.entrySet().stream()
                .filter(entry -> nowNanos - entry.getValue() >= timeoutNanos)
                .map(Map.Entry::getKey)
                .toList();
    }
}
