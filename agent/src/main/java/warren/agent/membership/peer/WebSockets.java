// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import warren.cluster.node.NodeId;
import warren.paths.WebSocketNeeds;

/// The connections to entry points, as path discovery uses them. Called on the `paths` loop.
public interface WebSockets {
    /// Returns when to call again, unless the needs change.
    long update(WebSocketNeeds needs, long nowNanos);

    /// Tests in the background whether an entry point's agent answers over WebSocket.
    ///
    /// @param rejoin whether to also repeat the join exchange, which repairs missed key and secret
    ///     rotations
    /// @param onPassed called on any thread
    void test(NodeId entryPoint, boolean rejoin, Runnable onPassed);
}
