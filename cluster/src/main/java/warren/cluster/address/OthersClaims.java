// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Claim;
import warren.cluster.node.Member;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.store.PendingPeer;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The valid claims of the other nodes. Immutable.
final class OthersClaims {
    /// A claim and the node that made it.
    record Theirs(Claim claim, Member member) {
        Right right() {
            return Right.of(claim, member.id());
        }
    }

    private final Collection<Member> members;
    private final List<PendingPeer> pending;
    private final List<Theirs> all = new ArrayList<>();
    private final List<Theirs> present = new ArrayList<>();

    /// @param members all other nodes
    OthersClaims(OverlayNetwork network, Collection<Member> members, List<PendingPeer> pending) {
        this.pending = pending;
        this.members = members;
        for (Member member : members) {
            for (Claim claim : member.record().content().claims()) {
                if (network.admits(claim)) {
                    Theirs theirs = new Theirs(claim, member);
                    all.add(theirs);
                    if (isPresent(member)) {
                        present.add(theirs);
                    }
                }
            }
        }
    }

    Collection<Member> members() {
        return members;
    }

    /// The claims of nodes that are present.
    List<Theirs> present() {
        return present;
    }

    boolean isAnybodyPresent() {
        return members.stream().anyMatch(OthersClaims::isPresent);
    }

    long highestLamport() {
        return all.stream().mapToLong(theirs -> theirs.claim.lamport()).max().orElse(0);
    }

    /// The prefixes in which we may claim no block. Dead nodes count, since they may come back.
    List<IpPrefix> taken() {
        Stream<IpPrefix> listed =
                all.stream()
                        .filter(theirs -> theirs.member.state().isListed())
                        .map(theirs -> theirs.claim.prefix());
        return Stream.concat(listed, pending.stream().flatMap(peer -> peer.claims().stream()))
                .toList();
    }

    @Nullable PendingPeer pendingOwner(IpAddress address) {
        return pending.stream()
                .filter(peer -> peer.claims().stream().anyMatch(it -> it.contains(address)))
                .findFirst()
                .orElse(null);
    }

    /// The single addresses claimed, which may lie in another node's block.
    Set<IpAddress> singles() {
        Set<IpAddress> singles = new HashSet<>();
        for (IpPrefix prefix : taken()) {
            if (prefix.isSingle()) {
                singles.add(prefix.address());
            }
        }
        return singles;
    }

    /// Whether a present node's claim contains all of `prefix`.
    boolean isOwned(IpPrefix prefix) {
        return present.stream().anyMatch(theirs -> theirs.claim.prefix().contains(prefix));
    }

    /// A present node's claim to exactly `prefix` that is better than `right`.
    ///
    /// @param right null if any claim is better
    /// @param asked whether questions count too
    @Nullable Theirs better(IpPrefix prefix, @Nullable Right right, boolean asked) {
        for (Theirs theirs : present) {
            if (theirs.claim.prefix().equals(prefix)
                    && (asked || !theirs.claim.asked())
                    && (right == null || theirs.right().beats(right))) {
                return theirs;
            }
        }
        return null;
    }

    private static boolean isPresent(Member member) {
        return switch (member.state()) {
            case ALIVE, SUSPECT -> true;
            case DEAD, LEFT, FORGOTTEN -> false;
        };
    }
}
