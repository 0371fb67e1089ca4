// SPDX-License-Identifier: Apache-2.0
package warren.agent.member;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.OptionalInt;
import warren.agent.host.Host;
import warren.agent.host.JoinConnection;
import warren.agent.store.SavedNode;
import warren.cluster.join.EpochExchange;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeRecord;

/// Runs an [EpochExchange] with a member. Blocks the calling thread.
record EpochDialer(Host host, SavedNode node) {
    /// The member's epoch. Empty if another node or an earlier release answers, or none.
    OptionalInt exchange(HostPort at, NodeRecord member, int ownEpoch) {
        try {
            for (InetAddress address : InetAddress.getAllByName(at.host())) {
                OptionalInt epoch = exchange(address, at.port(), member, ownEpoch);
                if (epoch.isPresent()) {
                    return epoch;
                }
            }
            return OptionalInt.empty();
        } catch (UnknownHostException _) {
            return OptionalInt.empty();
        }
    }

    private OptionalInt exchange(InetAddress address, int port, NodeRecord member, int ownEpoch) {
        try (JoinConnection connection = host.dial(address, port);
                EpochExchange exchange =
                        new EpochExchange(node.cluster().id(), node.identity(), member)) {
            connection.write(exchange.start(ownEpoch, host.random()));
            byte[] bytes = connection.read();
            while (bytes != null && !exchange.onBytes(bytes)) {
                bytes = connection.read();
            }
            return exchange.peerEpoch();
        } catch (IOException _) {
            return OptionalInt.empty();
        }
    }
}
