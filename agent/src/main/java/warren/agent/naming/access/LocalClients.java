// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.ClientNames;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

/// What access rules need to know about this node's containers and devices. Immutable.
///
/// @param source the state from which the rest derives
/// @param listed the names that this node's rules list
/// @param names see [ClientNames#of(LocalState)]
/// @param admitted those of `names` that are listed
/// @param addresses those in use here, including the node's own
record LocalClients(
        LocalState source,
        Set<Client> listed,
        Set<NamedAddress> names,
        List<NamedAddress> admitted,
        Set<IpAddress> addresses) {
    static final LocalClients NONE =
            new LocalClients(LocalState.NONE, Set.of(), Set.of(), List.of(), Set.of());

    /// Returns this object if the map's local state is unchanged.
    LocalClients next(NetworkMap map) {
        LocalState local = map.local();
        if (local.equals(source)) {
            return this;
        }
        OverlayNetwork overlay = map.cluster().network();
        Set<Client> nextListed =
                ClientSelector.listedIn(map).keySet().stream()
                        .flatMap(it -> it.candidates().stream())
                        .collect(Collectors.toSet());
        Set<NamedAddress> nextNames = ClientNames.of(local);
        Set<IpAddress> inUse = new HashSet<>(local.attachedAddresses());
        Stream.ofNullable(local.addresses().host()).forEach(inUse::add);
        return new LocalClients(
                local,
                nextListed,
                nextNames,
                nextNames.stream()
                        .filter(it -> nextListed.contains(Client.of(it, overlay)))
                        .sorted()
                        .toList(),
                inUse);
    }
}
