// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Keeps the refusals that loading the whole ruleset erases, as at the agent's start. Thread-safe.
final class KeptRefusals {
    /// As long as [RefusalRules] keeps them.
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Map<FlowGroup, Long> firstSeenNanos = new LinkedHashMap<>();

    /// @param listed what the kernel has now
    /// @return each with the time at which it was first listed
    synchronized Map<FlowGroup, Long> update(List<FlowGroup> listed, long nowNanos) {
        Set<FlowGroup> present = Set.copyOf(listed);
        firstSeenNanos
                .entrySet()
                .removeIf(
                        it ->
                                nowNanos - it.getValue() > KEEP_NANOS
                                        && !present.contains(it.getKey()));
        listed.forEach(it -> firstSeenNanos.putIfAbsent(it, nowNanos));
        return new LinkedHashMap<>(firstSeenNanos);
    }
}
