// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.control.Diagnosis;
import warren.control.text.NameList;
import warren.control.text.UserText;

/// Connects the containers again whose Warren networks were taken away from them, by `warren leave`
/// or by `docker network prune`.
///
/// The file `docker-stranded` outlasts the membership. It lets `status` name the containers before
/// Docker is enabled, and keeps their settings while they are disconnected. Called under
/// [DockerEngine]'s lock, except for [#names] and [#problem].
final class StrandedContainers {
    private static final int NAMES_SHOWN = 5;

    private final DockerApi docker;
    private final StateFile<List<Reconnection>> file;
    private volatile List<Reconnection> pending;

    /// Why the last attempt has failed; null if it has not.
    private volatile @Nullable String failure;

    StrandedContainers(DockerApi docker, StateDirectory directory) {
        this.docker = docker;
        this.file =
                new StateFile<>(
                        directory,
                        NodeFiles.DOCKER_STRANDED,
                        List.of(),
                        StrandedContainers::parse,
                        StrandedContainers::encode);
        this.pending = file.loadOrEmpty(); // the next search finds most of them again
    }

    static List<Reconnection> parse(byte[] file) {
        return StateFile.parseJson(
                file,
                all ->
                        all.valueStream()
                                .map(
                                        it ->
                                                new Reconnection(
                                                        it.required("id").stringValue(),
                                                        it.required("name").stringValue(),
                                                        it.required("network").stringValue(),
                                                        it.required("settings").toString()))
                                .toList());
    }

    private static byte[] encode(List<Reconnection> connections) {
        ArrayNode all = JsonMapper.shared().createArrayNode();
        connections.forEach(
                it ->
                        all.addObject()
                                .put("id", it.id())
                                .put("name", it.name())
                                .put("network", it.network())
                                .set("settings", JsonMapper.shared().readTree(it.settings())));
        return JsonMapper.shared().writeValueAsBytes(all);
    }

    /// Remembers all connections to Warren's networks, which are about to go.
    void rememberAll() throws IOException {
        remember(docker.warrenNetworks(), (_, _) -> true);
    }

    /// Disconnects the running containers whose address the agent no longer knows, so that Docker
    /// can replace their networks.
    ///
    /// @param held the keys of the endpoints that have an address
    void disconnectRunning(Supplier<Set<String>> held) throws IOException {
        for (Reconnection each :
                remember(
                        docker.warrenNetworks(),
                        (endpoint, _) ->
                                isRunning(endpoint) && !held.get().contains(key(endpoint)))) {
            each.disconnect(docker);
        }
    }

    /// Connects all stranded containers whose network exists. Returns whether any was connected.
    boolean reconnect(Supplier<Set<String>> held) throws IOException {
        Map<String, String> networks = docker.warrenNetworks();
        remember(
                networks,
                (endpoint, networkId) ->
                        !isRunning(endpoint)
                                && !List.of("", networkId)
                                        .contains(endpoint.path("NetworkID").stringValue("")));

        List<Reconnection> before = pending;
        failure = null;
        for (Reconnection each : before) {
            String reason = reconnect(each, networks.get(each.network()), held.get());
            if (reason == null) {
                save(pending.stream().filter(it -> !it.isOf(each)).toList());
            } else {
                failure = each.name() + ": " + UserText.shorten(reason);
            }
        }
        return !pending.equals(before);
    }

    /// Returns why the container is still stranded; null if it is not.
    private @Nullable String reconnect(
            Reconnection connection, @Nullable String networkId, Set<String> held)
            throws IOException {
        DockerApi.Response inspected = docker.get("/containers/" + connection.id() + "/json");
        JsonNode endpoint =
                inspected.body().at("/NetworkSettings/Networks").path(connection.network());
        boolean works =
                isRunning(endpoint)
                        ? held.contains(key(endpoint))
                        : endpoint.path("NetworkID").stringValue("").equals(networkId);
        if (inspected.status() == 404 || works) {
            return null;
        }
        if (networkId == null) {
            return "this cluster has no network " + connection.network();
        }
        if (namesRemovedNetwork(inspected.body())) {
            return "it names its first network by an old ID, so it needs `docker compose up --force-recreate` or a new `docker run`";
        }
        connection.disconnect(docker);
        DockerApi.Response connected = connection.connect(docker);
        return connected.isSuccess() ? null : connected.message();
    }

    /// Compose 2.19 to 2.29 stores a network's ID where others store its name, and Docker cannot
    /// change that setting.
    private boolean namesRemovedNetwork(JsonNode inspect) throws IOException {
        String mode = inspect.at("/HostConfig/NetworkMode").stringValue("");
        return mode.matches("[0-9a-f]{12,64}") && docker.get("/networks/" + mode).status() == 404;
    }

    private static boolean isRunning(JsonNode endpoint) {
        return !endpoint.path("EndpointID").stringValue("").isEmpty();
    }

    private static String key(JsonNode endpoint) {
        return DockerPlugin.key(endpoint.path("EndpointID").stringValue(""));
    }

    /// Saves and returns the connections that a test selects by their endpoint and the current ID
    /// of their network.
    ///
    /// @param networks see [DockerApi#warrenNetworks]
    @CanIgnoreReturnValue
    private List<Reconnection> remember(
            Map<String, String> networks, BiPredicate<JsonNode, String> isStranded)
            throws IOException {

        List<Reconnection> found = new ArrayList<>();
        for (JsonNode listed : docker.containers()) {
            for (Map.Entry<String, JsonNode> endpoint :
                    listed.at("/NetworkSettings/Networks").properties()) {
                String networkId = networks.get(endpoint.getKey());
                if (networkId != null && isStranded.test(endpoint.getValue(), networkId)) {
                    // The list lacks the aliases and options.
                    DockerApi.Response inspected =
                            docker.get(
                                    "/containers/" + listed.path("Id").stringValue("") + "/json");
                    if (inspected.isSuccess()) {
                        found.add(Reconnection.of(inspected.body(), endpoint.getKey()));
                    }
                }
            }
        }
        save(
                Stream.concat(
                                pending.stream().filter(it -> found.stream().noneMatch(it::isOf)),
                                found.stream())
                        .toList());
        return found;
    }

    private void save(List<Reconnection> next) throws IOException {
        file.save(next);
        pending = next;
    }

    List<String> names() {
        return pending.stream().map(Reconnection::name).distinct().sorted().toList();
    }

    @Nullable Diagnosis problem(boolean isWorker) {
        return pending.isEmpty()
                ? null
                : DockerProblems.stranded(NameList.of(names(), NAMES_SHOWN), failure, isWorker);
    }
}
