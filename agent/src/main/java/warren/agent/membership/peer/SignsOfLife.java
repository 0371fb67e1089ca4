// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.util.function.Consumer;
import warren.cluster.node.NodeId;

/// Receives what path discovery notices about members that gossip does not list as alive. Called on
/// the `paths` loop, and must not block.
///
/// @param probeAnswered the member's agent has answered a probe, outside the tunnel
/// @param tunnelReceived the tunnel has received packets from the member
public record SignsOfLife(Consumer<NodeId> probeAnswered, Consumer<NodeId> tunnelReceived) {}
