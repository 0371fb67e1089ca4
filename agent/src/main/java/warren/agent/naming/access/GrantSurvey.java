// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.ClientNames;
import warren.agent.naming.names.Names;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;

/// Which grants this node needs, and which it has to recall.
///
/// @param targets see [Client#listedIn]
/// @param listed the remote clients that rules name, according to gossip, by their node
/// @param stale see [IssuedGrants#stale]
/// @param nodeNames the listed names that only a node has
record GrantSurvey(
        Map<Client, Set<String>> targets,
        Map<NodeId, Set<NamedAddress>> listed,
        Map<NodeId, Set<NamedAddress>> stale,
        List<Client> nodeNames) {
    static final GrantSurvey NONE = new GrantSurvey(Map.of(), Map.of(), Map.of(), List.of());

    static GrantSurvey of(NetworkMap map, Names names, AccessControl access) {
        Map<Client, Set<String>> targets = Client.listedIn(map);
        Map<NodeId, Set<NamedAddress>> listed = new TreeMap<>();
        List<Client> nodeNames = new ArrayList<>();
        for (Client client : targets.keySet()) {
            List<IpAddress> addresses = names.clients(client.key(), client.network());
            for (IpAddress address : addresses) {
                NodeId owner = map.owner(address);
                if (owner != null && !owner.equals(map.own().id())) {
                    listed.computeIfAbsent(owner, _ -> new HashSet<>())
                            .add(new NamedAddress(client.key(), address));
                }
            }
            if (addresses.isEmpty()
                    && names.isTaken(client.key(), client.network())
                    && !client.key().equalsIgnoreCase(map.own().name())) {
                nodeNames.add(client);
            }
        }
        Map<NodeId, Set<NamedAddress>> stale =
                access.issued.isEmpty() ? Map.of() : access.stale(map, ClientNames.of(map.local()));
        return new GrantSurvey(targets, listed, stale, nodeNames);
    }
}
