// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;

/// A change of what one node publishes. Immutable.
///
/// @param before null if no names of the node were known
/// @param after null if the node's names are gone, as after its eviction
public record NameChange(
        NodeId node, @Nullable List<NamedAddress> before, @Nullable List<NamedAddress> after) {
    /// Takes constant time for each node whose list is still the same object.
    public static List<NameChange> between(
            Map<NodeId, List<NamedAddress>> before, Map<NodeId, List<NamedAddress>> after) {
        List<NameChange> all = new ArrayList<>();
        after.forEach(
                (node, names) -> {
                    if (!names.equals(before.get(node))) {
                        all.add(new NameChange(node, before.get(node), names));
                    }
                });
        before.forEach(
                (node, names) -> {
                    if (!after.containsKey(node)) {
                        all.add(new NameChange(node, names, null));
                    }
                });
        return all;
    }
}
