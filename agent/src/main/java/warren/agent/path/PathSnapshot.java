// SPDX-License-Identifier: Apache-2.0
package warren.agent.path;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;

/// What probes found out. Immutable.
///
/// @param relays that this node names in its record; empty if it needs none
/// @param nat between this node and others; null if there is none
public record PathSnapshot(Map<NodeId, Path> paths, List<NodeId> relays, @Nullable LocalNat nat) {
    public static final PathSnapshot NONE = new PathSnapshot(Map.of(), List.of(), null);

    public PathSnapshot {
        paths = Map.copyOf(paths);
        relays = List.copyOf(relays);
    }

    /// The path to one peer.
    ///
    /// @param relay the member that forwards; null if the path is direct
    /// @param through the endpoint of that member
    /// @param awaited whether an endpoint is still looked for, and will be set
    /// @param nat whether there is a NAT of ours between, which forgets who is silent
    /// @param answering the endpoints that have answered since the path was last lost
    public record Path(
            @Nullable NodeId relay,
            @Nullable Endpoint through,
            boolean awaited,
            boolean nat,
            Set<Endpoint> answering) {
        public Path {
            answering = Set.copyOf(answering);
        }
    }
}
