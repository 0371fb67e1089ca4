// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import warren.net.IpPrefix;

/// A node's claim to a part of the overlay network: a block, or one address as `/32`. Immutable.
///
/// @param prefix the IPv4 prefix claimed
/// @param lamport the claim's age by the cluster's Lamport counter: one more than the highest that
///     the claimer had seen. Of two overlapping claims the smaller counter wins, then the smaller
///     node id
/// @param asked whether the claim is tentative: it installs no route and loses to any established
///     claim. The node establishes it once no other node has objected
public record Claim(IpPrefix prefix, long lamport, boolean asked) {
    /// The highest Lamport counter. The cap keeps a member from making other nodes' counters
    /// overflow by publishing a huge value.
    public static final long MAX_LAMPORT = 1L << 48;

    public Claim {
        if (!prefix.address().isV4()) {
            throw new IllegalArgumentException("a claim is an IPv4 prefix, not " + prefix);
        }
        if (lamport < 1 || lamport > MAX_LAMPORT) {
            throw new IllegalArgumentException("a Lamport counter is 1 to 2^48, not " + lamport);
        }
        if (asked && !prefix.isSingle()) {
            throw new IllegalArgumentException(
                    "a tentative claim must be a single address: " + prefix);
        }
    }

    /// An established claim.
    public Claim(IpPrefix prefix, long lamport) {
        this(prefix, lamport, false);
    }
}
