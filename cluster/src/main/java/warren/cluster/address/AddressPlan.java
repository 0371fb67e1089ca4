// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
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
import warren.cluster.node.WorkerLimits;
import warren.cluster.store.PendingPeer;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.limit.CounterCeiling;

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
/// A claim to a fixed address starts as tentative and installs no route. If another node already
/// uses the address, or claimed it earlier, that node's record reveals the conflict before our
/// claim is established. So a request for an address in use never diverts packets from the
/// container that has the address.
///
/// [FreeSpace] chooses new blocks in the common network, and [IsolatedSpace] in isolated networks.
public final class AddressPlan {
    /// How long a new claim spreads before the node relies on it: rumours reach a thousand nodes in
    /// about that time.
    public static final long SETTLE_NANOS = 2_000_000_000L;

    /// How long a fixed address stays claimed while no container uses it.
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

    private final OverlayNetwork network;
    private final NodeId self;
    private final RandomGenerator random;
    private final OwnClaims claims;
    private final TreeMap<String, IpAddress> allocations = new TreeMap<>();
    private final Demand demand = new Demand();
    private final VoidClaims voidClaims = new VoidClaims();
    private final BlockRelease blockRelease;
    private final ClaimBursts bursts;

    private ToIntFunction<List<Claim>> excess = _ -> 0;
    private Supplier<List<PendingPeer>> pending = List::of;
    private Supplier<Set<IpAddress>> withheld = Set::of;

    /// The last address assigned. The search for the next starts after it, so that a released
    /// address is not reused at once.
    private long cursor;

    private boolean ephemeral;
    private @Nullable WorkerLimits limits;
    private Function<ContainerNetwork, String> titles = ContainerNetwork::toString;
    private InstantSource clock = CounterCeiling.NO_CLOCK;

    /// Cached, because most calls pass the same list of members as the previous call.
    private @Nullable PeerClaims peerClaims;

    public AddressPlan(OverlayNetwork network, NodeId self, RandomGenerator random) {
        this.network = network;
        this.self = self;
        this.random = random;
        this.claims = new OwnClaims(network, self);
        this.blockRelease = new BlockRelease(network, claims);
        this.bursts = new ClaimBursts(claims);
    }

    /// Refuses new claims that would overflow the node record.
    ///
    /// @param recordExcess the [RecordBudget#excess] of the record with the given claims
    public void limitClaims(ToIntFunction<List<Claim>> recordExcess) {
        excess = recordExcess;
    }

    /// Sets the wall clock for the [CounterCeiling] of Lamport counters.
    public void useClock(InstantSource wallClock) {
        clock = wallClock;
    }

    /// Starts the counters of new claims high enough for [VoidClaims] to go below them in many
    /// failovers, but still within one byte of the record.
    public void leaveRoomBelowClaims() {
        claims.startCountingAt(32);
    }

    /// Sets whether this node is ephemeral. Such a node claims only what it needs of an isolated
    /// network.
    public void setEphemeral(boolean isEphemeral) {
        ephemeral = isEphemeral;
    }

    /// Makes this the plan of a worker. Other nodes would refuse its whole record for one claim
    /// outside its networks. Call it before any allocation.
    ///
    /// @param networkTitles what users call each network
    public void limitTo(
            WorkerLimits workerLimits, Function<ContainerNetwork, String> networkTitles) {
        limits = workerLimits;
        titles = networkTitles;
    }

    private boolean mayUse(ContainerNetwork within) {
        return limits == null || limits.hasNetwork(within.number());
    }

    private String outsideLimits(ContainerNetwork within) {
        return "this node is a worker, and its invitation does not list the network "
                + titles.apply(within)
                + "; `warren status` shows the networks that it may use";
    }

    /// Restores what [#toBytes()] saved; the node relies on these claims at once.
    ///
    /// @throws IllegalArgumentException saying what is wrong with the file
    public static AddressPlan parse(
            byte[] file, OverlayNetwork network, NodeId self, RandomGenerator random) {
        AddressPlan plan = new AddressPlan(network, self, random);
        AddressFile saved = AddressFile.parse(file);
        plan.claims.observe(saved.lamport());
        plan.restoreClaims(saved.claims());
        plan.allocations.putAll(saved.allocations());
        return plan;
    }

    /// Takes over the claims of this node's last record, after the saved plan was lost. The claims
    /// keep their Lamport counters, and so their priority.
    public void restoreClaims(List<Claim> published) {
        for (Claim claim : published) {
            if (!claim.asked() && network.admits(claim)) {
                claims.put(OwnClaim.established(claim.prefix(), claim.lamport()));
                claims.observe(claim.lamport());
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
        claims.settle(address);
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
        List<Member> members = List.copyOf(others);
        List<PendingPeer> pendingPeers = List.copyOf(pending.get());
        if (peerClaims == null || !peerClaims.isOf(members, pendingPeers)) {
            peerClaims = new PeerClaims(network, self, limits != null, members, pendingPeers);
        }
        return peerClaims;
    }

    private void observe(PeerClaims others) {
        long ceiling = CounterCeiling.ofEvents(clock);
        claims.observe(others.highestLamport(ceiling));
        claims.limitLamport(ceiling);
    }

    private void compareClaims(PeerClaims others, long nowNanos) {
        voidClaims.outrank(claims, others, nowNanos);
        claims.dropLost(others, allocations.values());
        bursts.postpone(others, nowNanos);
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
        compareClaims(claimed, nowNanos);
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
        compareClaims(claimed, nowNanos);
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
                claims.blocks(within).stream()
                        .filter(block -> block.isUsable(nowNanos))
                        .map(OwnClaim::prefix)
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
        boolean room = room(common, unavailable(claimed)) > 0;
        return room || nextBlock(common, claimed) != null ? null : exhaustion(common, claimed);
    }

    /// Releases the address of `name`; false if it had none.
    public boolean release(String name) {
        IpAddress address = allocations.remove(name);
        if (address == null) {
            return false;
        }
        OwnClaim single = claims.single(address);
        if (single != null && !single.isBlock()) {
            claims.remove(single);
        }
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
        if (claims.blocks(network.common()).isEmpty()) {
            claimBlock(network.common(), claimed, nowNanos);
        }
    }

    /// Compares our claims with those of the other nodes. Gives up claims that others win, and
    /// keeps addresses in use as single claims. Also releases addresses that this node does not
    /// need. Returns the addresses that are in use here but that another node has won.
    public List<Conflict> resolve(Collection<Member> others, long nowNanos) {
        PeerClaims claimed = claimsOf(others);
        observe(claimed);
        compareClaims(claimed, nowNanos);
        dropUnused(nowNanos);
        blockRelease.releaseEmpty(Set.copyOf(allocations.values()), nowNanos);
        claims.isolatedNetworks().forEach(within -> releaseSurplus(within, claimed, nowNanos));
        return cover(claimed);
    }

    /// The claims for our record: established ones first, then tentative ones, and no more than a
    /// record can hold.
    public List<Claim> claims() {
        return claims.forRecord();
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

    /// The address of each container, by name; a copy.
    public SortedMap<String, IpAddress> allocations() {
        return new TreeMap<>(allocations);
    }

    /// Everything that [#parse] needs after a restart.
    public byte[] toBytes() {
        List<Claim> all = claims.all().stream().map(OwnClaim::claim).toList();
        return new AddressFile(claims.lamport(), all, allocations).toBytes();
    }

    /// @param within the common network or an isolated one
    private Allocation allocateAny(
            String name, ContainerNetwork within, PeerClaims others, long nowNanos) {
        Set<IpAddress> unavailable = unavailable(others);
        Long soonest = null;
        for (OwnClaim block : claims.blocks(within)) {
            IpAddress free = free(block.prefix(), unavailable);
            if (free != null && block.isUsable(nowNanos)) {
                return assign(name, free, nowNanos);
            }
            if (free != null && (soonest == null || block.usableNanos() - soonest < 0)) {
                soonest = block.usableNanos();
            }
        }
        // Claims enough for all waiting requests now, so that none has to wait a second time.
        demand.startWaiting(name, within, nowNanos);
        if (soonest != null && room(within, unavailable) >= demand.waiting(within, nowNanos)) {
            return new Allocation.Wait(soonest);
        }
        if (claimBlock(within, others, nowNanos)) {
            return allocateAny(name, within, others, nowNanos);
        }
        if (soonest != null) {
            return new Allocation.Wait(soonest);
        }
        demand.stopWaiting(name);
        return exhaustion(within, others);
    }

    /// The addresses that this node does not assign automatically. Call it after dropping lost
    /// claims: a remaining block of one address has won against any other claim to that address.
    private Set<IpAddress> unavailable(PeerClaims others) {
        Set<IpAddress> unavailable = others.singles();
        unavailable.removeIf(claims::isSingleBlock);
        unavailable.addAll(allocations.values());
        unavailable.addAll(withheld.get());
        return unavailable;
    }

    /// How many more addresses our blocks in a network have, including blocks not usable yet.
    private long room(ContainerNetwork within, Set<IpAddress> unavailable) {
        return claims.blocks(within).stream()
                .mapToLong(block -> claims.room(block.prefix(), unavailable))
                .sum();
    }

    private int used(ContainerNetwork within) {
        return (int) allocations.values().stream().filter(within::isUsable).count();
    }

    private Allocation allocateRequested(
            String name, IpAddress wanted, PeerClaims others, long nowNanos) {
        String problem = problemWith(wanted, others);
        if (problem != null) {
            return refused(problem);
        }
        AddressOwners owners = claims.owners(others);
        NodeId holder =
                limits == null ? owners.holder(IpPrefix.of(wanted)) : owners.winner(self, wanted);
        if (holder != null && !holder.equals(self)) {
            return others.inUse(wanted, holder);
        }
        OwnClaim covering = claims.covering(wanted);
        if (covering == null) {
            Allocation.Refused full = recordFull(IpPrefix.of(wanted), others);
            if (full != null) {
                return full;
            }
            covering = claim(IpPrefix.of(wanted), false, others, nowNanos);
        }
        return covering.isUsable(nowNanos)
                ? assign(name, wanted, nowNanos)
                : new Allocation.Wait(covering.usableNanos());
    }

    private @Nullable String problemWith(IpAddress wanted, PeerClaims others) {
        if (!network.prefix().contains(wanted)) {
            return wanted + " is outside the overlay network " + network;
        }
        ContainerNetwork around = network.around(wanted);
        if (!mayUse(around)) {
            return outsideLimits(around);
        }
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
        OwnClaim mine = claims.single(wanted);
        Right right = mine == null ? null : others.ownRight(mine.claim());
        PeerClaims.PeerClaim rival = others.betterTentative(single, right);
        return rival == null
                ? null
                : wanted + " is being claimed by node " + rival.member().record().name();
    }

    private Allocation assign(String name, IpAddress address, long nowNanos) {
        allocations.put(name, address);
        ContainerNetwork within = network.around(address);
        demand.stopWaiting(name);
        demand.record(within, used(within), nowNanos);
        claims.settle(address);
        cursor = address.low();
        return new Allocation.Given(address);
    }

    /// The first free address after the cursor; wraps around to the block's start.
    private @Nullable IpAddress free(IpPrefix block, Set<IpAddress> avoided) {
        long size = block.size();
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

    /// Claims one more block; false if that is not possible.
    private boolean claimBlock(ContainerNetwork within, PeerClaims others, long nowNanos) {
        IpPrefix block = nextBlock(within, others);
        if (block == null) {
            return false;
        }
        claim(block, true, others, nowNanos);
        if (!within.isCommon()) {
            bursts.watch(block, within, others);
        }
        return true;
    }

    /// A block for this node to claim; null if there is none, or no room for it in the record.
    private @Nullable IpPrefix nextBlock(ContainerNetwork within, PeerClaims others) {
        if (!mayUse(within) || recordFull(within.prefix(), others) != null) {
            return null;
        }
        if (within.isCommon()) {
            return FreeSpace.of(within, claims, others).choose(random);
        }
        long served = used(within) + room(within, unavailable(others));
        return new IsolatedSpace(within, self, ephemeral, claims, others).choose(served, random);
    }

    private Allocation.Refused exhaustion(ContainerNetwork within, PeerClaims others) {
        if (!mayUse(within)) {
            return refused(outsideLimits(within));
        }
        Allocation.Refused full = recordFull(within.prefix(), others);
        return full != null ? full : Exhaustion.of(within, claims(), others.members());
    }

    private OwnClaim claim(IpPrefix prefix, boolean isBlock, PeerClaims others, long nowNanos) {
        observe(others);
        // The owner of the block around a fixed address needs time to hear of the claim and to
        // object.
        long settle = !isBlock && others.isOwned(prefix) ? 2 * SETTLE_NANOS : SETTLE_NANOS;
        boolean alone = others.liveCount() == 0;
        OwnClaim own =
                new OwnClaim(prefix, isBlock, claims.nextLamport(), nowNanos + settle, alone);
        claims.put(own);
        return own;
    }

    /// Why the record has no room for a claim like `prefix`; null if there is room. The first claim
    /// is never refused, because the node itself needs an address.
    private Allocation.@Nullable Refused recordFull(IpPrefix prefix, PeerClaims others) {
        if (claims.size() >= NodeContent.MAX_CLAIMS) {
            return tooMany();
        }
        observe(others);
        List<Claim> grown = new ArrayList<>(claims());
        grown.add(new Claim(prefix, claims.peekNextLamport(), prefix.isSingle()));
        int bytes = claims.size() == 0 ? 0 : excess.applyAsInt(grown);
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

    /// Drops fixed addresses that were claimed but never assigned, or whose container is gone.
    private void dropUnused(long nowNanos) {
        for (OwnClaim own : claims.all()) {
            if (!own.isBlock()
                    && !allocations.containsValue(own.prefix().address())
                    && own.isUsable(nowNanos - UNUSED_NANOS)) {
                claims.remove(own);
            }
        }
    }

    /// In a crowded network, shrinks our blocks until their surplus is less than a new block.
    private void releaseSurplus(ContainerNetwork within, PeerClaims others, long nowNanos) {
        int used = used(within);
        demand.record(within, used, nowNanos);
        int peak = demand.peak(within);
        Set<IpAddress> unavailable = unavailable(others);
        long surplus = used + room(within, unavailable) - peak;
        if (surplus <= 0) {
            return;
        }
        IsolatedSpace space = new IsolatedSpace(within, self, ephemeral, claims, others);
        if (space.isCrowded()) {
            long limit = space.blockSize(peak, surplus);
            blockRelease.shrink(
                    within, surplus, limit, Set.copyOf(allocations.values()), unavailable);
        }
    }

    /// Returns a conflict for each address in use that another node has won. Makes a new claim for
    /// any other address in use that none of our claims covers.
    private List<Conflict> cover(PeerClaims others) {
        AddressOwners owners = claims.owners(others);
        List<Conflict> conflicts = new ArrayList<>();
        allocations.forEach(
                (container, address) -> {
                    NodeId winner = owners.winner(self, address);
                    if (winner != null) {
                        conflicts.add(new Conflict(address, container, winner));
                    } else if (claims.covering(address) == null
                            && mayUse(network.around(address))) {
                        claims.put(
                                OwnClaim.established(IpPrefix.of(address), claims.nextLamport()));
                    }
                });
        return conflicts;
    }
}
