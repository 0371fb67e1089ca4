// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import warren.net.IpAddress;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// What this node publishes besides the names that its engines report. Immutable.
///
/// @param claims the claims of running containers
/// @param others the remaining claims, and the reservations of Compose services
/// @param withheld the names that must not lead to each container
record OwnMarkers(List<String> claims, List<String> others, Map<IpAddress, Set<String>> withheld) {
    static final OwnMarkers NONE = new OwnMarkers(List.of(), List.of(), Map.of());

    Set<String> withheldFrom(IpAddress container) {
        return withheld.getOrDefault(container, Set.of());
    }
}
