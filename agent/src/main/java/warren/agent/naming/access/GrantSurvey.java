// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.Names;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;

/// Which grants this node needs, and which it has to recall.
///
/// @param targets the names that this node's rules list, each with the containers whose rule lists
///     it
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
        Map<Client, Set<String>> targets = new LinkedHashMap<>();
        Map<NodeId, Set<NamedAddress>> listed = new TreeMap<>();
        Set<Client> nodeNames = new LinkedHashSet<>();
        for (var rule : access.localClients(map).selectors().entrySet()) {
            ClientSelector selector = rule.getKey();
            for (Client client : selector.candidates()) {
                targets.computeIfAbsent(client, _ -> new TreeSet<>()).addAll(rule.getValue());
            }
            for (NamedAddress client : selector.find(names)) {
                NodeId owner = map.owner(client.address());
                if (owner != null && !owner.equals(map.own().id())) {
                    listed.computeIfAbsent(owner, _ -> new HashSet<>()).add(client);
                }
            }
            selector.plainCandidates().stream()
                    .filter(it -> isOtherNode(it, map, names))
                    .forEach(nodeNames::add);
        }
        return new GrantSurvey(targets, listed, access.stale(map), List.copyOf(nodeNames));
    }

    private static boolean isOtherNode(Client client, NetworkMap map, Names names) {
        return names.clients(client.key(), client.network()).isEmpty()
                && names.isTaken(client.key(), client.network())
                && !client.key().equalsIgnoreCase(map.own().name());
    }
}
