// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.address.Coverage;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpPrefix;

/// How much of one network the nodes own: the addresses in blocks, plus the single addresses
/// outside any block.
///
/// @param claimed by all nodes
/// @param claimedByDead the part of `claimed` that dead nodes own
record NetworkUsage(long claimed, long claimedByDead) {
    static final NetworkUsage NONE = new NetworkUsage(0, 0);

    /// The usage of each network in which a node owns addresses, the common network first.
    static SortedMap<ContainerNetwork, NetworkUsage> of(NetworkMap map) {
        Set<IpPrefix> owned = new HashSet<>(map.blocks(map.own()));
        Set<IpPrefix> ofDead = new HashSet<>();
        for (Member peer : map.peers()) {
            List<IpPrefix> prefixes = map.blocks(peer.record());
            owned.addAll(prefixes);
            if (peer.state() == MemberState.DEAD) {
                ofDead.addAll(prefixes);
            }
        }
        OverlayNetwork overlay = map.cluster().network();
        SortedMap<ContainerNetwork, NetworkUsage> usage =
                new TreeMap<>(Comparator.comparingInt(ContainerNetwork::number));
        for (IpPrefix prefix : Coverage.outermost(owned)) {
            usage.merge(
                    overlay.around(prefix.address()),
                    new NetworkUsage(prefix.size(), ofDead.contains(prefix) ? prefix.size() : 0),
                    NetworkUsage::plus);
        }
        return usage;
    }

    private NetworkUsage plus(NetworkUsage other) {
        return new NetworkUsage(claimed + other.claimed, claimedByDead + other.claimedByDead);
    }
}
