// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// What path discovery knows of this node and the others. Immutable.
///
/// @param overlay the prefixes inside the tunnel
/// @param relays those in this node's record
/// @param trusted the trusted subnets that this node is on
public record Topology(
        ClusterId cluster,
        List<IpPrefix> overlay,
        NodeId self,
        List<NodeId> relays,
        List<IpPrefix> trusted,
        Underlay underlay,
        List<PeerEndpoints> members) {
    boolean isInTunnel(IpAddress address) {
        for (IpPrefix prefix : overlay) {
            if (prefix.contains(address)) {
                return true;
            }
        }
        return false;
    }
}
