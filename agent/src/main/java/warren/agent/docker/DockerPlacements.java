// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import warren.control.api.Placement;
import warren.control.text.NameText;

/// Describes the containers that have no Warren attachment of their own. Thread-safe.
///
/// @param unattached the running containers without such an attachment
/// @param isConnected whether Docker's event stream is open. At other times, a request could start
///     a stopped Docker
record DockerPlacements(
        DockerApi docker,
        Supplier<List<RunningContainer>> unattached,
        BooleanSupplier isConnected) {
    /// Limits the requests that a misspelt name causes. Docker lists the newest containers first.
    private static final int MAX_INSPECTED = 32;

    /// See [DockerEngine#placement].
    Placement find(String name) {
        for (RunningContainer each : unattached.get()) {
            if (each.container().name().equals(name)) {
                return each.placement();
            }
        }
        try {
            return isConnected.getAsBoolean() ? findExited(name) : Placement.NONE;
        } catch (IOException _) {
            return Placement.NONE; // it is still true that no such container runs
        }
    }

    /// Asks Docker, because no event tells whether it will restart a container.
    private Placement findExited(String name) throws IOException {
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
            if (DockerContainer.listedName(each).equals(name)) {
                return placement(each);
            }
        }
        return findByAlias(exited, NameText.spellings(name));
    }

    /// Docker's list omits aliases, but an inspection shows them even for a stopped container.
    /// Compose makes the name of a service an alias on each of its networks.
    private Placement findByAlias(List<JsonNode> exited, List<String> spellings)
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
                    .anyMatch(it -> spellings.stream().anyMatch(it::equalsIgnoreCase))) {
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
