// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

/// Why a join exchange ended early.
public enum JoinFailure {
    /// The two hold different cluster secrets, or belong to different clusters.
    WRONG_SECRET,
    /// The other end speaks another version of the exchange.
    WRONG_VERSION,
    /// Bytes that no honest peer sends.
    MALFORMED,
    /// The stream ended, or the owner stopped waiting.
    CLOSED,
    /// The node was evicted from the cluster.
    EVICTED,
    /// A record or a proof fails verification, or belongs to another node.
    BAD_PROOF,
    /// The cluster holds a record of this node that is not older: sign one with a larger
    /// sequence number, which [JoinStep.Failed] names, and try again.
    OUTRUN,
    /// The cluster has no room for another node.
    FULL,
    /// The joining node rejects the cluster's overlay network.
    UNWANTED,
    /// Another identity has the same node address.
    ADDRESS_TAKEN,
    /// The secret was replaced by a rotation, and the cluster does not know the node from before.
    OUTDATED
}
