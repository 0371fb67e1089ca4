// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.Locale;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.ComposeProject;
import warren.agent.naming.discovery.ShareLabel;

/// What Compose's labels say about a container. Immutable.
///
/// @param service empty unless Compose has created the container
record ComposeLabels(String project, String service, Role role) {
    /// Compose sets this label since version 5.5.1.
    static final String HOOK = "com.docker.compose.hook";

    enum Role {
        /// Also a container of `docker run`, which may have labels from an image that Compose has
        /// built.
        NONE,
        REPLICA,
        /// A container of `docker compose run`.
        ONE_OFF,
        /// A `pre_start` hook, which has the aliases of its service but serves no requests.
        HOOK
    }

    /// @param inspect the container's other settings; without them, some hooks count as [Role#NONE]
    static ComposeLabels parse(JsonNode labels, JsonNode inspect) {
        String project = labels.path(ShareLabel.COMPOSE_PROJECT).stringValue("");
        String service = labels.path(ShareLabel.COMPOSE_SERVICE).stringValue("");
        Role unlabelled =
                looksLikeHook(inspect, project + "-" + service + "-0") ? Role.HOOK : Role.NONE;
        Role role =
                switch (labels.path(ShareLabel.COMPOSE_ONE_OFF).stringValue("")) {
                    case "False" -> Role.REPLICA;
                    case "True" -> Role.ONE_OFF;
                    default -> unlabelled;
                };
        if (project.isEmpty() || service.isEmpty() || (role == Role.NONE && !labels.has(HOOK))) {
            return new ComposeLabels(project, "", Role.NONE);
        }
        return new ComposeLabels(project, service, labels.has(HOOK) ? Role.HOOK : role);
    }

    /// A hook of Compose 5.3.0 to 5.5.0 has only the labels of its project and service, like a
    /// container of `docker run` from an image that Compose has built. But it has the number 0 in
    /// its default alias, and it borrows the volumes of a replica and removes itself.
    private static boolean looksLikeHook(JsonNode inspect, String alias) {
        return (inspect.at("/HostConfig/AutoRemove").booleanValue(false)
                        && !inspect.at("/HostConfig/VolumesFrom").isEmpty())
                || inspect.at("/NetworkSettings/Networks")
                        .valueStream()
                        .anyMatch(it -> DockerContainer.names("", it).contains(alias));
    }

    boolean isReplica() {
        return role == Role.REPLICA;
    }

    /// The service; empty unless the container is one of its replicas.
    String replicaOf() {
        return isReplica() ? service : "";
    }

    ComposeProject toProject() {
        return new ComposeProject(
                project.toLowerCase(Locale.ROOT), service.toLowerCase(Locale.ROOT));
    }
}
