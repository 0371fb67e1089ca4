// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// What this node publishes besides the names that its engines report. Immutable.
///
/// @param claims the claims of running containers
/// @param adoptions see [warren.agent.naming.holder.NameHolders#adoptions]
/// @param others the remaining claims, and the reservations of Compose services
/// @param withheld the names that must not lead to each container
/// @param ipv4Only the containers that have no IPv6 address
record OwnMarkers(
        List<String> claims,
        List<NamedAddress> adoptions,
        List<String> others,
        Map<IpAddress, Set<String>> withheld,
        Set<IpAddress> ipv4Only) {
    static final OwnMarkers NONE =
            new OwnMarkers(List.of(), List.of(), List.of(), Map.of(), Set.of());

    Set<String> withheldFrom(IpAddress container) {
        return withheld.getOrDefault(container, Set.of());
    }
}
