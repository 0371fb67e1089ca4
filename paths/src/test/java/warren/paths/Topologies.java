// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Builds what path discovery is told by the reconciler.
public final class Topologies {
    static final ClusterId CLUSTER = new ClusterId(0x1122334455L);

    /// A host with one address, and no other node on its link.
    private record LoneHost(List<IpAddress> ownAddresses) implements Underlay {
        @Override
        public boolean has(IpAddress address) {
            return ownAddresses.contains(address);
        }

        @Override
        public boolean isNear(IpAddress address) {
            return false;
        }

        @Override
        public int mtuTo(IpAddress address) {
            return mtuOfLinks();
        }

        @Override
        public int mtuOfLinks() {
            return 1500;
        }
    }

    private Topologies() {}

    public static Topology of(
            NodeId self, IpAddress own, List<NodeId> relays, List<PeerEndpoints> members) {
        return of(CLUSTER, self, new LoneHost(List.of(own)), relays, members);
    }

    public static Topology of(
            ClusterId cluster,
            NodeId self,
            Underlay underlay,
            List<NodeId> relays,
            List<PeerEndpoints> members) {
        List<IpPrefix> overlay =
                NodeAddress.inside(
                        new ClusterDescriptor(cluster, "test", OverlayNetwork.DEFAULT, 1));
        return new Topology(cluster, overlay, self, relays, List.of(), underlay, members);
    }

    public static PeerEndpoints member(NodeId id, List<Endpoint> direct, List<NodeId> relays) {
        return new PeerEndpoints(id, true, direct, List.of(), null, relays, false);
    }

    /// A peer that was added at time zero, and whose transitions are not recorded.
    static Peer peer(Topology topology, PeerEndpoints member) {
        return new Peer(topology, member, new RelayEndpoints(), (_, _, _) -> {}, Times.ZERO);
    }

    /// The allowed IPs by which the device's peer is recognised.
    public static List<IpPrefix> allowedIps(ClusterId cluster, NodeId id) {
        return List.of(IpPrefix.of(NodeAddress.of(cluster, id)));
    }

    public static NodeId relay(PathSnapshot snapshot, NodeId peer) {
        return snapshot.paths().get(peer).selected() instanceof SelectedPath.Relayed path
                ? path.by()
                : null;
    }
}
