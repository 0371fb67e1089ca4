// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.cluster.node.ClusterNames;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;

/// Decodes the other nodes' name pages, up to [ClusterNames#LIMIT]. A node's list stays the same
/// object while its pages do, so that readers skip unchanged nodes. Confined to the gossip loop.
@SuppressWarnings("ReferenceEquality") // a node's list of pages is replaced when it changes
final class DecodedNames {
    private record Node(MemberEntry entry, int size) {}

    private record Decoded(List<NamePage> pages, List<NamedAddress> names) {}

    /// Beyond the limit, the nodes that have left are omitted first, and then those with the most
    /// names, so that a few nodes cannot displace the rest.
    private static final Comparator<Node> PRIORITY =
            Comparator.comparing((Node it) -> !it.entry.state.isListed()).thenComparing(Node::size);

    private Map<NodeId, Decoded> last = Map.of();

    /// @param partial the nodes for some of whose pages there was no room
    ClusterNames read(List<MemberEntry> members, Set<NodeId> partial) {
        List<Node> nodes = new ArrayList<>();
        for (MemberEntry entry : members) {
            if (!entry.names.isEmpty()) {
                nodes.add(new Node(entry, entry.names.stream().mapToInt(NamePage::size).sum()));
            }
        }
        if (nodes.stream().mapToInt(Node::size).sum() > ClusterNames.LIMIT) {
            nodes.sort(PRIORITY);
        }
        Map<NodeId, Decoded> next = new HashMap<>();
        Map<NodeId, List<NamedAddress>> names = new HashMap<>();
        Set<NodeId> incomplete = new HashSet<>(partial);
        int room = ClusterNames.LIMIT;
        for (Node node : nodes) {
            room -= node.size;
            if (room < 0) {
                incomplete.add(node.entry.id);
            } else {
                Decoded decoded = decode(node.entry);
                next.put(node.entry.id, decoded);
                names.put(node.entry.id, decoded.names);
            }
        }
        last = next;
        return new ClusterNames(names, incomplete);
    }

    private Decoded decode(MemberEntry entry) {
        Decoded known = last.get(entry.id);
        return known != null && known.pages == entry.names
                ? known
                : new Decoded(
                        entry.names,
                        entry.names.stream().flatMap(it -> it.names().stream()).toList());
    }
}
