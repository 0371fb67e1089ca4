// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.port.Loopback;

/// Where a member may be reached, according to its record. Immutable.
///
/// @param direct endpoints, best first
/// @param trusted its addresses on subnets that both nodes trust
/// @param vxlan the one of those from which it may send by VXLAN; null if there is none
/// @param relays the members that forward for it
/// @param entryPoint whether it accepts WebSocket connections
public record PeerEndpoints(
        NodeId id,
        boolean alive,
        List<Endpoint> direct,
        List<IpAddress> trusted,
        @Nullable IpAddress vxlan,
        List<NodeId> relays,
        boolean entryPoint) {
    /// The endpoint on this host that leads to the member's tunnel over WebSocket.
    Endpoint overWebSocket() {
        return Loopback.Role.TUNNEL.endpoint(id.low());
    }
}
