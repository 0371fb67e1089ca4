// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/// Remembers which containers are stopping, which `docker inspect` does not show. Confined to the
/// Docker loop.
final class StopSignals {
    /// When each signal was last sent, by container ID and signal. A signal may precede the
    /// inspection
    /// that tells whether it stops the container.
    private final Map<String, Map<String, Long>> sent = new HashMap<>();

    private final LongSupplier clock;

    StopSignals(LongSupplier clock) {
        this.clock = clock;
    }

    void add(String id, String signal) {
        sent.computeIfAbsent(id, _ -> new HashMap<>()).put(signal, clock.getAsLong());
    }

    void forget(String id) {
        sent.remove(id);
    }

    void retain(Set<String> ids) {
        sent.keySet().retainAll(ids);
    }

    /// How much longer the container counts as stopping; not positive if it does not.
    long remainingNanos(String id, StopSettings stop) {
        return sent.getOrDefault(id, Map.of()).entrySet().stream()
                .filter(it -> stop.isStoppedBy(it.getKey()))
                .mapToLong(it -> it.getValue() - clock.getAsLong() + stop.stoppingNanos())
                .max()
                .orElse(0);
    }
}
