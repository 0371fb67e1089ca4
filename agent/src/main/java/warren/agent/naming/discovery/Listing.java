// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import warren.agent.machine.container.Readiness;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.discovery.Announcements.Announced;
import warren.agent.naming.discovery.Announcements.Source;
import warren.agent.naming.names.Rank;
import warren.agent.naming.names.Replica;
import warren.agent.naming.names.Selection;
import warren.control.text.NameHash;

/// What the API shows at one moment. Immutable.
///
/// Containers are replicas of each other if they have the same Compose project and service or,
/// outside Compose, the same name. So are containers with the same shared labels, variables and
/// image name. If a label names the Traefik service, their images, Compose names and labels for
/// programs other than proxies may differ.
///
/// @param containers by ID
/// @param unreachable those of the containers that are on a node that this node cannot reach
record Listing(
        ServedNetworks networks,
        Map<String, ListedContainer> containers,
        List<ListedContainer> unreachable) {
    /// @param action `start`, `die` or `health_status: STATUS`
    record Event(String action, String id) {}

    private record Candidate(ListedContainer container, Rank rank) {
        Replica replica(Rank as) {
            return new Replica(
                    container.addresses().getFirst().ip(), as, container.readiness(), false);
        }
    }

    /// Lists the announced containers that have a description, unless a better replica can take
    /// their place.
    static Listing of(
            ServedNetworks networks, List<Source> sources, NetworkMap map, DescriptionStore store) {
        List<Candidate> all = candidates(networks, sources, map, store);
        // A proxy cannot tell containers with the same configuration apart, so they count as
        // replicas here even under different names. DNS has no such case, because its clients ask
        // for a name.
        Set<String> omitted =
                new HashSet<>(superseded(all, EncodedDescription::configurationHash, it -> it));
        // Containers keep working while their agent is stopped, so they yield only to a replica
        // with the same configuration.
        UnaryOperator<Rank> trusting = it -> it == Rank.UNMONITORED ? Rank.READY : it;
        omitted.addAll(superseded(all, EncodedDescription::service, trusting));
        omitted.addAll(superseded(all, EncodedDescription::routesHash, trusting));
        Map<String, ListedContainer> listed = new LinkedHashMap<>();
        List<ListedContainer> unreachable = new ArrayList<>();
        for (Candidate each : all) {
            if (!omitted.contains(each.container.id())) {
                listed.put(each.container.id(), each.container);
                if (each.rank == Rank.UNREACHABLE) {
                    unreachable.add(each.container);
                }
            }
        }
        return new Listing(networks, listed, unreachable);
    }

    private static List<Candidate> candidates(
            ServedNetworks networks, List<Source> sources, NetworkMap map, DescriptionStore store) {
        Map<String, Candidate> byId = new LinkedHashMap<>();
        for (Source source : sources) {
            for (Announced each : source.containers()) {
                EncodedDescription description = store.get(each.key());
                List<ServedNetworks.Address> addresses = networks.addressesOf(each, map);
                if (description == null
                        || addresses.isEmpty()
                        || networks.isPinnedElsewhere(each, description, map)) {
                    continue;
                }
                String id = description.id();
                while (byId.containsKey(id)) {
                    id = NameHash.of(each.key().node() + id, 32);
                }
                var container =
                        new ListedContainer(
                                id, source.name(), description, shownState(each), addresses);
                byId.put(id, new Candidate(container, source.rank().with(each.readiness())));
            }
        }
        return List.copyOf(byId.values());
    }

    /// Docker's API does not show that a container is stopping, only its health.
    private static Readiness shownState(Announced container) {
        if (container.readiness() != Readiness.STOPPING) {
            return container.readiness();
        }
        return container.healthy() ? Readiness.READY : Readiness.UNHEALTHY;
    }

    /// The IDs of the containers that are not selected among those with the same key.
    private static List<String> superseded(
            List<Candidate> all,
            Function<EncodedDescription, Object> key,
            UnaryOperator<Rank> rank) {
        List<String> ids = new ArrayList<>();
        Function<Candidate, Replica> replica = it -> it.replica(rank.apply(it.rank));
        for (List<Candidate> group :
                all.stream()
                        .collect(Collectors.groupingBy(it -> key.apply(it.container.description())))
                        .values()) {
            Predicate<Replica> isSelected =
                    Selection.BEST_AND_UNREADY.among(group.stream().map(replica).toList(), null);
            group.stream()
                    .filter(it -> !isSelected.test(replica.apply(it)))
                    .forEach(it -> ids.add(it.container.id()));
        }
        return ids;
    }

    /// Traefik ignores all other actions, so any change but that of health is a `start`.
    List<Event> eventsSince(Listing before) {
        List<Event> events = new ArrayList<>();
        before.containers.keySet().stream()
                .filter(id -> !containers.containsKey(id))
                .forEach(id -> events.add(new Event("die", id)));
        for (ListedContainer now : containers.values()) {
            ListedContainer was = before.containers.get(now.id());
            if (!now.equals(was)) {
                boolean health = was != null && !was.health().equals(now.health());
                events.add(
                        new Event(health ? "health_status: " + now.health() : "start", now.id()));
            }
        }
        return events;
    }

    /// Finds containers as Docker does: by ID, then by name, then by the start of an ID. Names
    /// repeat between hosts, so `NAME@NODE` works too. The name of replicas finds the first
    /// replica, which is this node's if it has one.
    List<ListedContainer> find(String reference) {
        ListedContainer exact = containers.get(reference);
        if (exact != null) {
            return List.of(exact);
        }
        List<ListedContainer> named =
                containers.values().stream()
                        .filter(
                                it ->
                                        it.description().decode().name().equals(reference)
                                                || it.qualifiedName().equals(reference))
                        .toList();
        if (named.stream().map(it -> it.description().configurationHash()).distinct().count()
                == 1) {
            return List.of(named.getFirst());
        }
        return named.isEmpty()
                ? containers.values().stream().filter(it -> it.id().startsWith(reference)).toList()
                : named;
    }
}
