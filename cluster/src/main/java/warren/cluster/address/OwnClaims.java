// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Claim;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The claims of this node and its Lamport counter. Confined like its [AddressPlan].
final class OwnClaims {
    private static final Comparator<Claim> RECORD_ORDER =
            Comparator.comparing(Claim::asked).thenComparing(Claim::prefix);

    private final OverlayNetwork network;
    private final NodeId self;
    private final TreeMap<IpPrefix, OwnClaim> claims = new TreeMap<>();
    private long lamport;
    private long firstLamport = 1;

    OwnClaims(OverlayNetwork network, NodeId self) {
        this.network = network;
        this.self = self;
    }

    /// A copy, ordered by prefix.
    List<OwnClaim> all() {
        return List.copyOf(claims.values());
    }

    int size() {
        return claims.size();
    }

    /// The blocks in the common network or an isolated one.
    List<OwnClaim> blocks(ContainerNetwork within) {
        return claims.values().stream()
                .filter(OwnClaim::isBlock)
                .filter(block -> network.around(block.prefix().address()).equals(within))
                .toList();
    }

    /// The isolated networks in which this node has a block.
    List<ContainerNetwork> isolatedNetworks() {
        return claims.values().stream()
                .filter(OwnClaim::isBlock)
                .map(block -> network.around(block.prefix().address()))
                .filter(within -> !within.isCommon())
                .distinct()
                .toList();
    }

    /// How many addresses of a block, or of a part of one, can still be assigned.
    long room(IpPrefix block, Set<IpAddress> unavailable) {
        ContainerNetwork within = network.around(block.address());
        return LongStream.rangeClosed(block.address().low(), block.last().low())
                .mapToObj(address -> IpAddress.v4((int) address))
                .filter(address -> within.isUsable(address) && !unavailable.contains(address))
                .count();
    }

    /// The claim to exactly this prefix; null if there is none.
    @Nullable OwnClaim get(IpPrefix prefix) {
        return claims.get(prefix);
    }

    /// The claim to exactly this address; null if there is none.
    @Nullable OwnClaim single(IpAddress address) {
        return claims.get(IpPrefix.of(address));
    }

    /// Whether this address is a block of its own.
    boolean isSingleBlock(IpAddress address) {
        OwnClaim single = single(address);
        return single != null && single.isBlock();
    }

    /// The block that contains the address, or else the single claim to it.
    @Nullable OwnClaim covering(IpAddress address) {
        for (OwnClaim own : claims.values()) {
            if (own.prefix().contains(address)) {
                return own;
            }
        }
        return null;
    }

    void put(OwnClaim own) {
        claims.put(own.prefix(), own);
    }

    void remove(OwnClaim own) {
        claims.remove(own.prefix());
    }

    /// Establishes the claim to exactly this address, if there is one.
    void settle(IpAddress address) {
        claims.computeIfPresent(IpPrefix.of(address), (_, own) -> own.settle());
    }

    long lamport() {
        return lamport;
    }

    /// Advances the Lamport counter to at least `seen`.
    void observe(long seen) {
        lamport = Math.max(lamport, seen);
    }

    /// Lowers a counter that an earlier release has adopted from a malicious member.
    void limitLamport(long ceiling) {
        lamport = Math.min(lamport, ceiling);
    }

    void startCountingAt(long first) {
        firstLamport = first;
    }

    /// What [#nextLamport] would return.
    long peekNextLamport() {
        return Math.clamp(lamport + 1, firstLamport, Claim.MAX_LAMPORT);
    }

    long nextLamport() {
        lamport = peekNextLamport();
        return lamport;
    }

    /// See [AddressPlan#claims]. If there are too many, prefers blocks to single addresses, since
    /// they cover more.
    List<Claim> forRecord() {
        List<Claim> result = asClaims();
        result.sort(RECORD_ORDER);
        if (result.size() <= NodeContent.MAX_CLAIMS) {
            return result;
        }
        return result.stream()
                .sorted(Comparator.comparing(claim -> claim.prefix().isSingle()))
                .limit(NodeContent.MAX_CLAIMS)
                .sorted(RECORD_ORDER)
                .toList();
    }

    private List<Claim> asClaims() {
        List<Claim> all = new ArrayList<>();
        claims.values().forEach(own -> all.add(own.claim()));
        return all;
    }

    AddressOwners owners(PeerClaims others) {
        return others.ownersWith(asClaims());
    }

    /// Gives up the claims that other nodes win. Before that, an address in use gets a
    /// single-address claim if its block is lost or another node claims the address. The new claim
    /// inherits the block's Lamport counter, and so its priority.
    void dropLost(PeerClaims others, Collection<IpAddress> used) {
        Set<IpAddress> contested = others.singles();
        AddressOwners before = owners(others);
        for (IpAddress address : used) {
            OwnClaim block = covering(address);
            if (block != null
                    && (contested.contains(address)
                            || !self.equals(before.holder(block.prefix())))) {
                IpPrefix single = IpPrefix.of(address);
                // The first block of a cluster from 0.3.0 has the counter 1, which [VoidClaims] can
                // only equal.
                if (block.lamport() > 1 || !others.claimsWithTopPriority(address)) {
                    claims.putIfAbsent(single, OwnClaim.established(single, block.lamport()));
                }
            }
        }
        AddressOwners owners = owners(others);
        claims.values().removeIf(own -> isLost(own, owners, others));
        // A single address would win against the block around it, whose owner may be using it.
        claims.values().removeIf(own -> isUnusedInPeerBlock(own, others, used));
    }

    private static boolean isUnusedInPeerBlock(
            OwnClaim own, PeerClaims others, Collection<IpAddress> used) {
        IpAddress address = own.prefix().address();
        return own.isBlock()
                && own.prefix().isSingle()
                && !used.contains(address)
                && others.isInBlock(address);
    }

    private boolean isLost(OwnClaim own, AddressOwners owners, PeerClaims others) {
        return own.claim().asked()
                ? owners.holder(own.prefix()) != null
                        || others.betterTentative(own.prefix(), others.ownRight(own.claim()))
                                != null
                : !self.equals(owners.holder(own.prefix()));
    }
}
