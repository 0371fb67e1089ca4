// SPDX-License-Identifier: Apache-2.0
package warren.agent.path;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.agent.kernel.HostNetwork;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;

/// How each expected peer is reached. Immutable.
///
/// @param mtu of the tunnel and of containers: the largest that any peer takes; 0 until it is known
public record SelectedPaths(Map<NodeId, SelectedPath> all, int mtu) {
    public static final SelectedPaths NONE = new SelectedPaths(Map.of(), 0);

    /// WireGuard pads packets to a multiple of this: whitepaper section 5.4.6.
    private static final int PADDING = 16;

    public SelectedPaths {
        all = Map.copyOf(all);
    }

    /// @param unknown the MTU if there are no peers
    public static SelectedPaths of(Map<NodeId, SelectedPath> all, int unknown) {
        int widest = all.values().stream().mapToInt(SelectedPath::mtu).max().orElse(unknown);
        return new SelectedPaths(all, Math.max(widest, HostNetwork.MIN_MTU));
    }

    /// The MTU of packets to a node. WireGuard pads packets, up to the tunnel's MTU. So a smaller
    /// MTU is rounded down to a length that needs no padding.
    public int mtu(NodeId peer) {
        SelectedPath selected = all.get(peer);
        return selected == null || selected.mtu() >= mtu ? mtu : selected.mtu() & -PADDING;
    }

    /// The member that forwards for a peer; null if none does.
    public @Nullable NodeId relay(NodeId peer) {
        return all.get(peer) instanceof SelectedPath.Relayed selected ? selected.by() : null;
    }

    /// The address to which containers' packets to a node leave by VXLAN; null if they are
    /// encrypted.
    public @Nullable IpAddress vxlan(NodeId peer) {
        return all.get(peer) instanceof SelectedPath.Vxlan selected ? selected.remote() : null;
    }

    /// Whether containers' packets to a node leave unencrypted.
    public boolean isUnencrypted(NodeId peer) {
        return vxlan(peer) != null;
    }
}
