// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import warren.agent.container.AccessRule;
import warren.agent.problem.NameList;
import warren.agent.problem.ProblemCode;
import warren.agent.share.Description;
import warren.agent.share.EncodedDescription;
import warren.agent.share.ShareLabel;
import warren.control.Finding;
import warren.control.text.UserText;

/// The labels of a container that are meant for Warren. Immutable.
///
/// @param unknown the names of the labels that Warren does not know
/// @param description null unless the container is shared and its description is small enough
record DockerLabels(
        ShareLabel share, List<String> unknown, @Nullable EncodedDescription description) {
    private static final Set<String> KNOWN = Set.of(ShareLabel.NAME, AccessRule.OPTION);
    private static final int NAMES_SHOWN = 3;

    static DockerLabels parse(JsonNode labels) {
        return new DockerLabels(
                new ShareLabel(labels.path(ShareLabel.NAME).stringValue("")),
                labels.propertyNames().stream().filter(it -> !KNOWN.contains(it)).toList(),
                null);
    }

    boolean isShared() {
        return !share.text().isEmpty() && !share.prefixes().isEmpty();
    }

    /// @param attached whether the container has an address on a Warren network
    List<Finding> problems(String container, boolean attached) {
        List<Finding> found = new ArrayList<>();
        if (!unknown.isEmpty()) {
            found.add(
                    ProblemCode.UNKNOWN_LABEL.of(
                            "container "
                                    + container
                                    + " has the label "
                                    + brief(unknown)
                                    + ", which Warren ignores",
                            "correct or remove it; Warren's only container label is "
                                    + ShareLabel.NAME));
        }
        if (isShared()) {
            Stream.ofNullable(sharingProblem("container " + container, attached))
                    .forEach(found::add);
        }
        return found;
    }

    private @Nullable Finding sharingProblem(String container, boolean attached) {
        if (!attached) {
            return ProblemCode.SHARE_IGNORED.of(
                    container + " is not shared, because it is on no Warren network",
                    "connect it to a network of the proxy; restart a sidecar whose main container has restarted");
        }
        if (description == null) {
            return ProblemCode.SHARE_TOO_LARGE.of(
                    "%s is not shared, because its shared labels, variables and ports exceed %d KiB"
                            .formatted(container, Description.MAX_BYTES >> 10),
                    "shorten them, or move settings into the proxy's own configuration");
        }
        Description shared = description.decode();
        if (shared.variables().isEmpty()
                && shared.labels().keySet().stream().noneMatch(share.matcher())) {
            return ProblemCode.SHARE_EMPTY.of(
                    container
                            + " shares no label or variable, because none starts with "
                            + brief(share.prefixes()),
                    "list case-sensitive prefixes, as in warren.share=traefik; if the container needs no labels, use warren.share=warren");
        }
        return null;
    }

    private static String brief(List<String> names) {
        return UserText.shorten(NameList.of(names, NAMES_SHOWN));
    }
}
