// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.SharedSubnets;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.paths.PeerEndpoints;
import warren.paths.Topology;

/// Extracts from the network map what path discovery needs.
final class MapTopology {
    private MapTopology() {}

    /// @param observed where members were seen in a join exchange
    static Topology of(
            NetworkMap map,
            HostNetwork underlay,
            EndpointNames names,
            Map<NodeId, IpAddress> observed,
            long nowNanos) {
        List<IpPrefix> overlay = NodeAddress.inside(map.cluster());
        Candidates candidates = new Candidates(names, underlay, overlay);
        List<IpPrefix> trusted = map.local().vxlan().trusted();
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
}
