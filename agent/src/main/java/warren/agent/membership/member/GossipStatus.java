// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.cluster.gossip.Unreadable;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;

/// The faults that gossip has noticed, at most about a second old. Immutable.
///
/// @param clones how long ago two machines last used a node's identity; may include this node
/// @param unanswered see [Gossip#unanswered]
/// @param apart see [Gossip#apart]
public record GossipStatus(
        Map<NodeId, Duration> clones,
        Map<NodeId, Long> unanswered,
        Set<NodeRecord> apart,
        List<Unreadable> unreadable) {
    static final GossipStatus NONE = new GossipStatus(Map.of(), Map.of(), Set.of(), List.of());
}
