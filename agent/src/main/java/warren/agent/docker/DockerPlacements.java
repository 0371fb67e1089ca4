// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import warren.control.api.Placement;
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

    /// See [DockerEngine#placement].
    Placement find(String name) {
        Predicate<String> isWanted =
                it -> NameText.spellings(name).stream().anyMatch(it::equalsIgnoreCase);
        Set<String> keys = warrenKeys.get();
        List<RunningContainer> named =
                running.get().stream()
                        .filter(it -> allNames(it.container()).anyMatch(isWanted))
                        .sorted(Comparator.comparing(it -> !it.container().name().equals(name)))
                        .toList();
        for (RunningContainer each : named) {
            List<DockerContainer.Endpoint> attached =
                    each.container().endpoints().stream()
                            .filter(it -> keys.contains(it.key()))
                            .toList();
            if (attached.isEmpty()) {
                return each.placement();
            }
            if (isWanted.test(each.container().labels().service())
                    && attached.stream().flatMap(it -> it.names().stream()).noneMatch(isWanted)) {
                return new Placement(
                        Placement.Kind.UNKNOWN,
                        null,
                        Placement.State.ALIAS_MISSING,
                        each.container().name());
            }
        }
        try {
            return isConnected.getAsBoolean() ? findExited(isWanted) : Placement.NONE;
        } catch (IOException _) {
            return Placement.NONE; // it is still true that no such container runs
        }
    }

    private static Stream<String> allNames(DockerContainer container) {
        return Stream.concat(
                Stream.of(container.name(), container.labels().service()),
                container.endpoints().stream().flatMap(it -> it.names().stream()));
    }

    /// Asks Docker, because no event tells whether it will restart a container.
    private Placement findExited(Predicate<String> isWanted) throws IOException {
        List<JsonNode> exited =
                docker.containers()
                        .valueStream()
                        .filter(
                                it ->
                                        it.path("State")
                                                .stringValue("")
                                                .matches("created|exited|restarting"))
                        .sorted(Comparator.comparing(it -> !isRestarting(it)))
                        .toList();
        for (JsonNode each : exited) {
            if (isWanted.test(DockerContainer.listedName(each))
                    || isWanted.test(DockerLabels.parse(each.path("Labels")).service())) {
                return placement(each);
            }
        }
        return findByAlias(exited, isWanted);
    }

    /// Docker's list omits aliases, but an inspection shows them even for a stopped container.
    /// Docker delays the inspection while it starts that container, so this is the last resort.
    private Placement findByAlias(List<JsonNode> exited, Predicate<String> isWanted)
            throws IOException {
        List<String> networks =
                docker.networks(DockerEngine.NAME).stream()
                        .map(it -> it.path("Name").stringValue(""))
                        .toList();
        List<JsonNode> candidates =
                exited.stream()
                        .filter(it -> endpoints(it, networks).findAny().isPresent())
                        .limit(MAX_INSPECTED)
                        .toList();
        for (JsonNode each : candidates) {
            String id = each.path("Id").stringValue("");
            String name = DockerContainer.listedName(each);
            if (endpoints(docker.get("/containers/" + id + "/json").body(), networks)
                    .flatMap(it -> DockerContainer.names(name, it).stream())
                    .anyMatch(isWanted)) {
                return placement(each);
            }
        }
        return Placement.NONE;
    }

    private static Stream<JsonNode> endpoints(JsonNode container, List<String> networks) {
        JsonNode all = container.at("/NetworkSettings/Networks");
        return networks.stream().filter(all::has).map(all::path);
    }

    private static boolean isRestarting(JsonNode listed) {
        return listed.path("State").stringValue("").equals("restarting");
    }

    private static Placement placement(JsonNode listed) {
        String name = DockerContainer.listedName(listed);
        return isRestarting(listed)
                ? new Placement(Placement.Kind.OTHER, null, Placement.State.RESTARTING, name)
                : new Placement(Placement.Kind.UNKNOWN, null, Placement.State.STOPPED, name);
    }
}
