// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.Set;
import warren.cluster.node.NodeId;

/// What path selection needs from the WebSocket process.
///
/// @param connected the entry points to keep a connection to
/// @param missed those whose failed tests are a problem of this node
public record WebSocketNeeds(Set<NodeId> connected, Set<NodeId> missed) {}
