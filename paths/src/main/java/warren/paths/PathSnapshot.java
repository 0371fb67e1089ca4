// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// The results of path discovery at one moment. Immutable.
///
/// @param relays for this node's record; empty if it needs none
/// @param nat between this node and others; null if there is none
/// @param closedRelayPorts the entry points whose relays answer only over WebSocket, although their
///     tunnels answer over UDP
public record PathSnapshot(
        Map<NodeId, Path> paths,
        List<NodeId> relays,
        @Nullable LocalNat nat,
        Set<NodeId> closedRelayPorts) {
    public static final PathSnapshot NONE = new PathSnapshot(Map.of(), List.of(), null, Set.of());

    public PathSnapshot {
        paths = Map.copyOf(paths);
        relays = List.copyOf(relays);
        closedRelayPorts = Set.copyOf(closedRelayPorts);
    }

    /// The path to one peer.
    ///
    /// @param switchTo the endpoint to set in the tunnel; null to keep the one that it has, which
    ///     may have been learned by roaming
    /// @param verified the peer's address during its last session; null if it has had none
    /// @param nat whether the path crosses this node's NAT, and so needs keepalives
    /// @param vxlanBlocked whether VXLAN probes to the peer go unanswered
    /// @param answering the endpoints that have answered since the path was last lost
    /// @param newSession when the switch also starts a new session
    /// @param avoided why a better path that answers probes is not used; null if there is none
    public record Path(
            SelectedPath selected,
            @Nullable Endpoint switchTo,
            @Nullable IpAddress verified,
            boolean nat,
            boolean vxlanBlocked,
            Set<Endpoint> answering,
            NewSession newSession,
            TunnelHealth health,
            @Nullable TunnelHealth avoided) {
        public Path {
            answering = Set.copyOf(answering);
        }
    }
}
