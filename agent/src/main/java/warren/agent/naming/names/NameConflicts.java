// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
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
        List<OwnName> held = holders.names().stream().filter(OwnName::isHeld).toList();
        return Stream.of(
                        hiddenByRemoved(holders, claims),
                        withheld(holders, claims),
                        sharedUnlisted(held, holders, claims),
                        sharedByProjects(held, holders, claims),
                        sharedSinceUpgrade(held, holders, claims))
                .flatMap(it -> it)
                .toList();
    }

    private Stream<Conflict> hiddenByRemoved(NameHolders holders, ClusterClaims claims) {
        Map<Shared, Set<String>> found = new LinkedHashMap<>();
        holders.hiddenHolders(claims)
                .forEach(
                        (own, nodes) -> add(found, shared(own, nodes.stream()), own.slot().name()));
        return conflicts(
                found,
                (it, names) -> HolderProblems.hiddenByRemoved(it.container, names, it.nodes));
    }

    /// The names that are withheld from a set on this node, or from another set because of a set on
    /// this node.
    private Stream<Conflict> withheld(NameHolders holders, ClusterClaims claims) {
        Map<Withheld, Set<String>> found = new LinkedHashMap<>();
        for (OwnName own : holders.names()) {
            String name = own.slot().name();
            NameClaim claim = own.claim();
            if (claim != null) {
                withheldElsewhere(own, holders.entry(claim), holders.isRunning(own))
                        .forEach(it -> add(found, it, name));
            } else if (holders.isRunning(own)) {
                HolderProblems.Holder holder =
                        holder(
                                holders.rivals(own, claims),
                                name,
                                own.slot().network(),
                                own.service(),
                                holders.standing(own));
                add(found, new Withheld(own.container(), map.own().name(), holder), name);
            }
        }
        return conflicts(found, Withheld::describe);
    }

    private List<Withheld> withheldElsewhere(OwnName own, Contest.Entry entry, boolean isRunning) {
        String name = own.slot().name();
        List<Withheld> all = new ArrayList<>();
        for (PublishedContainer other :
                table.withheld(name, it -> it.number() == own.slot().network())) {
            boolean isOnWorker = map.isOtherWorker(map.owner(other.address()));
            if (!isLocal(other) && (isOnWorker || entry.competesWith(other.service()))) {
                Obstacle obstacle =
                        Obstacle.among(
                                List.of(entry),
                                Contest.Standing.ofOther(isOnWorker),
                                other.service(),
                                name);
                var holder =
                        new HolderProblems.Holder(List.of(map.own().name()), isRunning, obstacle);
                all.add(new Withheld(title(other), nodeOf(other), holder));
            }
        }
        return all;
    }

    private Stream<Conflict> sharedUnlisted(
            List<OwnName> held, NameHolders holders, ClusterClaims claims) {
        Map<Shared, Set<String>> found = new LinkedHashMap<>();
        for (OwnName own : held) {
            if (holders.standing(own) == Contest.Standing.LOCAL) {
                Shared shared =
                        shared(
                                own,
                                holders.rivals(own, claims).stream()
                                        .filter(it -> it.standing() != Contest.Standing.LOCAL)
                                        .map(Contest.Entry::node));
                if (!shared.nodes.isEmpty()) {
                    add(found, shared, own.slot().name());
                }
            }
        }
        return conflicts(
                found, (it, names) -> HolderProblems.sharedUnlisted(it.container, names, it.nodes));
    }

    private Stream<Conflict> sharedByProjects(
            List<OwnName> held, NameHolders holders, ClusterClaims claims) {
        Map<String, Set<String>> found = new LinkedHashMap<>();
        held.stream()
                .filter(it -> holders.isUndecidedBetweenProjects(it, claims))
                .forEach(it -> add(found, it.container(), it.slot().name()));
        return conflicts(
                found, (it, names) -> HolderProblems.sharedByProjects(it, map.own().name(), names));
    }

    /// The names that a set shares with a node on 0.3.0, or has shared since the upgrade.
    private Stream<Conflict> sharedSinceUpgrade(
            List<OwnName> held, NameHolders holders, ClusterClaims claims) {
        Map<Shared, Set<String>> inherited = new LinkedHashMap<>();
        Map<Shared, Set<String>> later = new LinkedHashMap<>();
        for (OwnName own : held) {
            NameClaim claim = Objects.requireNonNull(own.claim());
            String name = own.slot().name();
            Stream<NodeId> rivals =
                    holders.rivals(own, claims).stream()
                            .filter(it -> claim.isInherited() && it.claim().isInherited())
                            .map(Contest.Entry::node);
            List<NodeId> older = claims.olderNodes(name, own.slot().network(), claim.scope());
            Shared shared = shared(own, Stream.concat(rivals, older.stream()));
            if (!shared.nodes.isEmpty()) {
                add(claim.isInherited() ? inherited : later, shared, name);
            }
        }
        return Stream.concat(
                conflicts(
                        inherited,
                        (it, names) ->
                                HolderProblems.shared(
                                        it.container, map.own().name(), names, it.nodes)),
                conflicts(
                        later,
                        (it, names) ->
                                HolderProblems.sharedWithOlderNode(it.container, names, it.nodes)));
    }

    private Shared shared(OwnName own, Stream<NodeId> nodes) {
        return new Shared(own.container(), nodes.map(this::name).distinct().sorted().toList());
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

    private record Shared(String container, List<String> nodes) {}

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
        return Contest.Standing.ofOwn(limits)
                .apply(NameClaim.key(name))
                .forPromotion(
                        name.equalsIgnoreCase(title(container)),
                        () ->
                                limits != null
                                        && limits.names().stream()
                                                .map(NameEncoding::key)
                                                .anyMatch(container::has));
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
