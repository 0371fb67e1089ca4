// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import warren.cluster.node.Claim;
import warren.net.IpPrefix;

/// A claim of this node. Immutable.
///
/// @param isBlock whether the node assigns these addresses to any container. False for a fixed
///     address. In an isolated network, a block can be a single address; neither records nor the
///     state file distinguish such a block from a fixed address
/// @param usableNanos when the claim will have reached the other nodes
/// @param settled whether the node already relies on the claim, whatever the time
record OwnClaim(IpPrefix prefix, boolean isBlock, long lamport, long usableNanos, boolean settled) {
    /// A claim that the node relies on at once. A single address counts as a fixed address.
    static OwnClaim established(IpPrefix prefix, long lamport) {
        return new OwnClaim(prefix, !prefix.isSingle(), lamport, 0, true);
    }

    boolean isUsable(long nowNanos) {
        return settled || usableNanos - nowNanos <= 0;
    }

    OwnClaim settle() {
        return new OwnClaim(prefix, isBlock, lamport, usableNanos, true);
    }

    OwnClaim withLamport(long next) {
        return new OwnClaim(prefix, isBlock, next, usableNanos, settled);
    }

    OwnClaim usableAt(long nanos) {
        return new OwnClaim(prefix, isBlock, lamport, nanos, settled);
    }

    /// A part of this block. It keeps the Lamport counter, and so wins wherever the block did.
    OwnClaim shrinkTo(IpPrefix part) {
        return new OwnClaim(part, true, lamport, usableNanos, settled);
    }

    /// Only claims to fixed addresses start as tentative. A new block contains no address that
    /// another node could be using.
    Claim claim() {
        return new Claim(prefix, lamport, !isBlock && !settled);
    }
}
