// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;

/// What [PathDiscovery] reports, or asks of the agent.
public sealed interface PathEvent {
    /// Test whether an entry point's agent answers over WebSocket, and if so call
    /// [PathDiscovery#entryPointPassed].
    ///
    /// @param rejoin whether to also repeat the join exchange
    record TestDue(NodeId entryPoint, boolean rejoin) implements PathEvent {}

    /// The agent of a member that gossip does not list as alive has answered a probe.
    record ProbeAnswered(NodeId peer) implements PathEvent {}

    /// The tunnel has received packets from a member that gossip does not list as alive.
    record TunnelReceived(NodeId peer) implements PathEvent {}

    /// One of a peer's state machines has changed its state. The objects are only for the log.
    record Transition(NodeId peer, Object from, Object to, Object reason) implements PathEvent {}

    /// A change of a path that explains an interruption of traffic. Changes between direct
    /// endpoints that work are routine, and are not reported.
    record Changed(
            NodeId peer,
            @Nullable Endpoint endpoint,
            @Nullable PathKind kind,
            boolean vxlan,
            boolean trial,
            TunnelHealth health)
            implements PathEvent {}

    /// Late replies have made the [PathClock] slow down.
    record Overloaded() implements PathEvent {}
}
