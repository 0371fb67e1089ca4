// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.net.UnknownHostException;
import java.util.OptionalInt;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.JoinConnection;
import warren.cluster.join.EpochExchange;
import warren.cluster.node.NodeRecord;

/// Runs an [EpochExchange] with a member. Blocks the calling thread.
record EpochDialer(Host host, SavedNode node) {
    /// The member's epoch. Empty if another node or an earlier release answers, or none.
    OptionalInt exchange(JoinAddress at, NodeRecord member, int ownEpoch) {
        try {
            for (JoinAddress.Target target : at.resolve()) {
                OptionalInt epoch = exchange(target, member, ownEpoch);
                if (epoch.isPresent()) {
                    return epoch;
                }
            }
            return OptionalInt.empty();
        } catch (UnknownHostException _) {
            return OptionalInt.empty();
        }
    }

    private OptionalInt exchange(JoinAddress.Target target, NodeRecord member, int ownEpoch) {
        try (JoinConnection connection = target.dialer().dial(host);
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
