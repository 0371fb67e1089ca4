// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.EngineContents;
import warren.agent.machine.container.ServiceId;
import warren.agent.naming.holder.NameClaim.Kind;
import warren.agent.naming.holder.OwnName.Slot;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.WorkerLimits;

/// Decides which names this node's sets of data hold. Not thread-safe.
///
/// A set gets a name only when it first starts and no other set holds the name, or from `warren
/// promote`. The set keeps the name until it is removed, or until a claim with a higher priority
/// appears. A name that was withheld once stays withheld.
///
/// Two live claims arise only from that command, or if the later claim's node could not know of the
/// earlier claim. The priority then decides:
///
/// - A claim of that command has the time in seconds. So has a claim that was made with a majority
///   of the nodes alive, because an unknown earlier claim is then probably that of a forgotten
/// node.
/// - A claim from the upgrade has 0.
/// - Any other claim has the negated time, because the holder was probably just out of reach.
///
/// A new claim also exceeds every claim to its name that this node knows, so wrong clocks matter
/// only if it knows none.
final class Arbiter {
    /// A set that starts just after the holder's removal may not have heard of the removal yet, so
    /// its names are decided again for this long.
    static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Engines other than Docker do not report removals, so only this many stopped sets keep their
    /// names.
    static final int MAX_UNREPORTED = 256;

    /// How many removed sets keep their place in a project, in case they are created again.
    static final int MAX_REMEMBERED = 16;

    /// How well this node knows the other nodes' claims.
    enum Knowledge {
        /// The agent has just started, and makes no new claim until a peer answers.
        AWAITED,
        /// No peer has answered in time, so the stored claims have to do.
        STORED,
        /// A peer has confirmed the claims since the agent started.
        CONFIRMED
    }

    private final NodeId self;

    /// Null on an admin.
    private final @Nullable WorkerLimits limits;

    private final Function<String, Contest.Standing> standings;
    private final InstantSource clock;

    /// In the order in which the sets last ran.
    private final SequencedMap<Slot, OwnName> names = new LinkedHashMap<>();

    /// When each name that is still within [#GRACE_NANOS] was withheld.
    private final Map<Slot, Long> withheldNanos = new HashMap<>();

    /// The admins' claims that have last kept each of a worker's sets from a name. They have to
    /// end before `warren promote`, which still needs to know whose place the set takes.
    private final Map<Slot, List<Contest.Entry>> formerRivals = new HashMap<>();

    /// The slots of each name, for the claims of this node's own sets.
    private final Map<String, Set<Slot>> byName = new HashMap<>();

    Arbiter(NodeId self, @Nullable WorkerLimits limits, InstantSource clock, List<OwnName> saved) {
        this.limits = limits;
        this.standings = Contest.Standing.ofOwn(limits);
        this.self = self;
        this.clock = clock;
        saved.forEach(this::put);
    }

    Arbiter(Arbiter original) {
        this(original.self, original.limits, original.clock, original.names());
        formerRivals.putAll(original.formerRivals);
    }

    List<OwnName> names() {
        return List.copyOf(names.values());
    }

    @Nullable OwnName get(Slot slot) {
        return names.get(slot);
    }

    boolean isEmpty() {
        return names.isEmpty();
    }

    /// Whether the passing of time alone can change a decision.
    boolean isUndecided() {
        return !withheldNanos.isEmpty();
    }

    /// @param running the names of the running containers
    void update(
            Map<Slot, Candidate> running,
            EngineContents contents,
            ClusterClaims cluster,
            Knowledge knowledge,
            long nowNanos) {
        release(lostNames(running, contents), cluster);
        // Any claim of an admin beats a worker's, even a stored one that has ended since.
        if (limits == null || knowledge == Knowledge.CONFIRMED) {
            names().forEach(it -> defend(it, cluster));
        }
        withheldNanos.entrySet().removeIf(it -> nowNanos - it.getValue() >= GRACE_NANOS);
        for (Candidate candidate : running.values()) {
            OwnName known = names.get(candidate.slot());
            if (known != null && !isOpen(known, candidate)) {
                put(
                        new OwnName(
                                known.slot(),
                                candidate.container(),
                                candidate.service(),
                                known.claim(),
                                known.veterans()));
            } else if (known == null && !candidate.veterans().isEmpty()) {
                OwnName inherited =
                        candidate.with(
                                claim(
                                        candidate.slot(),
                                        candidate.service(),
                                        Kind.ALL,
                                        NameClaim.INHERITED,
                                        false));
                put(inherited);
                defend(inherited, cluster);
            } else if (knowledge != Knowledge.AWAITED) {
                admit(candidate, cluster, nowNanos);
            }
        }
        removeUselessReleases(cluster);
        if (limits != null) {
            names().forEach(it -> noteRivals(it, cluster));
        }
    }

    private void noteRivals(OwnName name, ClusterClaims cluster) {
        if (!name.isWithheld()) {
            formerRivals.remove(name.slot());
            return;
        }
        List<Contest.Entry> admins =
                contest(name.slot(), cluster).holders().stream()
                        .filter(Contest.Entry::isAdmin)
                        .toList();
        if (!admins.isEmpty()) {
            formerRivals.put(name.slot(), admins);
        }
    }

    List<Contest.Entry> formerRivals(Slot slot) {
        return formerRivals.getOrDefault(slot, List.of());
    }

    private void removeUselessReleases(ClusterClaims cluster) {
        int remembered = 0;
        for (OwnName name : names().reversed()) {
            if (!isUselessRelease(name, cluster)) {
                continue;
            }
            if (remembered < MAX_REMEMBERED && hasPlaceToReturnTo(name, cluster)) {
                remembered++;
            } else {
                remove(name.slot());
            }
        }
    }

    /// Whether a removed set had a [OwnName#place] that no other set has taken since.
    private boolean hasPlaceToReturnTo(OwnName name, ClusterClaims cluster) {
        NameClaim place = name.place();
        return place != null && !believed(contest(name.slot(), cluster)).isBeaten(entry(place));
    }

    /// Whether a running set counts as new for a name that it has had before.
    private boolean isOpen(OwnName known, Candidate candidate) {
        NameClaim claim = known.claim();
        if (claim == null) {
            return withheldNanos.containsKey(known.slot());
        }
        return !claim.isLive()
                || (claim.isInherited()
                        && Collections.disjoint(known.veterans(), candidate.instances()));
    }

    /// A stopped set keeps its names on a network. A running set has only the names of its
    /// containers.
    private List<OwnName> lostNames(Map<Slot, Candidate> running, EngineContents contents) {
        Map<String, Set<Integer>> networks =
                running.keySet().stream()
                        .collect(groupingBy(Slot::set, mapping(Slot::network, toSet())));
        Set<String> unreported = new HashSet<>();
        List<OwnName> lost = new ArrayList<>();
        for (OwnName name : names().reversed()) {
            Slot slot = name.slot();
            boolean isLost;
            Set<Integer> active = networks.get(slot.set());
            if (active != null) {
                isLost =
                        !running.containsKey(slot)
                                && active.contains(slot.network())
                                && !isOfStoppedMember(name, running, contents);
            } else if (DataSet.isDocker(slot.set())) {
                isLost = contents.isComplete() && isGone(name, contents);
            } else {
                unreported.add(slot.set());
                isLost = unreported.size() > MAX_UNREPORTED;
            }
            if (isLost) {
                lost.add(name);
            }
        }
        return lost;
    }

    /// Whether a name belongs to a stopped container, while another container uses the same data,
    /// as for a backup.
    private static boolean isOfStoppedMember(
            OwnName name, Map<Slot, Candidate> running, EngineContents contents) {
        Slot slot = name.slot();
        var title = new Slot(slot.set(), slot.network(), NamedAddress.ofTitle(name.container()));
        return DataSet.isDocker(slot.set())
                && !running.containsKey(title)
                && (!contents.isComplete()
                        || contents.dataSets()
                                .getOrDefault(slot.set(), Set.of())
                                .contains(name.container()));
    }

    /// Whether a stopped set was removed, or its container was renamed.
    private static boolean isGone(OwnName name, EngineContents contents) {
        Set<String> containers = contents.dataSets().get(name.slot().set());
        return containers == null
                || (name.slot().name().equalsIgnoreCase(name.container())
                        && !containers.isEmpty()
                        && !containers.contains(name.container()));
    }

    /// Releases the names that a set has on some networks.
    void removeSet(String set, IntPredicate networks, ClusterClaims cluster) {
        release(
                names().stream()
                        .filter(
                                it ->
                                        it.slot().set().equals(set)
                                                && networks.test(it.slot().network()))
                        .toList(),
                cluster);
    }

    private void release(List<OwnName> lost, ClusterClaims cluster) {
        // Before any change, because the release of a name depends on the set's other names.
        List<OwnName> released =
                lost.stream()
                        .filter(OwnName::isHeld)
                        .map(it -> it.with(releasedClaim(it, cluster)))
                        .toList();
        released.forEach(it -> names.put(it.slot(), it));
        lost.stream().filter(OwnName::isWithheld).forEach(it -> remove(it.slot()));
    }

    private NameClaim releasedClaim(OwnName name, ClusterClaims cluster) {
        NameClaim claim = Objects.requireNonNull(name.claim());
        Slot slot = name.slot();
        if (standing(slot) != Contest.Standing.LOCAL) {
            return claim.released();
        }
        if (promotionStanding(name) != Contest.Standing.LOCAL) {
            return claim.voided(); // no client uses the name
        }
        // Hides the claims that exist now, whatever the admins' clocks say. A worker could use up
        // the priorities, and no promotion would then exceed the release.
        long now = clock.instant().getEpochSecond();
        return cluster.of(slot.name(), slot.network()).stream()
                .filter(it -> it.claim().isLive())
                .map(it -> Math.min(it.claim().priority(), it.isAdmin() ? Long.MAX_VALUE : now))
                .max(Long::compare)
                .map(claim::releasedAt)
                .orElseGet(claim::voided);
    }

    /// See [Contest.Standing#forPromotion].
    Contest.Standing promotionStanding(OwnName name) {
        Slot slot = name.slot();
        return standing(slot)
                .forPromotion(
                        slot.name().equalsIgnoreCase(name.container()),
                        () -> hasListedName(slot.set()));
    }

    /// Whether no former holder is left that a released claim would have to stop.
    private boolean isUselessRelease(OwnName name, ClusterClaims cluster) {
        NameClaim claim = name.claim();
        if (claim == null || claim.isLive()) {
            return false;
        }
        var released = entry(claim);
        Slot slot = name.slot();
        Contest others = contest(slot, cluster);
        boolean isLocal = released.standing() == Contest.Standing.LOCAL;
        return (isLocal ? others.without(Contest.Standing.WORKER) : believed(others))
                        .isBeaten(released)
                || Stream.concat(
                                cluster.of(slot.name(), slot.network()).stream(),
                                cluster.ofForgotten(slot.name(), slot.network()).stream())
                        .filter(it -> it.claim().isLive())
                        .noneMatch(
                                it ->
                                        (it.competesWith(released) && released.outranks(it))
                                                || released.confines(it));
    }

    /// Withholds a held name if another claim has won.
    private void defend(OwnName name, ClusterClaims cluster) {
        NameClaim claim = name.claim();
        if (claim == null || !claim.isLive()) {
            return;
        }
        var own = entry(claim);
        Contest others = contest(name.slot(), cluster);
        if (others.isBeaten(own)) {
            names.put(name.slot(), name.with(null));
        } else if (others.isConfined(own)) {
            names.put(name.slot(), name.with(claim.as(Kind.PROJECT)));
        }
    }

    private void admit(Candidate candidate, ClusterClaims cluster, long nowNanos) {
        Slot slot = candidate.slot();
        OwnName known = names.get(slot);
        NameClaim previous = known == null ? null : known.claim();
        Contest others = contest(slot, cluster);
        // A worker may keep publishing a claim that has lost. Withholding the name would also end
        // a release that still stops an admin's old data.
        if (known != null && previous != null && !isUselessRelease(known, cluster)) {
            others = believed(others);
        }
        // A released claim of this set stops the former holders, which have yet to withdraw.
        Contest all = previous == null || previous.isLive() ? others : others.with(entry(previous));
        NameClaim place = known == null ? null : known.place();
        ServiceId scope = place == null ? candidate.service() : place.scope();
        boolean isSeparate = place != null && place.isSeparate();
        if (all.rivals(standing(slot), scope, isSeparate).isEmpty()
                && (isSeparate
                        || cluster.olderNodes(slot.name(), slot.network(), scope).isEmpty())) {
            boolean wasConfined =
                    isSeparate || (previous != null && previous.kind() == Kind.PROJECT);
            Kind kind = wasConfined ? Kind.PROJECT : kindBeside(all, scope);
            long now = clock.instant().getEpochSecond();
            long priority = above(slot, cluster, cluster.hasMajority() ? now : -now);
            put(candidate.with(claim(slot, scope, kind, priority, isSeparate)));
            withheldNanos.remove(slot);
        } else {
            put(candidate.with(null));
            withheldNanos.putIfAbsent(slot, nowNanos);
        }
    }

    /// Gives a set a name, whoever holds that name.
    void promote(Succession step, ClusterClaims cluster) {
        Slot slot = step.name().slot();
        long priority = above(slot, cluster, clock.instant().getEpochSecond());
        put(step.name().with(claim(slot, step.scope(), step.kind(), priority, step.isSeparate())));
        withheldNanos.remove(slot);
    }

    private static Kind kindBeside(Contest others, ServiceId scope) {
        return others.namesakes(scope).stream().allMatch(others::isConfined)
                ? Kind.ALL
                : Kind.PROJECT;
    }

    /// A priority of at least `wanted` that exceeds all known claims, including the slot's own.
    private long above(Slot slot, ClusterClaims cluster, long wanted) {
        OwnName own = names.get(slot);
        long highest =
                Stream.of(
                                Stream.concat(
                                                contest(slot, cluster).entries().stream(),
                                                cluster
                                                        .ofForgotten(slot.name(), slot.network())
                                                        .stream())
                                        // A worker could use up the priorities.
                                        .filter(it -> limits != null || it.isAdmin())
                                        .map(Contest.Entry::claim),
                                Stream.ofNullable(own == null ? null : own.claim()))
                        .flatMap(it -> it)
                        .mapToLong(it -> it.priority() + 1)
                        .reduce(wanted, Math::max);
        return highest == NameClaim.INHERITED ? 1 : Math.min(highest, NameClaim.MAX_PRIORITY);
    }

    /// The claims of all other sets to a slot's name, on this node and on others.
    Contest contest(Slot slot, ClusterClaims cluster) {
        List<Contest.Entry> all = new ArrayList<>(cluster.of(slot.name(), slot.network()));

        // A forgotten admin would take the name back on its return.
        if (standing(slot) == Contest.Standing.WORKER) {
            cluster.ofForgotten(slot.name(), slot.network()).stream()
                    .filter(Contest.Entry::isAdmin)
                    .forEach(all::add);
        }
        for (Slot other : byName.getOrDefault(slot.name(), Set.of())) {
            NameClaim claim = Objects.requireNonNull(names.get(other)).claim();
            if (claim != null && other.network() == slot.network() && !other.equals(slot)) {
                all.add(entry(claim));
            }
        }
        return new Contest(all);
    }

    Contest.Standing standing(Slot slot) {
        return standings.apply(NameClaim.key(slot.name()));
    }

    /// Whether a set on this worker has a decided name that the worker's invitation lists.
    private boolean hasListedName(String set) {
        return limits != null
                && limits.names().stream()
                        .flatMap(it -> byName.getOrDefault(it, Set.of()).stream())
                        .filter(it -> it.set().equals(set))
                        .map(it -> Objects.requireNonNull(names.get(it)))
                        .anyMatch(it -> it.isHeld() || it.isWithheld());
    }

    /// A worker's claims must not change what an admin's set has, or has had.
    private Contest believed(Contest all) {
        return limits == null ? all.without(Contest.Standing.WORKER) : all;
    }

    Contest.Entry entry(NameClaim own) {
        return new Contest.Entry(self, standings.apply(own.key()), own);
    }

    private static NameClaim claim(
            Slot slot, ServiceId scope, Kind kind, long priority, boolean isSeparate) {
        return new NameClaim(
                NameClaim.key(slot.name()), slot.network(), scope, kind, priority, isSeparate);
    }

    private void put(OwnName name) {
        names.putLast(name.slot(), name);
        byName.computeIfAbsent(name.slot().name(), _ -> new HashSet<>()).add(name.slot());
    }

    private void remove(Slot slot) {
        names.remove(slot);
        withheldNanos.remove(slot);
        formerRivals.remove(slot);
        byName.computeIfPresent(
                slot.name(), (_, slots) -> slots.remove(slot) && slots.isEmpty() ? null : slots);
    }
}
