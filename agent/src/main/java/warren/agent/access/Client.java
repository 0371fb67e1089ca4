// SPDX-License-Identifier: Apache-2.0
package warren.agent.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import warren.agent.container.AccessRule;
import warren.agent.container.Container;
import warren.agent.map.NetworkMap;
import warren.agent.names.ClientNames;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;

/// A name on one network.
///
/// @param key see [ClientNames#key]
record Client(String key, ContainerNetwork network) {
    static Client of(NamedAddress name, OverlayNetwork overlay) {
        return new Client(name.name(), overlay.around(name.address()));
    }

    static Client of(AccessRule.Entry entry, Container target, OverlayNetwork overlay) {
        return new Client(ClientNames.key(entry.name()), overlay.around(target.address()));
    }

    /// The clients that this node's rules name, each with the containers that admit it.
    static Map<Client, Set<String>> listedIn(NetworkMap map) {
        Map<Client, Set<String>> all = new LinkedHashMap<>();
        for (Container container : map.local().containers()) {
            AccessRule rule = container.rule();
            for (AccessRule.Entry entry :
                    rule == null ? List.<AccessRule.Entry>of() : rule.entries()) {
                if (!entry.isForAnyone()) {
                    all.computeIfAbsent(
                                    of(entry, container, map.cluster().network()),
                                    _ -> new TreeSet<>())
                            .add(container.title());
                }
            }
        }
        return all;
    }
}
