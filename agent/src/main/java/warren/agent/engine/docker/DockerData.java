// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import warren.agent.machine.container.DataSet;
import warren.agent.naming.discovery.EncodedDescription;

/// Decides whether a Docker container keeps data of its own, and which containers form one set with
/// it. Pure.
final class DockerData {
    private DockerData() {}

    /// @param endpoint one of the container's endpoints
    static DataSet of(String id, DockerContainer container, DockerContainer.Endpoint endpoint) {
        return keepsData(container, endpoint.network())
                ? DataSet.ofDocker(identity(container), id, hasRoutes(container))
                : DataSet.NONE;
    }

    /// See [EngineContents#dataSets]. A stopped container counts if it may keep data.
    static Map<String, Set<String>> sets(Collection<DockerContainer> containers) {
        Map<String, Set<String>> all = new HashMap<>();
        for (DockerContainer container : containers) {
            if (container.networks().stream().anyMatch(it -> keepsData(container, it))) {
                Set<String> names =
                        all.computeIfAbsent(
                                DataSet.dockerId(identity(container)), _ -> new HashSet<>());
                if (!container.labels().compose().isReplica()) {
                    names.add(container.name());
                }
            }
        }
        return all;
    }

    private static boolean keepsData(DockerContainer container, String network) {
        ComposeLabels.Role role = container.labels().compose().role();
        if (role == ComposeLabels.Role.ONE_OFF || role == ComposeLabels.Role.HOOK) {
            return false;
        }
        return switch (container.replicaSetting(network)) {
            case REPLICA -> false;
            case NO_REPLICA, INVALID -> true;
            case UNSET -> container.storage().keepsData() && !hasRoutes(container);
        };
    }

    private static boolean hasRoutes(DockerContainer container) {
        EncodedDescription description = container.description().encoded();
        return description != null && description.hasRoutes();
    }

    /// Containers outside Compose are one set if they have mounted the same data.
    private static String identity(DockerContainer container) {
        ComposeLabels compose = container.labels().compose();
        if (compose.isReplica()) {
            return "service " + compose.project() + " " + compose.service();
        }
        return container.storage().mounts().isEmpty()
                ? "container " + container.name()
                : "mounts " + container.storage().identity();
    }
}
