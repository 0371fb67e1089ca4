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
import warren.agent.membership.map.NetworkRules;
import warren.agent.naming.names.Names;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.OverlayNetwork;
import warren.control.Diagnosis;

/// Derives the networks' rules for the map, and makes the open connections of running containers
/// follow a change of their protection. Confined to the reconcile loop.
public final class RuleStep {
    private final OverlayNetwork overlay;
    private final PacketFilter filter;
    private final ProtectedNames names;

    // The inputs and the result of the last [#plan].
    private NetworkTable planned = NetworkTable.EMPTY;
    private Map<Integer, Definition> plannedUse = Map.of();
    private List<ProtectedNames.Entry> plannedNames = List.of();
    private NetworkRules rules = NetworkRules.NONE;

    private NetworkTable enforced = NetworkTable.EMPTY;

    /// By the containers' names; null while no network has rules, and after the agent's start.
    private @Nullable Map<String, Protection> known;

    public RuleStep(OverlayNetwork overlay, PacketFilter filter, ProtectedNames names) {
        this.overlay = overlay;
        this.names = names;
        this.filter = filter;
    }

    /// @param used the networks for which this node uses subnets, even if they have been removed
    @SuppressWarnings("ReferenceEquality") // the table and the names are replaced
    NetworkRules plan(NetworkTable table, Map<Integer, Definition> used) {
        boolean tableChanged = table != planned || !used.equals(plannedUse);
        if (tableChanged) {
            planned = table;
            plannedUse = Map.copyOf(used);
            rules = NetworkRules.of(overlay, table.rules(), this::nameOf);
            names.forgetRemovedRules(table);
        }
        if (tableChanged || names.entries() != plannedNames) {
            plannedNames = names.entries();
            rules = rules.withFormerNames(names.byNetwork());
        }
        return rules;
    }

    private @Nullable String nameOf(int number) {
        if (number == 0) {
            return Names.COMMON_NETWORK;
        }
        Definition network =
                plannedUse.containsKey(number) ? plannedUse.get(number) : planned.owner(number);
        return network == null ? null : network.name();
    }

    /// Call it once the ruleset has the last plan. After a failure, the next call tries again.
    void loaded(LocalState local, List<Diagnosis> found) {
        names.update(local);
        try {
            if (!rules.isEmpty() || known != null) {
                trackOpenFlows(local);
            }
            enforced = planned;
        } catch (IOException e) {
            found.add(ReconcileStatus.failure(e));
        }
    }

    private void trackOpenFlows(LocalState local) throws IOException {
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
        known = rules.isEmpty() ? null : next;
    }

    /// A new container has no connections, and those of a closed container are tracked already.
    private boolean hasChanged(Container container, Protection now) {
        if (known == null) {
            return !now.networkRules().isEmpty();
        }
        Protection before = known.getOrDefault(container.name(), now);
        return !before.pending() && !before.equals(now);
    }

    /// Whether the kernel enforces a change. A rule has no effect until its network is known.
    boolean enforces(NetworkEntry change) {
        return enforced.hasReached(change)
                && (!(change instanceof NetworkEntry.Rule rule)
                        || rule.network().equals(Names.COMMON_NETWORK)
                        || enforced.get(rule.network()) != null);
    }
}
