// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Claim;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;

/// Makes this node's claims win against those of forgotten nodes, in case such a node returns.
/// Confined like its [AddressPlan].
///
/// Every release routes by the lower Lamport counter, and a returning node is listed again before
/// it can learn that it was forgotten. So the node that has reused an address lowers its own
/// counter.
final class VoidClaims {
    /// A node that has just reconnected learns of many members at once, and is itself the one that
    /// may have been forgotten.
    private static final long CONNECTED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private @Nullable PeerClaims previous;

    /// Since when a majority of the nodes has been alive; null while none is.
    private @Nullable Long majorityNanos;

    void outrank(OwnClaims own, PeerClaims others, long nowNanos) {
        Set<NodeId> strangers = strangers(others, nowNanos);
        List<Claim> voided =
                others.establishedBy(
                        it -> it.state() == MemberState.FORGOTTEN || strangers.contains(it.id()));
        for (OwnClaim claim : voided.isEmpty() ? List.<OwnClaim>of() : own.all()) {
            long lowest =
                    voided.stream()
                            .filter(it -> it.prefix().overlaps(claim.prefix()))
                            .mapToLong(it -> it.lamport() - 1)
                            .reduce(claim.lamport(), Math::min);
            own.put(claim.withLamport(Math.max(1, lowest)));
        }
    }

    /// The nodes that have just appeared with claims that this node could not know. They were
    /// forgotten before this node joined, or too long ago.
    @SuppressWarnings("ReferenceEquality") // the object is replaced when the members change
    private Set<NodeId> strangers(PeerClaims others, long nowNanos) {
        PeerClaims before = previous;
        if (before == others) {
            return Set.of();
        }
        Long since = majorityNanos;
        previous = others;
        majorityNanos =
                !Member.haveMajority(others.members())
                        ? null
                        : since == null ? (Long) nowNanos : since;
        if (before == null || since == null || nowNanos - since < CONNECTED_NANOS) {
            return Set.of();
        }
        Set<NodeId> strangers = listed(others);
        strangers.removeAll(listed(before));
        return strangers;
    }

    private static Set<NodeId> listed(PeerClaims claims) {
        return claims.members().stream()
                .filter(it -> it.state().isListed())
                .map(Member::id)
                .collect(Collectors.toCollection(HashSet::new));
    }
}
