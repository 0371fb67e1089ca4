// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import tools.jackson.databind.JsonNode;

import warren.agent.machine.container.ComposeProject;
import warren.agent.naming.discovery.ShareLabel;

import java.util.Collection;
import java.util.Locale;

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

    /// @param aliases the container's aliases on all networks
    static ComposeLabels parse(JsonNode labels, Collection<String> aliases) {
        String project = labels.path(ShareLabel.COMPOSE_PROJECT).stringValue("");
        String service = labels.path(ShareLabel.COMPOSE_SERVICE).stringValue("");
        // Only this alias reveals a hook of Compose 5.3.0 to 5.5.0.
        Role unlabelled = aliases.contains(project + "-" + service + "-0") ? Role.HOOK : Role.NONE;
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
