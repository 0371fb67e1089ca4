// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.AccessRule;
import warren.agent.naming.discovery.ShareLabel;
import warren.agent.naming.names.ServiceId;

/// The labels of a container that Warren uses. Immutable.
///
/// @param project the container's Compose project; empty if it has none
/// @param service the container's Compose service; empty unless it is a replica of that service
/// @param unknown the names of the labels that Warren does not know, and that do not affect `rule`
record DockerLabels(
        ShareLabel share, String project, String service, List<String> unknown, RuleSetting rule) {
    static final Set<String> KNOWN =
            Set.of(
                    ShareLabel.NAME,
                    AccessRule.OPTION,
                    ShareLabel.COMPOSE_PROJECT,
                    ShareLabel.COMPOSE_SERVICE,
                    ShareLabel.COMPOSE_ONE_OFF);

    static DockerLabels parse(JsonNode labels) {
        String project = labels.path(ShareLabel.COMPOSE_PROJECT).stringValue("");
        ServiceId service =
                ServiceId.of(
                        project,
                        labels.path(ShareLabel.COMPOSE_SERVICE).stringValue(""),
                        labels.path(ShareLabel.COMPOSE_ONE_OFF).stringValue(""),
                        "");
        return new DockerLabels(
                new ShareLabel(labels.path(ShareLabel.NAME).stringValue("")),
                project,
                service.name(),
                labels.propertyNames().stream()
                        .filter(it -> !KNOWN.contains(it) && !RuleSetting.isMisspeltLabel(it))
                        .toList(),
                RuleSetting.ofLabels(labels));
    }

    /// A rule in an annotation is a mistake, and closes the container as a misspelt label does.
    DockerLabels withAnnotations(JsonNode annotations) {
        return RuleSetting.ofLabels(annotations) instanceof RuleSetting.Absent
                ? this
                : new DockerLabels(
                        share,
                        project,
                        service,
                        unknown,
                        new RuleSetting.Invalid(
                                AccessRule.OPTION + " must be a label, not an annotation"));
    }

    boolean isShared() {
        return !share.text().isEmpty() && !share.prefixes().isEmpty();
    }
}
