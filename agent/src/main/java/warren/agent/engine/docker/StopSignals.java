// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Remembers which containers are stopping, which `docker inspect` does not show. Confined to the
/// Docker loop.
///
/// Events do not reveal the options `--signal` and `--timeout` of `docker stop`, or the daemon's
/// `default-stop-timeout`. So only the container's own `StopSettings` count.
final class StopSignals {
    /// @param run the start time of the run that got the signal; null until the next inspection
    private record Sent(long nanos, @Nullable Instant run) {}

    /// By container ID and signal. A signal may precede the inspection that tells whether it stops
    /// the container.
    private final Map<String, Map<String, Sent>> sent = new HashMap<>();

    private final LongSupplier clock;

    StopSignals(LongSupplier clock) {
        this.clock = clock;
    }

    /// @param container as last seen; null if it has not been inspected
    void add(String id, String signal, @Nullable DockerContainer container) {
        Instant run =
                container != null && container.state().running()
                        ? container.state().started()
                        : null;
        sent.computeIfAbsent(id, _ -> new HashMap<>())
                .put(signal, new Sent(clock.getAsLong(), run));
    }

    /// Forgets the signals of earlier runs. When Docker itself restarts, it starts containers
    /// before the agent can subscribe to their `start` events.
    void inspected(String id, Instant run) {
        Map<String, Sent> signals = sent.get(id);
        if (signals != null) {
            signals.values().removeIf(it -> it.run != null && !it.run.equals(run));
            signals.replaceAll((_, it) -> new Sent(it.nanos, run));
        }
    }

    void forget(String id) {
        sent.remove(id);
    }

    void retain(Set<String> ids) {
        sent.keySet().retainAll(ids);
    }

    /// How much longer the container counts as stopping; not positive if it does not.
    long remainingNanos(String id, StopSettings stop) {
        Map<String, Sent> signals = sent.get(id);
        if (signals == null) {
            return 0;
        }
        return signals.entrySet().stream()
                .filter(it -> stop.isStoppedBy(it.getKey()))
                .mapToLong(it -> it.getValue().nanos - clock.getAsLong() + stop.stoppingNanos())
                .max()
                .orElse(0);
    }
}
