// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import java.util.Map;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.NodeId;

/// Recent [Unreadable] input, at most one entry per sender and kind. Confined to the gossip loop.
final class UnreadableLog {
    /// How long an entry is kept: several anti-entropy rounds, so that a persistent problem is
    /// reported without gaps.
    private static final long RETENTION = 60 * GossipLayout.SECOND;

    private static final int CAPACITY = 1024;

    private record Source(NodeId sender, Unreadable.Kind kind) {}

    private record Seen(Unreadable input, long atNanos) {}

    private final Map<Source, Seen> entries = BoundedMap.byAge(CAPACITY);

    void add(NodeId sender, Unreadable.Kind kind, NodeId author, long nowNanos) {
        entries.put(
                new Source(sender, kind), new Seen(new Unreadable(sender, kind, author), nowNanos));
    }

    List<Unreadable> recent(long nowNanos) {
        entries.values().removeIf(seen -> nowNanos - seen.atNanos() >= RETENTION);
        return entries.values().stream().map(Seen::input).toList();
    }
}
