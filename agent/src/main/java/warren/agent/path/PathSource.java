// SPDX-License-Identifier: Apache-2.0
package warren.agent.path;

import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;

/// Where the findings about paths come from. Thread-safe.
public interface PathSource {
    /// The measured MTU of the path to a peer, or 0 if there is none.
    int mtu(NodeId peer);

    default PathSnapshot snapshot() {
        return PathSnapshot.NONE;
    }

    /// Whether VXLAN gets through to a peer.
    default boolean isVxlanReachable(NodeId peer) {
        return false;
    }

    /// The endpoint to set for a peer now, once; null to leave it alone.
    default @Nullable Endpoint takeChoice(NodeId peer) {
        return null;
    }
}
