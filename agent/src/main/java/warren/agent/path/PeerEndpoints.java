// SPDX-License-Identifier: Apache-2.0
package warren.agent.path;

import java.util.List;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Where a member may be reached, by its record. Immutable.
///
/// @param direct endpoints, best first
/// @param trusted its addresses on subnets that both nodes trust
/// @param relays members that forward for it
public record PeerEndpoints(
        NodeId id,
        boolean alive,
        List<Endpoint> direct,
        List<IpAddress> trusted,
        List<NodeId> relays) {
    public PeerEndpoints {
        direct = List.copyOf(direct);
        trusted = List.copyOf(trusted);
        relays = List.copyOf(relays);
    }
}
