// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.DataSet;
import warren.agent.naming.discovery.ShareLabel;

/// The labels of a container that Warren uses. Immutable.
///
/// @param unknown the names of the labels that Warren does not know, and that do not affect `rule`
record DockerLabels(
        ShareLabel share,
        ComposeLabels compose,
        List<String> unknown,
        RuleSetting rule,
        ReplicaSetting replica) {
    static final Set<String> KNOWN =
            Set.of(
                    ShareLabel.NAME,
                    AccessRule.OPTION,
                    DataSet.OPTION,
                    ShareLabel.COMPOSE_PROJECT,
                    ShareLabel.COMPOSE_SERVICE,
                    ShareLabel.COMPOSE_ONE_OFF,
                    ComposeLabels.HOOK);

    static DockerLabels parse(JsonNode inspect) {
        JsonNode labels = inspect.at("/Config/Labels");
        return new DockerLabels(
                new ShareLabel(labels.path(ShareLabel.NAME).stringValue("")),
                ComposeLabels.parse(labels, inspect),
                labels.propertyNames().stream()
                        .filter(it -> !KNOWN.contains(it) && !RuleSetting.isMisspeltLabel(it))
                        .toList(),
                RuleSetting.ofLabels(labels),
                ReplicaSetting.of(labels));
    }

    /// A rule in an annotation is a mistake, and closes the container as a misspelt label does.
    DockerLabels withAnnotations(JsonNode annotations) {
        return RuleSetting.ofLabels(annotations) instanceof RuleSetting.Absent
                ? this
                : new DockerLabels(
                        share,
                        compose,
                        unknown,
                        new RuleSetting.Invalid(
                                AccessRule.OPTION + " must be a label, not an annotation"),
                        replica);
    }

    boolean isShared() {
        return !share.text().isEmpty() && !share.prefixes().isEmpty();
    }
}
