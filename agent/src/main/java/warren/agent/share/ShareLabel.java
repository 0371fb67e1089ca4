// SPDX-License-Identifier: Apache-2.0
package warren.agent.share;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import warren.control.text.UserText;

/// The value of the container label `warren.share`: the case-sensitive prefixes of the labels and
/// environment variables that may leave the node.
public record ShareLabel(String text) {
    public static final String NAME = "warren.share";

    public static final String COMPOSE_SERVICE = "com.docker.compose.service";

    /// Traefik derives the name of a service from these labels, so they are always shared.
    public static final Set<String> COMPOSE = Set.of("com.docker.compose.project", COMPOSE_SERVICE);

    /// Empty if the container is not shared. `off` overrides a label that the image sets.
    public List<String> prefixes() {
        return UserText.keyword(text).equals("off")
                ? List.of()
                : UserText.list(text).stream().filter(it -> !it.isEmpty()).toList();
    }

    /// Tests the name of a label, or a variable as `NAME=VALUE`.
    public Predicate<String> matcher() {
        List<String> prefixes = prefixes();
        return name -> prefixes.stream().anyMatch(name::startsWith);
    }
}
