// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.util.HashMap;
import java.util.Map;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.net.InterfaceState;
import warren.net.IpPrefix;
import warren.net.PeerState;

/// Translates a tunnel's peers to node IDs.
public final class InterfacePeers {
    private InterfacePeers() {}

    /// A peer belongs to the node whose address is among its allowed IPs, whichever key that node
    /// announces by now. Peers without a node address are omitted.
    public static Map<NodeId, PeerState> byNode(ClusterId cluster, InterfaceState state) {
        IpPrefix nodes = NodeAddress.nodes(cluster);
        Map<NodeId, PeerState> peers = HashMap.newHashMap(state.peers().size());
        for (PeerState peer : state.peers()) {
            for (IpPrefix allowed : peer.allowedIps()) {
                if (nodes.contains(allowed.address())) {
                    peers.put(NodeId.of(allowed.address()), peer);
                }
            }
        }
        return peers;
    }
}
