// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Claim;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.RecordBudget;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.store.PendingPeer;
import warren.cluster.store.StateFiles;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// A node's part of the overlay network: the blocks and single addresses it claims, and the
/// addresses it gives to containers. Confined to the agent's reconcile loop.
///
/// The plan has no side effects. After any call that may have changed the claims, the caller
/// compares [#claims()] with the node's published record, publishes a newer one if they differ, and
/// saves [#toBytes()].
///
/// [AddressOwners] decides between overlapping claims, as it does for routing. A single address
/// inside another node's block is no conflict: the block's owner skips that address. If the owner
/// has already assigned the address to a container, it makes a single-address claim too, with the
/// block's Lamport counter. Then the two single claims are compared.
///
/// A claim to a single address starts as tentative and installs no route. If another node already
/// uses the address, or claimed it earlier, that node's record reveals the conflict before our
/// claim is established. So a request for an address in use never diverts packets from the
/// container that has the address.
public final class AddressPlan {
    /// How long a new claim spreads before the node relies on it: rumours reach a thousand nodes in
    /// about that time.
    public static final long SETTLE_NANOS = 2_000_000_000L;

    /// How long a single address stays claimed while no container uses it.
    private static final long UNUSED_NANOS = 60_000_000_000L;

    /// How long a block must be empty before it is released. Without the delay, containers
    /// restarted one after the other would keep changing the cluster's claims.
    public static final long EMPTY_NANOS = 300_000_000_000L;

    public sealed interface Allocation {
        record Given(IpAddress address) implements Allocation {}

        /// The claim has not had time to spread yet. Publish the claim, and repeat the request
        /// at `untilNanos`.
        record Wait(long untilNanos) implements Allocation {}

        /// @param message one sentence for the user
        /// @param hint what the user can do about it
        record Refused(String message, @Nullable String hint) implements Allocation {}
    }

    /// Two containers on two nodes have the same address, and the other node has the higher
    /// priority: this node isolates its own container.
    public record Conflict(IpAddress address, String container, NodeId winner) {}

    private record OwnClaim(long lamport, long usableNanos, boolean settled) {
        boolean isUsable(long nowNanos) {
            return settled || usableNanos - nowNanos <= 0;
        }

        /// Only claims to single addresses start as tentative. A new block contains no address that
        /// another node could be using.
        Claim claim(IpPrefix prefix) {
            return new Claim(prefix, lamport, prefix.isSingle() && !settled);
        }
    }

    private final OverlayNetwork network;
    private final NodeId self;
    private final RandomGenerator random;
    private final TreeMap<IpPrefix, OwnClaim> claims = new TreeMap<>();
    private final TreeMap<String, IpAddress> allocations = new TreeMap<>();

    /// When each empty block became empty.
    private final Map<IpPrefix, Long> emptySince = new HashMap<>();

    private ToIntFunction<List<Claim>> excess = _ -> 0;
    private Supplier<List<PendingPeer>> pending = List::of;
    private Supplier<Set<IpAddress>> withheld = Set::of;

    private long lamport;

    /// The last address assigned. The search for the next starts after it, so that a released
    /// address is not reused at once.
    private long cursor;

    public AddressPlan(OverlayNetwork network, NodeId self, RandomGenerator random) {
        this.network = network;
        this.self = self;
        this.random = random;
    }

    /// Refuses new claims that would overflow the node record.
    ///
    /// @param recordExcess the [RecordBudget#excess] of the record with the given claims
    public void limitClaims(ToIntFunction<List<Claim>> recordExcess) {
        excess = recordExcess;
    }

    /// Restores what [#toBytes()] saved; the node relies on these claims at once.
    ///
    /// @throws IllegalArgumentException saying what is wrong with the file
    public static AddressPlan parse(
            byte[] file, OverlayNetwork network, NodeId self, RandomGenerator random) {
        AddressPlan plan = new AddressPlan(network, self, random);
        WireReader in = StateFiles.open(StateFiles.ADDRESSES, file, "addresses file");
        plan.lamport = in.u64();
        int claimed = in.u16();
        for (int i = 0; i < claimed && !in.failed(); i++) {
            byte[] address = in.take(4);
            int length = in.u8();
            long when = in.varint();
            if (in.failed() || length > 32 || when < 1 || when > Claim.MAX_LAMPORT) {
                throw StateFiles.damaged("addresses file");
            }
            IpPrefix prefix = new IpPrefix(IpAddress.of(address), length);
            if (network.admits(new Claim(prefix, when))) {
                plan.claims.put(prefix, new OwnClaim(when, 0, true));
            }
        }
        int given = in.u16();
        for (int i = 0; i < given && !in.failed(); i++) {
            String name = new String(in.take(in.u16()), UTF_8);
            byte[] address = in.take(4);
            if (!in.failed()) {
                plan.allocations.put(name, IpAddress.of(address));
            }
        }
        if (!in.isDone()) {
            throw StateFiles.damaged("addresses file");
        }
        return plan;
    }

    /// Takes over the claims of this node's last record, after the saved plan was lost. The claims
    /// keep their Lamport counters, and so their priority.
    public void restoreClaims(List<Claim> published) {
        for (Claim claim : published) {
            if (!claim.asked() && network.admits(claim)) {
                claims.put(claim.prefix(), new OwnClaim(claim.lamport(), 0, true));
                lamport = Math.max(lamport, claim.lamport());
            }
        }
    }

    /// Records an address that container `name` already has, and removes any other container's
    /// allocation of that address. The next [#resolve] claims the address or reports a conflict.
    ///
    /// @return whether the plan changed
    public boolean adopt(String name, IpAddress address) {
        if (address.equals(allocations.get(name))) {
            return false;
        }
        allocations.values().remove(address);
        allocations.put(name, address);
        claims.computeIfPresent(
                IpPrefix.of(address), (_, own) -> new OwnClaim(own.lamport, 0, true));
        return true;
    }

    /// Avoids the addresses of members that have no current record.
    public void avoid(Supplier<List<PendingPeer>> peers) {
        pending = peers;
    }

    /// Assigns these addresses only to containers that request or prefer them.
    public void withhold(Supplier<Set<IpAddress>> addresses) {
        withheld = addresses;
    }

    private PeerClaims claimsOf(Collection<Member> others) {
        return new PeerClaims(network, others, pending.get());
    }

    /// Gives an address to container `name`. A container that has one keeps it.
    ///
    /// @param wanted the requested address; null for any address of the common network
    /// @param others all other nodes
    public Allocation allocate(
            String name, @Nullable IpAddress wanted, Collection<Member> others, long nowNanos) {
        IpAddress held = allocations.get(name);
        if (held != null) {
            return wanted == null || wanted.equals(held)
                    ? new Allocation.Given(held)
                    : refused(name + " has the address " + held + " already");
        }
        PeerClaims claimed = claimsOf(others);
        dropLost(claimed);
        return wanted == null
                ? allocateAny(name, network.common(), claimed, nowNanos)
                : allocateRequested(name, wanted, claimed, nowNanos);
    }

    /// Gives any address of an isolated network to container `name`. A container that has one keeps
    /// it.
    public Allocation allocateIn(
            IpPrefix subnet, String name, Collection<Member> others, long nowNanos) {
        ContainerNetwork within = network.around(subnet.address());
        if (within.isCommon() || !within.prefix().equals(subnet)) {
            return new Allocation.Refused(
                    subnet + " is not an isolated network", network.networks());
        }
        IpAddress held = allocations.get(name);
        if (held != null) {
            return subnet.contains(held)
                    ? new Allocation.Given(held)
                    : refused(name + " has the address " + held + " already");
        }
        PeerClaims claimed = claimsOf(others);
        dropLost(claimed);
        return allocateAny(name, within, claimed, nowNanos);
    }

    /// Chooses a free address in this node's usable blocks, without allocating it.
    ///
    /// @param preferred addresses to try first, in order
    /// @param spared addresses to skip, unless they are also in `preferred`
    /// @return null if no address is free
    public @Nullable IpAddress suggest(
            ContainerNetwork within,
            List<IpAddress> preferred,
            Set<IpAddress> spared,
            Collection<Member> others,
            long nowNanos) {
        List<IpPrefix> usable =
                blocks(within).stream()
                        .filter(
                                block ->
                                        Objects.requireNonNull(claims.get(block))
                                                .isUsable(nowNanos))
                        .toList();
        Set<IpAddress> avoided = claimsOf(others).singles();
        avoided.addAll(allocations.values());
        for (IpAddress address : preferred) {
            if (!avoided.contains(address)
                    && within.isUsable(address)
                    && usable.stream().anyMatch(block -> block.contains(address))) {
                return address;
            }
        }
        avoided.addAll(spared);
        avoided.addAll(withheld.get());
        for (IpPrefix block : usable) {
            IpAddress free = free(block, avoided);
            if (free != null) {
                return free;
            }
        }
        return null;
    }

    /// Why no further container can get an address of the common network; null if one can, at once
    /// or soon.
    public Allocation.@Nullable Refused exhaustion(Collection<Member> others) {
        ContainerNetwork common = network.common();
        PeerClaims claimed = claimsOf(others);
        Set<IpAddress> avoided = claimed.singles();
        avoided.addAll(allocations.values());
        avoided.addAll(withheld.get());
        boolean room = blocks(common).stream().anyMatch(block -> free(block, avoided) != null);
        return room || unclaimed(common, claimed) != null ? null : exhaustion(common, claimed);
    }

    /// Releases the address of `name`; false if it had none.
    public boolean release(String name) {
        IpAddress address = allocations.remove(name);
        if (address == null) {
            return false;
        }
        claims.remove(IpPrefix.of(address));
        return true;
    }

    /// Gives the address of `name` to `next`; false if `name` has none.
    public boolean rename(String name, String next) {
        IpAddress address = allocations.remove(name);
        if (address != null) {
            allocations.put(next, address);
        }
        return address != null;
    }

    /// Claims a first block if there is none, so that the first container need not wait.
    public void prepare(Collection<Member> others, long nowNanos) {
        PeerClaims claimed = claimsOf(others);
        observe(claimed);
        if (blocks(network.common()).isEmpty()) {
            claimBlock(network.common(), claimed, nowNanos);
        }
    }

    /// Compares our claims with those of the other nodes. Gives up claims that others win, and
    /// keeps addresses in use as single claims. Returns the addresses that are in use here but that
    /// another node has won.
    public List<Conflict> resolve(Collection<Member> others, long nowNanos) {
        PeerClaims claimed = claimsOf(others);
        observe(claimed);
        dropLost(claimed);
        dropUnused(nowNanos);
        releaseEmpty(nowNanos);
        return cover(claimed);
    }

    /// The claims for our record: established ones first, then tentative ones, and no more than a
    /// record can hold.
    public List<Claim> claims() {
        List<Claim> result = allClaims();
        result.sort(Comparator.comparing(Claim::asked).thenComparing(Claim::prefix));
        return result.size() <= NodeContent.MAX_CLAIMS
                ? result
                : List.copyOf(mostImportant(result));
    }

    private List<Claim> allClaims() {
        List<Claim> all = new ArrayList<>();
        claims.forEach((prefix, own) -> all.add(own.claim(prefix)));
        return all;
    }

    private AddressOwners owners(PeerClaims others) {
        return AddressOwners.of(network, self, allClaims(), others.members());
    }

    /// Addresses in use that do not fit into the record, for example after the loss of several
    /// full blocks. Other nodes cannot reach these addresses until released claims make room in
    /// the record.
    public List<IpAddress> unpublished() {
        List<Claim> published = claims();
        if (published.size() == claims.size()) {
            return List.of();
        }
        return allocations.values().stream()
                .filter(
                        address ->
                                published.stream()
                                        .noneMatch(claim -> claim.prefix().contains(address)))
                .toList();
    }

    /// Prefers blocks to single addresses, since they cover more.
    private static List<Claim> mostImportant(List<Claim> all) {
        return all.stream()
                .sorted(Comparator.comparing(claim -> claim.prefix().isSingle()))
                .limit(NodeContent.MAX_CLAIMS)
                .sorted(Comparator.comparing(Claim::asked).thenComparing(Claim::prefix))
                .toList();
    }

    /// The address of each container, by name; a copy.
    public SortedMap<String, IpAddress> allocations() {
        return new TreeMap<>(allocations);
    }

    /// Everything that [#parse] needs after a restart.
    public byte[] toBytes() {
        WireWriter out = new WireWriter().u64(lamport).u16(claims.size());
        claims.forEach(
                (prefix, own) ->
                        out.put(prefix.address().toBytes())
                                .u8(prefix.length())
                                .varint(own.lamport));
        out.u16(allocations.size());
        allocations.forEach(
                (name, address) -> {
                    byte[] text = name.getBytes(UTF_8);
                    out.u16(text.length).put(text).put(address.toBytes());
                });
        return StateFiles.seal(StateFiles.ADDRESSES, out);
    }

    /// @param within the common network or an isolated one
    private Allocation allocateAny(
            String name, ContainerNetwork within, PeerClaims others, long nowNanos) {
        Set<IpAddress> avoided = others.singles();
        avoided.addAll(allocations.values());
        avoided.addAll(withheld.get());
        Long soonest = null;
        for (IpPrefix block : blocks(within)) {
            OwnClaim own = Objects.requireNonNull(claims.get(block));
            IpAddress free = free(block, avoided);
            if (free != null && own.isUsable(nowNanos)) {
                return assign(name, free);
            }
            if (free != null) {
                long usable = own.usableNanos;
                soonest = soonest == null || usable - soonest < 0 ? Long.valueOf(usable) : soonest;
            }
        }
        if (soonest != null) {
            return new Allocation.Wait(soonest);
        }
        Allocation.Refused refusal = claimBlock(within, others, nowNanos);
        return refusal == null
                ? allocateAny(name, within, others, nowNanos) // in the block just claimed
                : refusal;
    }

    private Allocation allocateRequested(
            String name, IpAddress wanted, PeerClaims others, long nowNanos) {
        String problem = problemWith(wanted, others);
        if (problem != null) {
            return refused(problem);
        }
        NodeId holder = owners(others).holder(IpPrefix.of(wanted));
        if (holder != null && !holder.equals(self)) {
            return others.inUse(wanted, holder);
        }
        OwnClaim covering = covering(wanted);
        if (covering == null) {
            Allocation.Refused full = recordFull(IpPrefix.of(wanted), others);
            if (full != null) {
                return full;
            }
            covering = claim(IpPrefix.of(wanted), others, nowNanos);
        }
        return covering.isUsable(nowNanos)
                ? assign(name, wanted)
                : new Allocation.Wait(covering.usableNanos);
    }

    private @Nullable String problemWith(IpAddress wanted, PeerClaims others) {
        if (!network.prefix().contains(wanted)) {
            return wanted + " is outside the overlay network " + network;
        }
        ContainerNetwork around = network.around(wanted);
        if (!around.isUsable(wanted)) {
            return wanted + " is the first or the last address of the network " + around;
        }
        for (Map.Entry<String, IpAddress> entry : allocations.entrySet()) {
            if (entry.getValue().equals(wanted)) {
                return wanted + " is in use by " + entry.getKey() + " on this node";
            }
        }
        PendingPeer absent = others.pendingOwner(wanted);
        if (absent != null) {
            return wanted + " belongs to node " + absent.name() + ", which is not upgraded yet";
        }
        IpPrefix single = IpPrefix.of(wanted);
        OwnClaim mine = claims.get(single);
        Right right = mine == null ? null : right(single, mine);
        PeerClaims.PeerClaim rival = others.betterTentative(single, right);
        return rival == null
                ? null
                : wanted + " is being claimed by node " + rival.member().record().name();
    }

    private Allocation assign(String name, IpAddress address) {
        allocations.put(name, address);
        claims.computeIfPresent(
                IpPrefix.of(address), (_, own) -> new OwnClaim(own.lamport, own.usableNanos, true));
        cursor = address.low();
        return new Allocation.Given(address);
    }

    /// The first free address after the cursor; wraps around to the block's start.
    private @Nullable IpAddress free(IpPrefix block, Set<IpAddress> avoided) {
        long size = 1L << (32 - block.length());
        long first = block.address().low();
        ContainerNetwork around = network.around(block.address());
        long start = cursor >= first && cursor < first + size ? cursor + 1 - first : 0;
        for (long i = 0; i < size; i++) {
            IpAddress candidate = IpAddress.v4((int) (first + (start + i) % size));
            if (around.isUsable(candidate) && !avoided.contains(candidate)) {
                return candidate;
            }
        }
        return null;
    }

    /// Claims one more block. Returns null on success, or else the reason for the refusal.
    private Allocation.@Nullable Refused claimBlock(
            ContainerNetwork within, PeerClaims others, long nowNanos) {
        IpPrefix block = unclaimed(within, others);
        if (block == null) {
            return exhaustion(within, others);
        }
        claim(block, others, nowNanos);
        return null;
    }

    /// A block for this node to claim; null if there is none, or no room for it in the record.
    private @Nullable IpPrefix unclaimed(ContainerNetwork within, PeerClaims others) {
        if (recordFull(within.prefix(), others) != null) {
            return null;
        }
        List<IpPrefix> taken = new ArrayList<>(claims.keySet());
        taken.addAll(others.taken());
        return new FreeSpace(within, taken).choose(random);
    }

    private Allocation.Refused exhaustion(ContainerNetwork within, PeerClaims others) {
        Allocation.Refused full = recordFull(within.prefix(), others);
        return full != null ? full : Exhaustion.of(within, blocks(within), others.members());
    }

    private OwnClaim claim(IpPrefix prefix, PeerClaims others, long nowNanos) {
        observe(others);
        // The owner of the block around a single address needs time to hear of the claim and to
        // object.
        long settle = prefix.isSingle() && others.isOwned(prefix) ? 2 * SETTLE_NANOS : SETTLE_NANOS;
        OwnClaim own = new OwnClaim(nextLamport(), nowNanos + settle, !others.hasLiveMember());
        claims.put(prefix, own);
        return own;
    }

    private long nextLamport() {
        lamport = Math.min(lamport + 1, Claim.MAX_LAMPORT);
        return lamport;
    }

    /// Why the record has no room for a claim like `prefix`; null if there is room. The first claim
    /// is never refused, because the node itself needs an address.
    private Allocation.@Nullable Refused recordFull(IpPrefix prefix, PeerClaims others) {
        if (claims.size() >= NodeContent.MAX_CLAIMS) {
            return tooMany();
        }
        long next = Math.min(Math.max(lamport, others.highestLamport()) + 1, Claim.MAX_LAMPORT);
        List<Claim> grown = new ArrayList<>(claims());
        grown.add(new Claim(prefix, next, prefix.isSingle()));
        int bytes = claims.isEmpty() ? 0 : excess.applyAsInt(grown);
        return bytes == 0
                ? null
                : new Allocation.Refused(
                        RecordBudget.overflow("another address", bytes), RecordBudget.REMEDY);
    }

    private static Allocation.Refused tooMany() {
        return new Allocation.Refused(
                "this node has "
                        + NodeContent.MAX_CLAIMS
                        + " blocks and single addresses, the most its record can hold",
                "detach a container, or attach on another node");
    }

    private static Allocation.Refused refused(String message) {
        return new Allocation.Refused(message, null);
    }

    /// Our blocks in the common network or an isolated one.
    private List<IpPrefix> blocks(ContainerNetwork within) {
        return claims.keySet().stream()
                .filter(prefix -> !prefix.isSingle())
                .filter(block -> network.around(block.address()).equals(within))
                .toList();
    }

    private void observe(PeerClaims others) {
        lamport = Math.max(lamport, others.highestLamport());
    }

    private @Nullable OwnClaim covering(IpAddress address) {
        Map.Entry<IpPrefix, OwnClaim> around = claimAround(address);
        return around == null ? null : around.getValue();
    }

    /// Our block that contains the address, or else our single claim to it.
    private Map.@Nullable Entry<IpPrefix, OwnClaim> claimAround(IpAddress address) {
        for (Map.Entry<IpPrefix, OwnClaim> entry : claims.entrySet()) {
            if (entry.getKey().contains(address)) {
                return entry;
            }
        }
        return null;
    }

    /// Gives up the claims that other nodes win. Before that, an address in use gets a
    /// single-address claim if its block is lost or another node claims the address. The new claim
    /// inherits the block's Lamport counter, and so its priority.
    private void dropLost(PeerClaims others) {
        Set<IpAddress> contested = others.singles();
        AddressOwners before = owners(others);
        for (IpAddress address : allocations.values()) {
            Map.Entry<IpPrefix, OwnClaim> block = claimAround(address);
            if (block != null
                    && (contested.contains(address)
                            || !self.equals(before.holder(block.getKey())))) {
                claims.putIfAbsent(
                        IpPrefix.of(address), new OwnClaim(block.getValue().lamport, 0, true));
            }
        }
        AddressOwners owners = owners(others);
        claims.entrySet()
                .removeIf(entry -> isLost(entry.getKey(), entry.getValue(), owners, others));
    }

    private boolean isLost(IpPrefix prefix, OwnClaim own, AddressOwners owners, PeerClaims others) {
        return own.claim(prefix).asked()
                ? owners.holder(prefix) != null
                        || others.betterTentative(prefix, right(prefix, own)) != null
                : !self.equals(owners.holder(prefix));
    }

    private Right right(IpPrefix prefix, OwnClaim own) {
        return Right.of(own.claim(prefix), self);
    }

    /// Drops single addresses that were claimed but never assigned, or whose container is gone.
    private void dropUnused(long nowNanos) {
        claims.entrySet()
                .removeIf(
                        entry ->
                                entry.getKey().isSingle()
                                        && !allocations.containsValue(entry.getKey().address())
                                        && entry.getValue().isUsable(nowNanos - UNUSED_NANOS));
    }

    /// Releases the blocks that have been empty for [#EMPTY_NANOS]. A block of the common network
    /// is released only if another of our blocks has room for the next container, so the last block
    /// always stays. No container uses an empty block, so it does not matter which node claims the
    /// block next, or has already claimed it.
    private void releaseEmpty(long nowNanos) {
        for (IpPrefix block : List.copyOf(claims.keySet())) {
            if (block.isSingle() || allocations.values().stream().anyMatch(block::contains)) {
                emptySince.remove(block);
            } else if (nowNanos - emptySince.computeIfAbsent(block, _ -> nowNanos) >= EMPTY_NANOS
                    && (!network.around(block.address()).isCommon()
                            || hasRoomOutside(block, nowNanos))) {
                claims.remove(block);
            }
        }
        emptySince.keySet().retainAll(claims.keySet());
    }

    private boolean hasRoomOutside(IpPrefix block, long nowNanos) {
        Set<IpAddress> used = Set.copyOf(allocations.values());
        return blocks(network.common()).stream()
                .filter(other -> !other.equals(block))
                .filter(other -> Objects.requireNonNull(claims.get(other)).isUsable(nowNanos))
                .anyMatch(other -> free(other, used) != null);
    }

    /// Returns a conflict for each address in use that another node has won. Makes a new claim for
    /// any other address in use that none of our claims covers.
    private List<Conflict> cover(PeerClaims others) {
        AddressOwners owners = owners(others);
        List<Conflict> conflicts = new ArrayList<>();
        allocations.forEach(
                (container, address) -> {
                    NodeId winner = owners.holder(IpPrefix.of(address));
                    if (winner != null && !winner.equals(self)) {
                        conflicts.add(new Conflict(address, container, winner));
                    } else if (covering(address) == null) {
                        claims.put(IpPrefix.of(address), new OwnClaim(nextLamport(), 0, true));
                    }
                });
        return conflicts;
    }
}
