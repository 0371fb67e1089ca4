// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import warren.agent.container.ContainerNames;

/// The running containers, kept current from events. Confined to the Docker loop.
///
/// An inspection blocks while the container is starting, so each inspection has its own thread.
final class DockerInventory {
    private static final Logger LOG = System.getLogger(DockerInventory.class.getName());

    private final DockerApi docker;
    private final Executor background;
    private final Executor loop;
    private final Map<String, DockerContainer> containers = new HashMap<>();
    private final Set<String> inspecting = new HashSet<>();

    /// Containers that changed during their inspection and must be inspected again.
    private final Set<String> stale = new HashSet<>();

    /// The containers that a resync has discovered. Cleared once all of them have been inspected.
    private final Set<String> loading = new HashSet<>();

    private boolean failed;

    DockerInventory(DockerApi docker, Executor background, Executor loop) {
        this.docker = docker;
        this.background = background;
        this.loop = loop;
    }

    /// Replaces the inventory with the containers that have these IDs.
    void resync(Set<String> ids) {
        failed = false;
        containers.keySet().retainAll(ids);
        for (String id : ids) {
            if (!containers.containsKey(id) && !inspecting.contains(id)) {
                loading.add(id);
            }
            inspect(id);
        }
    }

    /// Whether an inspection has failed since the last resync.
    boolean hasFailed() {
        return failed;
    }

    /// Events that also occur during Docker's shutdown are applied without a request to Docker,
    /// because under socket activation a request would start Docker again.
    void apply(DockerEvent event) {
        String id = event.container();
        loading.remove(id);
        if (inspecting.contains(id)) {
            stale.add(id);
        }
        switch (event.action()) {
            case "connect", "start", "rename" -> inspect(id);
            case "disconnect" ->
                    containers.computeIfPresent(id, (_, it) -> it.without(event.network()));
            case "health_status: healthy" ->
                    containers.computeIfPresent(id, (_, it) -> it.withHealth(true));
            case "health_status: unhealthy" ->
                    containers.computeIfPresent(id, (_, it) -> it.withHealth(false));
            case "destroy" -> containers.remove(id);
            default -> {}
        }
    }

    /// The names of the endpoints with these keys, where known.
    Map<String, ContainerNames> names(Set<String> keys) {
        if (loading.stream().noneMatch(inspecting::contains)) {
            loading.clear();
        }
        DockerNames snapshot = new DockerNames(containers.values(), keys);
        Map<String, ContainerNames> names = new HashMap<>();
        containers.forEach(
                (id, container) -> {
                    Map<String, ContainerNames> own = snapshot.of(container);
                    // A container that is also on a bridge keeps its stored names until the other
                    // containers on that bridge have been inspected.
                    if (!loading.contains(id) || own.size() == container.endpoints().size()) {
                        names.putAll(own);
                    }
                });
        return names;
    }

    /// Where each endpoint's access rule is written, by the endpoint's key.
    Map<String, DockerContainer.RuleSource> ruleSources() {
        Map<String, DockerContainer.RuleSource> sources = new HashMap<>();
        for (DockerContainer container : containers.values()) {
            container.endpoints().forEach(it -> sources.putIfAbsent(it.key(), it.ruleSource()));
        }
        return Map.copyOf(sources);
    }

    private void inspect(String id) {
        if (inspecting.add(id)) {
            background.execute(
                    () -> {
                        DockerApi.Response response = fetch(id);
                        loop.execute(() -> inspected(id, response));
                    });
        }
    }

    private DockerApi.@Nullable Response fetch(String id) {
        try {
            DockerApi.Response response = docker.get("/containers/" + id + "/json");
            if (!response.isSuccess() && response.status() != 404) {
                throw new IOException(response.message());
            }
            return response;
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot inspect container id={0} reason={1}",
                    id,
                    e.getMessage());
            return null;
        }
    }

    private void inspected(String id, DockerApi.@Nullable Response response) {
        inspecting.remove(id);
        if (response == null) {
            failed = true;
        } else if (response.isSuccess()) {
            containers.put(id, DockerContainer.parse(response.body()));
        } else {
            containers.remove(id);
        }
        if (stale.remove(id) && response != null) {
            inspect(id);
        }
    }
}
