// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Claim;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.store.PendingPeer;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The valid claims of the other nodes at one moment. Confined like its [AddressPlan].
final class PeerClaims {
    /// A claim and the node that made it.
    record PeerClaim(Claim claim, Member member) {
        Right right() {
            return Right.of(claim, member.id(), member.record().isWorker());
        }
    }

    private final OverlayNetwork network;
    private final NodeId self;
    private final List<Member> members;
    private final List<PendingPeer> pending;
    private final boolean isWorker;
    private final List<PeerClaim> all = new ArrayList<>();

    /// The claims that can beat this node's. An admin avoids the addresses of workers when it
    /// claims more, but a worker has no effect on the claims that the admin has.
    private final List<PeerClaim> rivals;

    // The last result of [#ownersWith], and its argument.
    private @Nullable AddressOwners owners;
    private List<Claim> ownClaims = List.of();

    /// @param members all other nodes
    PeerClaims(
            OverlayNetwork network,
            NodeId self,
            boolean isWorker,
            List<Member> members,
            List<PendingPeer> pending) {
        this.isWorker = isWorker;
        this.network = network;
        this.self = self;
        this.pending = pending;
        this.members = members;
        for (Member member : members) {
            for (Claim claim : member.record().content().claims()) {
                if (network.admits(claim)) {
                    all.add(new PeerClaim(claim, member));
                }
            }
        }
        rivals = all.stream().filter(it -> isWorker || !it.member.record().isWorker()).toList();
    }

    /// The priority of one of this node's claims.
    Right ownRight(Claim claim) {
        return Right.of(claim, self, isWorker);
    }

    @SuppressWarnings("ReferenceEquality") // an immutable list is replaced when it changes
    boolean isOf(List<Member> otherMembers, List<PendingPeer> otherPending) {
        return members == otherMembers && pending.equals(otherPending);
    }

    /// The owners, given these claims and those of this node.
    AddressOwners ownersWith(List<Claim> own) {
        if (owners == null || !own.equals(ownClaims)) {
            owners = AddressOwners.of(network, self, isWorker, own, members);
            ownClaims = own;
        }
        return owners;
    }

    Collection<Member> members() {
        return members;
    }

    private Member member(NodeId id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst().orElseThrow();
    }

    /// The number of alive and suspect nodes.
    int liveCount() {
        return (int) members.stream().filter(PeerClaims::isPresent).count();
    }

    /// The alive and suspect nodes that claim no part of `subnet`.
    List<NodeId> liveWithoutClaimIn(IpPrefix subnet) {
        Set<NodeId> owners = new HashSet<>();
        for (PeerClaim theirs : all) {
            if (subnet.contains(theirs.claim.prefix())) {
                owners.add(theirs.member.id());
            }
        }
        return members.stream()
                .filter(PeerClaims::isPresent)
                .map(Member::id)
                .filter(id -> !owners.contains(id))
                .toList();
    }

    /// The number of claims inside `subnet`, including those of nodes that are gone.
    int countIn(IpPrefix subnet) {
        return (int) all.stream().filter(theirs -> subnet.contains(theirs.claim.prefix())).count();
    }

    long highestLamport(long ceiling) {
        return rivals.stream()
                .mapToLong(theirs -> theirs.claim.lamport())
                .filter(it -> it <= ceiling)
                .max()
                .orElse(0);
    }

    /// The prefixes in which we may claim no block. Dead nodes count, since they may come back.
    List<IpPrefix> taken() {
        return taken(all);
    }

    private List<IpPrefix> taken(List<PeerClaim> claims) {
        Stream<IpPrefix> listed =
                claims.stream()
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

    /// The claims of some members, without tentative claims.
    List<Claim> establishedBy(Predicate<Member> wanted) {
        return rivals.stream()
                .filter(it -> !it.claim.asked() && wanted.test(it.member))
                .map(PeerClaim::claim)
                .toList();
    }

    /// Whether a listed node claims exactly this address with the lowest possible counter.
    boolean claimsWithTopPriority(IpAddress address) {
        return establishedBy(it -> it.state().isListed())
                .contains(new Claim(IpPrefix.of(address), 1));
    }

    /// The single addresses claimed, which may lie in another node's block.
    Set<IpAddress> singles() {
        Set<IpAddress> singles = new HashSet<>();
        for (IpPrefix prefix : taken(rivals)) {
            if (prefix.isSingle()) {
                singles.add(prefix.address());
            }
        }
        return singles;
    }

    /// Whether another node claims a larger prefix that contains this address.
    boolean isInBlock(IpAddress address) {
        return taken(rivals).stream()
                .anyMatch(prefix -> !prefix.isSingle() && prefix.contains(address));
    }

    /// Whether an alive or suspect node has a claim that contains all of `prefix`. Only such a node
    /// can object to our claim.
    boolean isOwned(IpPrefix prefix) {
        return all.stream()
                .anyMatch(
                        theirs ->
                                isPresent(theirs.member) && theirs.claim.prefix().contains(prefix));
    }

    /// Another node's tentative claim to exactly `prefix` that beats `right`; null if there is
    /// none. A dead node's tentative claim is ignored, because it installs no route and the node
    /// cannot withdraw it.
    ///
    /// @param right the priority of our own claim; null if we have none, so that any claim wins
    @Nullable PeerClaim betterTentative(IpPrefix prefix, @Nullable Right right) {
        for (PeerClaim theirs : rivals) {
            if (theirs.claim.asked()
                    && theirs.claim.prefix().equals(prefix)
                    && isPresent(theirs.member)
                    && (right == null || theirs.right().beats(right))) {
                return theirs;
            }
        }
        return null;
    }

    /// The refusal for an address that another node holds.
    AddressPlan.Allocation.Refused inUse(IpAddress address, NodeId holder) {
        Member member = member(holder);
        String name = member.record().name();
        if (isPresent(member)) {
            return new AddressPlan.Allocation.Refused(address + " is in use on node " + name, null);
        }
        return new AddressPlan.Allocation.Refused(
                address + " belongs to node " + name + ", which is dead",
                "to release that node's addresses, run `warren forget " + holder + "`");
    }

    private static boolean isPresent(Member member) {
        return member.state().isPresent();
    }
}
