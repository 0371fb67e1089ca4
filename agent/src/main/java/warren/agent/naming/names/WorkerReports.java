// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.WorkerLimits;
import warren.control.Diagnosis;

/// Explains the names that the limits of workers hide. Pure.
final class WorkerReports {
    private WorkerReports() {}

    /// Reports this worker's containers that have none of its names.
    static @Nullable Diagnosis ownHiddenNames(NetworkMap map, LocalNames local) {
        WorkerLimits limits = map.own().content().limits();
        // The containers of CI jobs need no names on other nodes.
        if (limits == null || (limits.names().isEmpty() && map.own().isEphemeral())) {
            return null;
        }
        List<String> hidden =
                local.containers().values().stream()
                        .filter(
                                it ->
                                        !it.isUnnamed()
                                                && Collections.disjoint(
                                                        it.names().dnsNames(), limits.names()))
                        .map(Container::title)
                        .sorted()
                        .distinct()
                        .toList();
        return hidden.isEmpty() ? null : NameProblems.hidden(map.own().name(), hidden);
    }

    /// Explains a name that another worker publishes, although its limits do not list the name.
    /// Null if no worker does so.
    static @Nullable Diagnosis hidden(
            String name, NetworkMap map, Map<NodeId, List<NamedAddress>> published) {
        String wanted = NamedAddress.ofTitle(name);
        for (Member peer : map.peers()) {
            WorkerLimits limits = peer.record().content().limits();
            if (limits != null
                    && !limits.allows(wanted)
                    && !wanted.equalsIgnoreCase(peer.record().name())
                    && published.getOrDefault(peer.id(), List.of()).stream()
                            .anyMatch(it -> it.name().equals(wanted))) {
                return NameProblems.hidden(peer.record().name(), List.of(wanted));
            }
        }
        return null;
    }
}
