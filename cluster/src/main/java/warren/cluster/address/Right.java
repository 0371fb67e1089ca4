// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import warren.cluster.node.Claim;
import warren.cluster.node.NodeId;

/// The priority of a node's claim to a part of the overlay network. The smaller value wins: an
/// established claim beats a tentative one, then an admin's beats a worker's, then the smaller
/// Lamport counter wins, then the smaller node id. A wall clock would not do: a node could set it
/// back to take another's addresses. Immutable.
public record Right(boolean asked, boolean worker, long lamport, NodeId node)
        implements Comparable<Right> {
    public static Right of(Claim claim, NodeId node, boolean worker) {
        return new Right(claim.asked(), worker, claim.lamport(), node);
    }

    public boolean beats(Right other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(Right other) {
        int byAsked = Boolean.compare(asked, other.asked);
        if (byAsked != 0) {
            return byAsked;
        }
        if (worker != other.worker) {
            return worker ? 1 : -1;
        }
        int byLamport = Long.compare(lamport, other.lamport);
        return byLamport != 0 ? byLamport : node.compareTo(other.node);
    }
}
