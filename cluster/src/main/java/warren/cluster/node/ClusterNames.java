// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// The container names of all other nodes. Immutable.
///
/// @param byNode whether a node owns the addresses has not been checked
/// @param incomplete the nodes whose names are missing, or partly missing, because the cluster has
///     too many
public record ClusterNames(Map<NodeId, List<NamedAddress>> byNode, Set<NodeId> incomplete) {
    public static final ClusterNames NONE = new ClusterNames(Map.of(), Set.of());

    /// With its indexes, a name takes about 300 bytes of the agent's heap.
    public static final int LIMIT = 250_000;

    public ClusterNames {
        byNode = Map.copyOf(byNode);
        incomplete = Set.copyOf(incomplete);
    }
}
