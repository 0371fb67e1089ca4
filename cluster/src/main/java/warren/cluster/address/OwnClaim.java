// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import warren.cluster.node.Claim;
import warren.net.IpPrefix;

/// A claim of this node. Immutable.
///
/// @param usableNanos when the claim will have reached the other nodes
/// @param settled whether the node already relies on the claim, whatever the time
record OwnClaim(IpPrefix prefix, long lamport, long usableNanos, boolean settled) {
    /// A claim that the node relies on at once.
    static OwnClaim established(IpPrefix prefix, long lamport) {
        return new OwnClaim(prefix, lamport, 0, true);
    }

    /// Whether the node assigns this claim's addresses to any container.
    boolean isBlock() {
        return !prefix.isSingle();
    }

    boolean isUsable(long nowNanos) {
        return settled || usableNanos - nowNanos <= 0;
    }

    OwnClaim settle() {
        return new OwnClaim(prefix, lamport, usableNanos, true);
    }

    /// Only claims to fixed addresses start as tentative. A new block contains no address that
    /// another node could be using.
    Claim claim() {
        return new Claim(prefix, lamport, !isBlock() && !settled);
    }
}
