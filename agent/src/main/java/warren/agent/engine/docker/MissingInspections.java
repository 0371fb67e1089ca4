// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.PendingRule;
import warren.control.Diagnosis;

/// Reports the endpoints whose access rule is unknown for longer than a start takes. Thread-safe.
final class MissingInspections {
    /// The failure may concern another container, while this one is about to be inspected.
    private static final long FAILED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Docker does not describe a container while it starts, which is slow on a busy host.
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private Map<Container, Long> sinceNanos = Map.of();

    /// @param inspected the keys of the endpoints whose container has been inspected
    synchronized void update(List<Container> attached, Set<String> inspected, long nowNanos) {
        Map<Container, Long> next = new HashMap<>();
        for (Container container : attached) {
            if (DockerPlugin.isKey(container.name())
                    && (container.rulePending() || container.rule() == null)
                    && !inspected.contains(container.name())) {
                next.put(container, sinceNanos.getOrDefault(container, nowNanos));
            }
        }
        sinceNanos = next;
    }

    synchronized boolean isEmpty() {
        return sinceNanos.isEmpty();
    }

    /// @param failure why an inspection has failed; null if none has
    synchronized List<Diagnosis> problems(@Nullable String failure, long nowNanos) {
        List<Diagnosis> all = new ArrayList<>();
        sinceNanos.forEach(
                (container, since) -> {
                    if (nowNanos - since < (failure == null ? SILENT_NANOS : FAILED_NANOS)) {
                        return;
                    }
                    if (container.rulePending()) {
                        all.add(PendingRule.uninspected(container, failure));
                    } else if (failure != null) { // an earlier agent may have ignored its label
                        all.add(DockerProblems.labelsUnread(container.title(), failure));
                    }
                });
        return all;
    }
}
