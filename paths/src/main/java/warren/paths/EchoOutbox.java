// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;

/// Sends the echo requests of [TunnelCheck]s. Each method returns the number of the reply. A size
/// is the length of the IP packet in both directions, or 0 for the shortest possible.
public interface EchoOutbox {
    interface Receiver {
        /// @param addresses the peer's own addresses in the overlay network, if its agent has
        ///     answered a request of the shortest size
        void onReply(long number, List<IpAddress> addresses);
    }

    /// Sends a request to the peer's node address, and so through WireGuard.
    ///
    /// @param toAgent whether the peer's agent is to reply instead of its kernel
    long echo(NodeId peer, int size, boolean toAgent);

    /// Pings an address in the overlay network, by the same route as container traffic.
    long ping(IpAddress to, int size);
}
