// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ServiceId;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.holder.ClusterClaims;
import warren.agent.naming.holder.Contest;
import warren.agent.naming.holder.HolderProblems;
import warren.agent.naming.holder.NameClaim;
import warren.agent.naming.holder.NameHolders;
import warren.agent.naming.holder.Obstacle;
import warren.agent.naming.holder.OwnName;
import warren.agent.naming.holder.Succession;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.WorkerLimits;
import warren.control.Diagnosis;
import warren.control.Promotion;

/// Finds the names that two sets of data have, and says which set holds them.
record NameConflicts(NameTable table, NetworkMap map) {

    record Conflict(Set<String> names, Diagnosis problem) {}

    /// The conflicts in which one of this node's sets takes part.
    List<Conflict> of(NameHolders holders, ClusterClaims claims) {
        Map<Withheld, Set<String>> withheld = new LinkedHashMap<>();
        Map<Shared, Set<String>> shared = new LinkedHashMap<>();
        Map<Shared, Set<String>> unlisted = new LinkedHashMap<>();
        Map<String, Set<String>> undecided = new LinkedHashMap<>();
        for (OwnName own : holders.names()) {
            String name = own.slot().name();
            int network = own.slot().network();
            NameClaim claim = own.claim();
            if (claim == null) {
                if (holders.isRunning(own)) {
                    add(
                            withheld,
                            new Withheld(
                                    own.container(),
                                    map.own().name(),
                                    holder(
                                            holders.rivals(own, claims),
                                            name,
                                            network,
                                            own.service(),
                                            holders.standing(own))),
                            name);
                }
                continue;
            }
            Contest.Entry entry = holders.entry(claim);
            for (PublishedContainer other : table.withheld(name, it -> it.number() == network)) {
                boolean isOnWorker = map.isOtherWorker(map.owner(other.address()));
                if (!isLocal(other) && (isOnWorker || entry.competesWith(other.service()))) {
                    add(
                            withheld,
                            new Withheld(
                                    title(other),
                                    nodeOf(other),
                                    new HolderProblems.Holder(
                                            List.of(map.own().name()),
                                            holders.isRunning(own),
                                            Obstacle.among(
                                                    List.of(entry),
                                                    Contest.Standing.ofOther(isOnWorker),
                                                    other.service(),
                                                    name))),
                            name);
                }
            }
            if (holders.isUndecidedBetweenProjects(own, claims)) {
                add(undecided, own.container(), name);
            }
            if (holders.standing(own) == Contest.Standing.LOCAL) {
                List<String> nodes =
                        holders.rivals(own, claims).stream()
                                .filter(it -> it.standing() != Contest.Standing.LOCAL)
                                .map(it -> name(it.node()))
                                .distinct()
                                .sorted()
                                .toList();
                if (!nodes.isEmpty()) {
                    add(unlisted, new Shared(own.container(), nodes, false), name);
                }
            }
            List<String> older =
                    claims.olderNodes(name, network, claim.scope()).stream()
                            .map(this::name)
                            .toList();
            List<String> others =
                    holders.rivals(own, claims).stream()
                            .filter(it -> claim.isInherited() && it.claim().isInherited())
                            .map(it -> name(it.node()))
                            .toList();
            if (!older.isEmpty() || !others.isEmpty()) {
                add(
                        shared,
                        new Shared(
                                own.container(),
                                Stream.concat(others.stream(), older.stream())
                                        .distinct()
                                        .sorted()
                                        .toList(),
                                claim.isInherited()),
                        name);
            }
        }
        Map<Shared, Set<String>> hidden = new LinkedHashMap<>();
        holders.hiddenHolders(claims)
                .forEach(
                        (own, nodes) ->
                                add(
                                        hidden,
                                        new Shared(
                                                own.container(),
                                                nodes.stream()
                                                        .map(this::name)
                                                        .distinct()
                                                        .sorted()
                                                        .toList(),
                                                false),
                                        own.slot().name()));
        return Stream.of(
                        conflicts(
                                hidden,
                                (it, names) ->
                                        HolderProblems.hiddenByRemoved(
                                                it.container, names, it.nodes)),
                        conflicts(withheld, Withheld::describe),
                        conflicts(
                                unlisted,
                                (it, names) ->
                                        HolderProblems.sharedUnlisted(
                                                it.container, names, it.nodes)),
                        conflicts(
                                undecided,
                                (it, names) ->
                                        HolderProblems.sharedByProjects(
                                                it, map.own().name(), names)),
                        conflicts(
                                shared,
                                (it, names) ->
                                        it.isInherited
                                                ? HolderProblems.shared(
                                                        it.container,
                                                        map.own().name(),
                                                        names,
                                                        it.nodes)
                                                : HolderProblems.sharedWithOlderNode(
                                                        it.container, names, it.nodes)))
                .flatMap(it -> it)
                .toList();
    }

    private static <K> Stream<Conflict> conflicts(
            Map<K, Set<String>> found, BiFunction<K, Set<String>, Diagnosis> describe) {
        return found.entrySet().stream()
                .map(it -> new Conflict(it.getValue(), describe.apply(it.getKey(), it.getValue())));
    }

    /// @param holder null if no set holds the name
    private record Withheld(String container, String node, HolderProblems.@Nullable Holder holder) {
        Diagnosis describe(Set<String> names) {
            return HolderProblems.withheld(container, node, names, holder);
        }
    }

    private record Shared(String container, List<String> nodes, boolean isInherited) {}

    private static <K> void add(Map<K, Set<String>> all, K conflict, String name) {
        all.computeIfAbsent(conflict, _ -> new TreeSet<>()).add(name);
    }

    /// One problem for each running container from which a name is withheld. A client whose project
    /// has a service with that name is told only of that service's containers.
    ///
    /// @param isWaiting see [NameHolders#isWaiting]
    List<Diagnosis> withheld(String name, NameView client, boolean isWaiting) {
        Set<Withheld> all = new LinkedHashSet<>();
        boolean isOwnService = client.isOwnService(name);
        for (PublishedContainer each : table.withheld(name, client.scope()::includes)) {
            ServiceId service = each.service();
            if (isOwnService
                    && (service.equals(ServiceId.NONE)
                            || client.isInOtherProject(each.address()))) {
                continue;
            }
            int network = map.cluster().network().around(each.address()).number();
            Contest.Standing standing = standing(each, name);
            boolean isOnWorker = standing != Contest.Standing.ADMIN;
            Contest contest = table.contest(name, network);
            List<Contest.Entry> rivals = contest.rivals(service);
            // A worker's listed name competes with every project.
            List<Contest.Entry> holders =
                    (isOnWorker && rivals.isEmpty() ? contest.holders() : rivals)
                            .stream()
                                    .filter(it -> !(isWaiting && it.node().equals(map.own().id())))
                                    .toList();
            all.add(
                    new Withheld(
                            title(each),
                            nodeOf(each),
                            holder(holders, name, network, service, standing)));
        }
        return all.stream().map(it -> it.describe(Set.of(name))).toList();
    }

    /// What `warren promote` is about to change.
    Promotion promotion(List<Succession> steps, boolean running) {
        Set<String> names = new TreeSet<>();
        Set<String> former = new TreeSet<>();
        Set<String> older = new TreeSet<>();
        for (Succession step : steps) {
            OwnName.Slot slot = step.name().slot();
            names.add(slot.name());
            step.displaced().forEach(it -> former.add(name(it.node())));
            table.olderNodes(slot.name(), slot.network(), step.scope())
                    .forEach(it -> older.add(name(it)));
        }
        List<String> projectOnly =
                steps.stream()
                        .filter(it -> it.kind() == NameClaim.Kind.PROJECT)
                        .map(it -> it.name().slot().name())
                        .distinct()
                        .toList();
        return new Promotion(
                steps.getFirst().name().container(),
                running,
                List.copyOf(names),
                projectOnly,
                List.copyOf(former),
                List.copyOf(older),
                steps.stream().anyMatch(Succession::isChange));
    }

    Diagnosis nothingToPromote(String wanted) {
        String name = NamedAddress.ofTitle(wanted);
        List<String> nodes =
                table.withheld(name, _ -> true).stream().map(this::nodeOf).distinct().toList();
        boolean isWorker =
                Stream.concat(Stream.of(map.own()), map.peers().stream().map(Member::record))
                        .anyMatch(it -> it.isWorker() && it.name().equalsIgnoreCase(wanted));
        Diagnosis problem = HolderProblems.nothingToPromote(wanted, nodes);
        return isWorker && nodes.isEmpty() ? HolderProblems.notForNodes(problem, wanted) : problem;
    }

    private HolderProblems.@Nullable Holder holder(
            List<Contest.Entry> holders,
            String name,
            int network,
            ServiceId service,
            Contest.Standing standing) {
        List<NodeId> nodes =
                Stream.concat(
                                holders.stream().map(Contest.Entry::node),
                                table.olderNodes(name, network, service).stream())
                        .distinct()
                        .toList();
        if (nodes.isEmpty()) {
            return null;
        }
        return new HolderProblems.Holder(
                nodes.stream().map(this::name).sorted().toList(),
                nodes.stream().allMatch(it -> table.isPublishedBy(it, name)),
                Obstacle.among(holders, standing, service, name));
    }

    /// Like [NameHolders#standing], for a container on any node.
    private Contest.Standing standing(PublishedContainer container, String name) {
        if (!isLocal(container)) {
            return Contest.Standing.ofOther(map.isOtherWorker(map.owner(container.address())));
        }
        WorkerLimits limits = map.own().content().limits();
        if (limits == null) {
            return Contest.Standing.ADMIN;
        }
        boolean followsListed =
                name.equalsIgnoreCase(title(container))
                        && limits.names().stream().map(NameEncoding::key).anyMatch(container::has);
        return limits.names().contains(name) || followsListed
                ? Contest.Standing.WORKER
                : Contest.Standing.LOCAL;
    }

    private static String title(PublishedContainer container) {
        return Objects.requireNonNullElse(container.title(), container.address().toString());
    }

    private boolean isLocal(PublishedContainer container) {
        return map.container(container.address()) != null;
    }

    private String nodeOf(PublishedContainer container) {
        NodeId owner = map.owner(container.address());
        return name(owner == null || isLocal(container) ? map.own().id() : owner);
    }

    private String name(NodeId node) {
        return node.equals(map.own().id()) ? map.own().name() : map.name(node);
    }
}
