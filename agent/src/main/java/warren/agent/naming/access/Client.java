// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.ClientNames;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;

/// A name on one network.
///
/// @param key see [ClientNames]
public record Client(String key, ContainerNetwork network) {
    static Client of(NamedAddress name, OverlayNetwork overlay) {
        return new Client(name.name(), overlay.around(name.address()));
    }

    /// The clients that an entry names; none for `*`.
    public static List<Client> of(
            AccessRule.Entry entry, Container target, OverlayNetwork overlay) {
        ContainerNetwork network = overlay.around(target.address());
        return entry.isForAnyone()
                ? List.of()
                : ClientNames.of(entry, target).stream()
                        .map(it -> new Client(it, network))
                        .toList();
    }

    /// The clients that this node's rules name, each with the containers that admit it.
    static Map<Client, Set<String>> listedIn(NetworkMap map) {
        Map<Client, Set<String>> all = new LinkedHashMap<>();
        for (Container container : map.local().containers()) {
            AccessRule rule = container.rule();
            for (AccessRule.Entry entry :
                    rule == null ? List.<AccessRule.Entry>of() : rule.entries()) {
                for (Client client : of(entry, container, map.cluster().network())) {
                    all.computeIfAbsent(client, _ -> new TreeSet<>()).add(container.title());
                }
            }
        }
        return all;
    }
}
