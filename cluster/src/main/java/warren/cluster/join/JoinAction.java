// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.List;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;

/// What the join exchange asks its owner to do next, in order.
public sealed interface JoinAction {
    /// Write these bytes to the stream.
    @SuppressWarnings("ArrayRecordComponent") // handed over once, never compared
    record Send(byte[] bytes) implements JoinAction {}

    /// Responder: install this node as a peer (and [Gossip#admit] it), then call
    /// [JoinResponder#installed]. Its record is verified, and it is the node at the other end.
    ///
    /// @param tag the tag of the secret that the joining node proved
    record Install(KnownNode newcomer, int tag) implements JoinAction {}

    /// Initiator: the cluster has accepted this node. Nodes include the responder.
    record Joined(ClusterDescriptor cluster, NodeRecord responder, List<KnownNode> nodes, News news)
            implements JoinAction {}

    /// The cluster's secrets and evictions, according to the responder; for [Gossip#welcomed].
    ///
    /// @param epochs the secrets that the responder holds, newest first
    /// @param evictions all evicted nodes
    record News(List<Epoch> epochs, List<Eviction> evictions) {
        public News {
            epochs = List.copyOf(epochs);
            evictions = List.copyOf(evictions);
        }
    }

    /// Both sides: the exchange failed. Send what is left, then close the stream.
    ///
    /// @param message one sentence for the user
    /// @param argument for [JoinFailure#OUTRUN], the number that a new record must exceed. For
    ///     [JoinFailure#EVICTED], the last eight bytes of the evicting node's ID if the member has
    ///     sent them. Otherwise 0
    record Failed(JoinFailure reason, String message, long argument) implements JoinAction {}

    /// Responder: the joining node has everything; close the stream.
    record Done() implements JoinAction {}
}
