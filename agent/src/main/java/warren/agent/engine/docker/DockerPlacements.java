// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import warren.control.Placement;
import warren.control.text.NameText;

/// Describes the containers that Warren's DNS does not know by the name that a user has given: the
/// container's own name, an alias or its Compose service. Thread-safe.
///
/// @param warrenKeys the keys of the endpoints that are on Warren's networks
/// @param isConnected whether Docker's event stream is open. At other times, a request could start
///     a stopped Docker
record DockerPlacements(
        DockerApi docker,
        Supplier<List<RunningContainer>> running,
        Supplier<Set<String>> warrenKeys,
        BooleanSupplier isConnected) {
    /// Limits the requests that a misspelt name causes. Docker lists the newest containers first.
    private static final int MAX_INSPECTED = 32;

    /// See [DockerEngine#placement]. A running container that matches only by its service or by an
    /// alias on another network comes last, because it may belong to an unrelated project.
    Placement find(String name) {
        List<String> spellings = NameText.spellings(name);
        Predicate<String> isWanted = it -> spellings.stream().anyMatch(it::equalsIgnoreCase);
        List<Placement> found =
                running.get().stream()
                        .filter(it -> allNames(it.container()).anyMatch(isWanted))
                        .flatMap(it -> Stream.ofNullable(describe(it, isWanted)))
                        .toList();
        return found.stream()
                .filter(it -> !it.mayBeUnrelated(name))
                .min(Comparator.comparing(it -> !spellings.contains(it.name())))
                .or(() -> findExited(isWanted))
                .or(() -> found.stream().findFirst())
                .orElse(Placement.NONE);
    }

    /// Null if the container is attached, unless it has lost the name of its service.
    private @Nullable Placement describe(RunningContainer running, Predicate<String> isWanted) {
        DockerContainer container = running.container();
        List<String> keys = container.keysIn(warrenKeys.get());
        if (keys.isEmpty()) {
            return withExternalAccess(running.placement(), running.owner());
        }
        boolean hasAlias =
                container.endpoints().stream()
                        .filter(it -> keys.contains(it.key()))
                        .anyMatch(it -> it.names().stream().anyMatch(isWanted));
        return isWanted.test(container.labels().compose().replicaOf()) && !hasAlias
                ? new Placement(
                        Placement.Kind.UNKNOWN,
                        null,
                        Placement.State.ALIAS_MISSING,
                        container.name(),
                        null)
                : null;
    }

    /// `warren why` must not advise a network with external access for a container that has none.
    private Placement withExternalAccess(Placement placement, DockerContainer owner) {
        if (placement.state() != Placement.State.RUNNING
                || placement.kind() == Placement.Kind.HOST
                || !isConnected.getAsBoolean()) {
            return placement;
        }
        try {
            return placement.withExternal(
                    docker.networks()
                            .valueStream()
                            .filter(
                                    it ->
                                            owner.networks()
                                                    .contains(it.path("Name").stringValue("")))
                            .anyMatch(it -> !it.path("Internal").booleanValue(false)));
        } catch (IOException _) {
            return placement;
        }
    }

    private static Stream<String> allNames(DockerContainer container) {
        return Stream.concat(
                Stream.of(container.name(), container.labels().compose().replicaOf()),
                container.endpoints().stream().flatMap(it -> it.names().stream()));
    }

    /// Asks Docker, because no event tells whether it will restart a container.
    private Optional<Placement> findExited(Predicate<String> isWanted) {
        if (!isConnected.getAsBoolean()) {
            return Optional.empty();
        }
        try {
            List<JsonNode> exited =
                    docker.containers()
                            .valueStream()
                            .filter(it -> state(it).matches("created|exited|restarting"))
                            .sorted(Comparator.comparing(it -> !isRestarting(it)))
                            .toList();
            Optional<JsonNode> named =
                    exited.stream()
                            .filter(it -> isWanted.test(DockerContainer.listedName(it)))
                            .findFirst();
            return (named.isPresent() ? named : findByAlias(exited, isWanted))
                    .map(DockerPlacements::placement);
        } catch (IOException _) {
            return Optional.empty(); // it is still true that no such container runs
        }
    }

    /// Searches the containers on Warren's networks. Docker's list shows the Compose service, but
    /// other aliases need an inspection, which Docker delays while it starts that container.
    private Optional<JsonNode> findByAlias(List<JsonNode> exited, Predicate<String> isWanted)
            throws IOException {
        List<String> networks = List.copyOf(docker.warrenNetworks().keySet());
        List<JsonNode> candidates =
                exited.stream()
                        .filter(it -> endpoints(it, networks).findAny().isPresent())
                        .toList();
        for (JsonNode each : candidates) {
            if (isWanted.test(ComposeLabels.parse(each.path("Labels"), each).replicaOf())) {
                return Optional.of(each);
            }
        }
        for (JsonNode each : candidates.stream().limit(MAX_INSPECTED).toList()) {
            String id = each.path("Id").stringValue("");
            String name = DockerContainer.listedName(each);
            if (endpoints(docker.get("/containers/" + id + "/json").body(), networks)
                    .flatMap(it -> DockerContainer.names(name, it).stream())
                    .anyMatch(isWanted)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    private static Stream<JsonNode> endpoints(JsonNode container, List<String> networks) {
        JsonNode all = container.at("/NetworkSettings/Networks");
        return networks.stream().filter(all::has).map(all::path);
    }

    private static boolean isRestarting(JsonNode listed) {
        return state(listed).equals("restarting");
    }

    private static String state(JsonNode listed) {
        return listed.path("State").stringValue("");
    }

    private static Placement placement(JsonNode listed) {
        String name = DockerContainer.listedName(listed);
        return isRestarting(listed)
                ? new Placement(Placement.Kind.OTHER, null, Placement.State.RESTARTING, name, null)
                : new Placement(Placement.Kind.UNKNOWN, null, Placement.State.STOPPED, name, null);
    }
}
