// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import warren.agent.container.AccessRule;
import warren.agent.share.ShareLabel;

/// The labels of a container that Warren uses. Immutable.
///
/// @param service the container's Compose service; empty if it has none, or if `compose run` has
///     started it, because such a container is no replica of the service
/// @param unknown the names of the labels that Warren does not know
record DockerLabels(ShareLabel share, String service, List<String> unknown) {
    private static final String ONE_OFF = "com.docker.compose.oneoff";

    static final Set<String> KNOWN =
            Set.of(ShareLabel.NAME, AccessRule.OPTION, ShareLabel.COMPOSE_SERVICE, ONE_OFF);

    static DockerLabels parse(JsonNode labels) {
        return new DockerLabels(
                new ShareLabel(labels.path(ShareLabel.NAME).stringValue("")),
                labels.path(ONE_OFF).stringValue("").equals("True")
                        ? ""
                        : labels.path(ShareLabel.COMPOSE_SERVICE).stringValue(""),
                labels.propertyNames().stream().filter(it -> !KNOWN.contains(it)).toList());
    }

    boolean isShared() {
        return !share.text().isEmpty() && !share.prefixes().isEmpty();
    }
}
