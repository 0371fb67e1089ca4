// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import warren.agent.container.AccessRule;
import warren.agent.share.ShareLabel;

/// The labels of a container that Warren uses. Immutable.
///
/// @param service the container's Compose service; empty if it has none
/// @param unknown the names of the labels that Warren does not know
record DockerLabels(ShareLabel share, String service, List<String> unknown) {
    static final String SERVICE = "com.docker.compose.service";

    private static final Set<String> KNOWN = Set.of(ShareLabel.NAME, AccessRule.OPTION, SERVICE);

    static DockerLabels parse(JsonNode labels) {
        return new DockerLabels(
                new ShareLabel(labels.path(ShareLabel.NAME).stringValue("")),
                labels.path(SERVICE).stringValue(""),
                labels.propertyNames().stream().filter(it -> !KNOWN.contains(it)).toList());
    }

    boolean isShared() {
        return !share.text().isEmpty() && !share.prefixes().isEmpty();
    }
}
