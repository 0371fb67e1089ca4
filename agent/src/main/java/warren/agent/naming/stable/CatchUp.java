// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

/// Keeps an agent that has just started from replacing good rules with outdated knowledge. Such an
/// agent may lack the names of other nodes, and a dead node is only suspect for a few seconds, so
/// its replicas look ready. Pure.
///
/// @param isCertain whether the agent can already judge the replica at an address
record CatchUp(OverlayNetwork overlay, boolean knowsAllNames, Predicate<IpAddress> isCertain) {
    static CatchUp done(NetworkMap map) {
        return new CatchUp(map.cluster().network(), true, _ -> true);
    }

    static CatchUp of(NetworkMap map, boolean knowsAllNames) {
        return new CatchUp(
                map.cluster().network(),
                knowsAllNames,
                address -> {
                    NodeId owner = map.owner(address);
                    return map.own().id().equals(owner)
                            || (knowsAllNames && (owner == null || !map.isSuspect(owner)));
                });
    }

    /// An uncertain replica gets connections only if it already did, or if there is no other. All
    /// selected replicas are on one of the client's networks.
    ///
    /// @param before the replicas in the current rule; null if the name has no rule
    /// @param client the client's own addresses
    Services.Replicas correct(
            Services.Replicas found, @Nullable List<IpAddress> before, List<IpAddress> client) {
        List<ContainerNetwork> networks = client.stream().map(overlay::around).toList();
        List<IpAddress> previous =
                Objects.requireNonNullElse(before, List.<IpAddress>of()).stream()
                        .filter(it -> networks.contains(overlay.around(it)))
                        .toList();
        List<IpAddress> certain = found.selected().stream().filter(isCertain).toList();
        List<IpAddress> kept = previous.stream().filter(isCertain.negate()).toList();
        List<IpAddress> selected = Stream.concat(certain.stream(), kept.stream()).sorted().toList();
        if (selected.stream().map(overlay::around).distinct().count() > 1) {
            // A rule serves one network. Only all names together show which network that is.
            selected = knowsAllNames ? certain : kept;
        }

        if (selected.isEmpty() && !found.selected().isEmpty()) {
            // A dead node's replica may have displaced one that is not ready.
            selected = previous.isEmpty() ? found.selected() : previous;
        }
        return new Services.Replicas(
                selected,
                Stream.concat(selected.stream(), found.serving().stream())
                        .collect(Collectors.toSet()));
    }
}
