// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateFile;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.EngineContents;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.host.Host;
import warren.agent.membership.feature.NodeCore;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.control.PromoteRequest;
import warren.control.RefusedException;
import warren.control.text.NameList;
import warren.net.IpAddress;

/// Keeps the [Arbiter]'s decisions on disk, and tells which names of this node's containers may be
/// published. Not thread-safe, except where noted.
public final class NameHolders {
    private static final Logger LOG = System.getLogger(NameHolders.class.getName());

    /// How long a node waits for a peer before it relies on the claims that it has stored.
    public static final Duration PEER_TIMEOUT = Duration.ofSeconds(30);

    /// Exists once that wait has ended, until the host reboots.
    private static final String WAITED = "names-checked";

    private final Host host;
    private final OverlayNetwork overlay;
    private final StateFile<List<OwnName>> file;
    private final StateFile<Boolean> waitedSinceBoot;

    private final FormerHolders formerHolders;
    private final long startNanos;

    private Arbiter arbiter;
    private Arbiter.Knowledge knowledge = Arbiter.Knowledge.AWAITED;
    private volatile boolean mayPublish;

    /// The sets that need not wait, because the operator has chosen them.
    private final Set<String> promoted = new HashSet<>();

    private boolean isSaved = true;
    private List<Container> containers = List.of();
    private Map<OwnName.Slot, Candidate> running = Map.of();

    public NameHolders(NodeCore core) {
        this.host = core.host();
        this.overlay = core.cluster().network();
        this.file = OwnNamesFile.in(core.files().directory(), core.self());
        this.waitedSinceBoot =
                new StateFile<>(
                        RuntimeBackup.in(core.config().runDirectory()).directory(),
                        WAITED,
                        false,
                        _ -> true,
                        _ -> new byte[0]);
        // Without the file, each set counts as new, and so yields to any holder.
        this.arbiter =
                new Arbiter(
                        core.self(),
                        core.saved().own().content().limits(),
                        host,
                        file.loadOrEmpty());
        this.formerHolders = new FormerHolders(host, core.cluster().id());
        this.mayPublish = waitedSinceBoot.loadOrEmpty();
        this.startNanos = host.nanoTime();
    }

    /// Whether no container on this node keeps data, or has kept data under a name that it still
    /// claims.
    public boolean isEmpty() {
        return arbiter.isEmpty() && running.isEmpty();
    }

    /// Lets time pass, and returns whether [#update] is due although no container or claim has
    /// changed.
    ///
    /// @param hasCaughtUp whether this node has compared its names with a peer since the agent
    /// started, or has no peer
    public boolean poll(boolean hasCaughtUp) {
        Arbiter.Knowledge before = knowledge;
        if (hasCaughtUp) {
            knowledge = Arbiter.Knowledge.CONFIRMED;
        } else if (before == Arbiter.Knowledge.AWAITED
                && host.nanoTime() - startNanos >= PEER_TIMEOUT.toNanos()) {
            knowledge = Arbiter.Knowledge.STORED;
        }
        if (before == Arbiter.Knowledge.AWAITED && knowledge != before) {
            mayPublish = true;
            waitedSinceBoot.trySave(true);
        }
        return knowledge != before || arbiter.isUndecided() || !isSaved;
    }

    /// Whether the node has just booted, and so publishes no held name yet. Thread-safe.
    public boolean isWaiting() {
        return !mayPublish;
    }

    /// See [FormerHolders#endConnections].
    public void endConnections() {
        formerHolders.endConnections(containers);
    }

    public void update(List<Container> attached, EngineContents contents, ClusterClaims cluster) {
        containers = attached;
        running = Candidate.of(attached, overlay);
        for (Container container : attached) {
            if (!container.isDocker() && !container.names().data().exists()) {
                // The option is gone, but only on this network.
                int network = overlay.around(container.address()).number();
                arbiter.removeSet(
                        DataSet.ofName(container.title()).id(), it -> it == network, cluster);
            }
        }
        List<OwnName> before = arbiter.names();
        arbiter.update(running, contents, cluster, knowledge, host.nanoTime());
        for (OwnName old : before) {
            OwnName now = arbiter.get(old.slot());
            if (old.isHeld() && now != null && now.isWithheld()) {
                LOG.log(
                        Level.WARNING,
                        "name withheld name={0} container={1}",
                        old.slot().name(),
                        old.container());
                formerHolders.add(old.slot().set());
            }
        }
        isSaved = file.trySave(arbiter.names());
    }

    /// Notes that a container outside Docker is gone for good. Call [#update] next.
    public void removed(String container, ClusterClaims cluster) {
        arbiter.removeSet(DataSet.ofName(container).id(), _ -> true, cluster);
    }

    /// The claims for gossip.
    ///
    /// @param ofRunning whether to return those of running containers, or else all others
    public List<String> markers(boolean ofRunning) {
        return arbiter.names().reversed().stream()
                .filter(it -> running.containsKey(it.slot()) == ofRunning)
                .flatMap(it -> Stream.ofNullable(it.claim()))
                .map(NameClaim::encode)
                .toList();
    }

    /// The names of each running container that must not lead to it now.
    public Map<IpAddress, Set<String>> withheld() {
        Map<IpAddress, Set<String>> all = new HashMap<>();
        for (Container container : containers) {
            DataSet data = container.names().data();
            for (OwnName.Slot slot : Candidate.slots(container, overlay)) {
                OwnName own = arbiter.get(slot);
                // An inherited container has run since before the agent, so its names are published
                // already.
                if (own == null
                        || !own.isHeld()
                        || !(mayPublish || data.isInherited() || promoted.contains(data.id()))) {
                    all.computeIfAbsent(container.address(), _ -> new TreeSet<>()).add(slot.name());
                }
            }
        }
        return all;
    }

    /// The claims that a running container holds for another Compose service than its own, as a
    /// promoted standby does. Other nodes could not tell them from the node's other claims.
    public List<NamedAddress> adoptions() {
        List<NamedAddress> all = new ArrayList<>();
        for (Container container : containers) {
            for (OwnName.Slot slot : Candidate.slots(container, overlay)) {
                OwnName own = arbiter.get(slot);
                NameClaim claim = own == null ? null : own.adoption();
                if (claim != null) {
                    all.add(new NamedAddress(claim.encode(), container.address()));
                }
            }
        }
        return all;
    }

    /// The Compose services whose place one of this node's sets has taken, even if it is stopped.
    public List<ServiceId> adoptedServices() {
        return arbiter.names().stream()
                .filter(OwnName::isHeld)
                .flatMap(it -> Stream.ofNullable(it.adoption()))
                .map(NameClaim::scope)
                .filter(it -> !it.equals(ServiceId.NONE))
                .distinct()
                .toList();
    }

    /// The decided names of this node's sets, without those of removed sets.
    public List<OwnName> names() {
        return arbiter.names().stream().filter(it -> it.isHeld() || it.isWithheld()).toList();
    }

    /// A claim of this node, as it competes with others.
    public Contest.Entry entry(NameClaim own) {
        return arbiter.entry(own);
    }

    public boolean isRunning(OwnName name) {
        return running.containsKey(name.slot());
    }

    /// The other sets' claims that keep a set from one of its names, or that share the name with
    /// it.
    public List<Contest.Entry> rivals(OwnName name, ClusterClaims cluster) {
        NameClaim claim = name.claim();
        return arbiter.contest(name.slot(), cluster)
                .rivals(
                        arbiter.standing(name.slot()),
                        claim == null ? name.service() : claim.scope(),
                        false);
    }

    /// See [Contest.Standing#forPromotion].
    public Contest.Standing standing(OwnName name) {
        return arbiter.promotionStanding(name);
    }

    /// For each name of a removed set, the nodes whose claims it [hides][Contest.Entry#hides].
    public Map<OwnName, List<NodeId>> hiddenHolders(ClusterClaims cluster) {
        Map<OwnName, List<NodeId>> all = new LinkedHashMap<>();
        for (OwnName name : arbiter.names()) {
            NameClaim claim = name.claim();
            if (claim == null || claim.isLive() || !isUnlisted(name)) {
                continue;
            }
            Contest.Entry release = arbiter.entry(claim);
            for (Contest.Entry other : arbiter.contest(name.slot(), cluster).holders()) {
                boolean isConfined =
                        release.confines(other) && other.claim().kind() == NameClaim.Kind.ALL;
                if (isConfined || (release.hides(other) && release.competesWith(other))) {
                    all.computeIfAbsent(name, _ -> new ArrayList<>()).add(other.node());
                }
            }
        }
        return all;
    }

    /// Whether this node is a worker whose invitation does not list the name.
    private boolean isUnlisted(OwnName name) {
        return arbiter.standing(name.slot()) == Contest.Standing.LOCAL;
    }

    /// What [#promote] would do.
    ///
    /// @param set the result of [#find]
    /// @param nodeNames gives the name of a node, for a refusal
    public List<Succession> planPromotion(
            List<OwnName> set,
            PromoteRequest request,
            ClusterClaims cluster,
            Function<NodeId, String> nodeNames)
            throws RefusedException {
        String project = request.project();
        if (project != null && !cluster.hasProject(NamedAddress.ofTitle(project))) {
            throw RefusedException.of(
                    "no node has a container of the Compose project " + project,
                    "see `docker compose ls --all`");
        }
        List<Succession> steps = new ArrayList<>();
        for (OwnName name : set) {
            OwnName.Slot slot = name.slot();
            steps.add(
                    Succession.of(
                            name,
                            arbiter.contest(slot, cluster),
                            arbiter.formerRivals(slot),
                            cluster,
                            request));
        }
        List<String> projects =
                steps.stream().map(it -> it.scope().project()).filter(it -> !it.isEmpty()).toList();
        if (project != null
                && !projects.isEmpty()
                && !projects.contains(ServiceId.hash(NamedAddress.ofTitle(project)))) {
            throw HolderProblems.wrongProject(set.getFirst().container(), project).refusal();
        }
        for (Succession step : steps) {
            if (arbiter.standing(step.name().slot()) != Contest.Standing.ADMIN) {
                checkOnWorker(step, cluster, nodeNames);
            }
        }
        return steps;
    }

    private void checkOnWorker(
            Succession step, ClusterClaims cluster, Function<NodeId, String> nodeNames)
            throws RefusedException {
        Contest.Standing standing = standing(step.name());
        boolean isUnlisted = isUnlisted(step.name());
        if (isUnlisted && standing != Contest.Standing.LOCAL) {
            return; // such as the container's own name beside its listed service
        }
        if (step.isSeparate() && !isUnlisted) {
            throw RefusedException.of(
                    "a name that a worker holds has one holder in all projects",
                    "give the service another name, or use `--all-clients`");
        }
        // For a listed name, an admin's container in another project would win too.
        List<Contest.Entry> rivals = new ArrayList<>(step.displaced());
        if (!isUnlisted) {
            rivals.addAll(rivals(step.name(), cluster));
        }
        String name = step.name().slot().name();
        for (Contest.Entry rival : rivals) {
            String node = nodeNames.apply(rival.node());
            switch (Obstacle.of(rival, standing, step.scope(), false)) {
                case UNLISTED -> throw HolderProblems.unlisted(name, node).refusal();
                case HELD_BY_ADMIN ->
                        throw HolderProblems.heldByAdmin(name, node, rival.node().toString())
                                .refusal();
                case NONE, OTHER_CLIENTS -> {} // the step has allowed for other clients
            }
        }
    }

    /// Whether a name that a set has had since the upgrade leads nowhere for clients outside the
    /// projects that share it.
    public boolean isUndecidedBetweenProjects(OwnName name, ClusterClaims cluster) {
        NameClaim claim = name.claim();
        return claim != null
                && claim.isInherited()
                && claim.kind() == NameClaim.Kind.PROJECT
                && arbiter.contest(name.slot(), cluster).holdersFor("", ServiceId.NONE).isEmpty();
    }

    /// The names of the set that a container's name or one of its other names identifies; empty if
    /// there is none.
    ///
    /// @throws RefusedException if several sets on this node have the name
    public List<OwnName> find(String wanted) throws RefusedException {
        List<OwnName> all = new ArrayList<>(names());
        running.values().stream()
                .filter(it -> arbiter.get(it.slot()) == null)
                .forEach(it -> all.add(it.with(null)));
        List<OwnName> matches =
                all.stream().filter(it -> it.container().equalsIgnoreCase(wanted)).toList();
        if (matches.isEmpty()) {
            matches = all.stream().filter(it -> it.slot().name().equalsIgnoreCase(wanted)).toList();
        }
        Set<String> sets = matches.stream().map(it -> it.slot().set()).collect(Collectors.toSet());
        if (sets.size() > 1) {
            throw RefusedException.of(
                    "several containers on this node have the name "
                            + wanted
                            + ": "
                            + NameList.of(
                                    matches.stream()
                                            .map(OwnName::container)
                                            .distinct()
                                            .sorted()
                                            .toList(),
                                    5),
                    "give the container's own name");
        }
        return all.stream().filter(it -> sets.contains(it.slot().set())).toList();
    }

    /// Gives a set all its names. Call [#update] next.
    public void promote(List<Succession> steps, ClusterClaims cluster) throws IOException {
        // Fails before anything changes if the disk is full, because a reboot would undo the step.
        var trial = new Arbiter(arbiter);
        steps.forEach(it -> trial.promote(it, cluster));
        file.save(trial.names());
        arbiter = trial;
        OwnName first = steps.getFirst().name();
        promoted.add(first.slot().set());
        formerHolders.remove(first.slot().set());
        LOG.log(Level.INFO, "container promoted name={0}", first.container());
    }
}
