// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import warren.agent.kernel.HostNetwork;
import warren.agent.map.NetworkMap;
import warren.agent.map.SharedSubnets;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// What path discovery knows of this node and the others. Immutable.
///
/// @param overlay the prefixes inside the tunnel
/// @param relays those in this node's record
/// @param trusted the trusted subnets that this node is on
record Topology(
        ClusterId cluster,
        List<IpPrefix> overlay,
        NodeId self,
        List<NodeId> relays,
        List<IpPrefix> trusted,
        HostNetwork underlay,
        List<PeerEndpoints> members) {
    /// @param observed where members were seen in a join exchange
    static Topology of(
            NetworkMap map,
            HostNetwork underlay,
            EndpointNames names,
            Map<NodeId, IpAddress> observed,
            long nowNanos) {
        List<IpPrefix> overlay = NodeAddress.inside(map.cluster());
        Candidates candidates = new Candidates(names, underlay, overlay);
        List<IpPrefix> trusted = map.local().trusted();
        List<PeerEndpoints> members = new ArrayList<>();
        for (Member member : map.tunnelPeers()) {
            NodeContent content = member.record().content();
            members.add(
                    new PeerEndpoints(
                            member.id(),
                            member.state() == MemberState.ALIVE,
                            candidates.of(content.endpoints(), observed.get(member.id()), nowNanos),
                            SharedSubnets.addresses(trusted, content),
                            map.vxlanSender(member.record()),
                            content.relays(),
                            member.record().entryPoint() != null));
        }
        ClusterId cluster = map.cluster().id();
        List<NodeId> relays = map.own().content().relays();
        return new Topology(cluster, overlay, map.own().id(), relays, trusted, underlay, members);
    }

    boolean isInTunnel(IpAddress address) {
        for (IpPrefix prefix : overlay) {
            if (prefix.contains(address)) {
                return true;
            }
        }
        return false;
    }
}
