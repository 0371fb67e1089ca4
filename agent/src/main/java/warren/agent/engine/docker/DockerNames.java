// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.engine.docker.DockerContainer.Endpoint;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.ContainerNames;

/// Derives the DNS names of Warren endpoints from a snapshot of this host's containers.
final class DockerNames {
    private record Member(DockerContainer container, Endpoint endpoint) {}

    private record Derived(DockerContainer container, Map<String, ContainerNames> names) {}

    private final Set<String> warrenKeys;

    /// By ID, the containers that are only on Warren networks, and whose names therefore depend on
    /// no other container: of the previous snapshot, and of this one.
    private final Map<String, Derived> previous;

    private final Map<String, Derived> derived = new HashMap<>();

    /// The members of each non-Warren network, by network name.
    private final Map<String, List<Member>> members = new HashMap<>();

    /// @param warrenKeys the keys of the endpoints that are on Warren networks
    /// @param last the previous snapshot, whose names are reused for unchanged containers
    DockerNames(
            Collection<DockerContainer> containers,
            Set<String> warrenKeys,
            @Nullable DockerNames last) {
        this.previous = last == null ? Map.of() : last.derived;
        this.warrenKeys = warrenKeys;
        for (DockerContainer container : containers) {
            for (Endpoint endpoint : container.endpoints()) {
                if (!isWarren(endpoint)) {
                    members.computeIfAbsent(endpoint.network(), _ -> new ArrayList<>())
                            .add(new Member(container, endpoint));
                }
            }
        }
    }

    /// The names of a container's Warren endpoints, by key.
    Map<String, ContainerNames> of(
            String id,
            DockerContainer container,
            Function<String, Availability> availabilityByKey) {
        Map<String, ContainerNames> names =
                Optional.ofNullable(previous.get(id))
                        .filter(
                                it ->
                                        it.container.equals(container)
                                                && isCurrent(it, availabilityByKey))
                        .map(Derived::names)
                        .orElseGet(() -> derive(id, container, availabilityByKey));
        if (names.size() == container.endpoints().size()) {
            derived.put(id, new Derived(container, names));
        }
        return names;
    }

    private boolean isCurrent(Derived known, Function<String, Availability> availabilityByKey) {
        for (Map.Entry<String, ContainerNames> each : known.names.entrySet()) {
            if (!warrenKeys.contains(each.getKey())
                    || !each.getValue()
                            .availability()
                            .equals(availabilityByKey.apply(each.getKey()))) {
                return false;
            }
        }
        return true;
    }

    private Map<String, ContainerNames> derive(
            String id,
            DockerContainer container,
            Function<String, Availability> availabilityByKey) {
        Map<String, ContainerNames> names = new HashMap<>();
        ComposeProject project = container.labels().compose().toProject();
        for (Endpoint endpoint : container.endpoints()) {
            if (isWarren(endpoint)) {
                names.put(
                        endpoint.key(),
                        new ContainerNames(
                                container.name(),
                                endpoint.names().subList(1, endpoint.names().size()),
                                endpoint.network(),
                                availabilityByKey.apply(endpoint.key()),
                                endpoint.links(),
                                engineNames(container),
                                project,
                                DockerData.of(id, container, endpoint),
                                id));
            }
        }
        return names;
    }

    /// The names that a client must look up in Docker's resolver. Omits names of the form
    /// `NAME.NETWORK`: Docker too prefers a container with exactly that name, and Warren's resolver
    /// forwards the query if no such container exists.
    private Set<String> engineNames(DockerContainer client) {
        Set<String> networks = new HashSet<>();
        Set<String> warrenLinks = new HashSet<>();
        for (Endpoint endpoint : client.endpoints()) {
            if (isWarren(endpoint)) {
                networks.add(endpoint.network());
                warrenLinks.addAll(endpoint.links().keySet());
            }
        }
        Set<String> names = new HashSet<>();
        for (Endpoint endpoint : client.endpoints()) {
            endpoint.links().keySet().stream()
                    .filter(alias -> !warrenLinks.contains(alias))
                    .forEach(names::add);
            for (Member member : members.getOrDefault(endpoint.network(), List.of())) {
                Set<String> shared =
                        member.container().endpoints().stream()
                                .filter(it -> networks.contains(it.network()))
                                .flatMap(DockerNames::lowerCase)
                                .collect(Collectors.toSet());
                lowerCase(member.endpoint())
                        .filter(name -> !shared.contains(name))
                        .forEach(names::add);
            }
        }
        return names;
    }

    private static Stream<String> lowerCase(Endpoint endpoint) {
        return endpoint.names().stream().map(name -> name.toLowerCase(Locale.ROOT));
    }

    private boolean isWarren(Endpoint endpoint) {
        return warrenKeys.contains(endpoint.key());
    }
}
