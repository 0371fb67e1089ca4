// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Protection;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.membership.map.LocalState;

/// Finds the running containers whose protection a network's rules have changed, and makes their
/// open connections follow. Confined to the reconcile loop.
final class RuleChanges {
    private final PacketFilter filter;

    /// By the containers' names; null while no network has rules, and after the agent's start.
    private @Nullable Map<String, Protection> known;

    RuleChanges(PacketFilter filter) {
        this.filter = filter;
    }

    /// @throws IOException if open connections may escape the rules; the next call tries again
    void apply(LocalState local) throws IOException {
        boolean hasRules = !local.networks().rules().isEmpty();
        if (!hasRules && known == null) {
            return;
        }
        Map<String, Protection> next = new HashMap<>();
        List<Container> changed = new ArrayList<>();
        for (Container container : local.containers()) {
            Protection now = local.protection(container);
            next.put(container.name(), now);
            if (now.hasRules() && hasChanged(container, now)) {
                changed.add(container);
            }
        }
        if (!changed.isEmpty()) {
            filter.trackOpenFlows(changed);
        }
        known = hasRules ? next : null;
    }

    /// A new container has no connections, and those of a closed container are tracked already.
    private boolean hasChanged(Container container, Protection now) {
        if (known == null) {
            return !now.networkRules().isEmpty();
        }
        Protection before = known.getOrDefault(container.name(), now);
        return !before.pending() && !before.equals(now);
    }
}
