// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

/// Why a join exchange ended early.
public enum JoinFailure {
    /// The two nodes hold different cluster secrets, or belong to different clusters.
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
    /// The cluster holds a record of this node that is at least as new as the record presented.
    /// Sign a record with a sequence number above the number in [JoinAction.Failed], and try again.
    OUTRUN,
    /// The cluster has no room for another node.
    FULL,
    /// The joining node rejects the cluster's overlay network.
    UNWANTED,
    /// Another identity has the same node address.
    ADDRESS_TAKEN,
    /// The joining node proved a secret that a rotation has replaced, and it is not already
    /// a member.
    OUTDATED
}
