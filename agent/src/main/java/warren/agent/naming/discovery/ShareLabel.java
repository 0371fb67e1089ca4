// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import warren.control.text.UserText;

/// The value of the container label `warren.share`: the case-sensitive prefixes of the labels and
/// environment variables that may leave the node.
public record ShareLabel(String text) {
    public static final String NAME = "warren.share";

    public static final String COMPOSE_SERVICE = "com.docker.compose.service";

    public static final String COMPOSE_PROJECT = "com.docker.compose.project";

    /// `True` for a container of `docker compose run`, and `False` for a replica.
    public static final String COMPOSE_ONE_OFF = "com.docker.compose.oneoff";

    /// These labels are always shared. Traefik derives the name of a service from the first two,
    /// and users exclude jobs by the third.
    public static final Set<String> COMPOSE =
            Set.of(COMPOSE_PROJECT, COMPOSE_SERVICE, COMPOSE_ONE_OFF);

    /// Empty if the container is not shared. `off` overrides a label that the image sets.
    public List<String> prefixes() {
        return UserText.keyword(text).equals("off")
                ? List.of()
                : UserText.list(text).stream().filter(it -> !it.isEmpty()).toList();
    }

    /// A label with the same prefixes and one more, which selects nothing in practice. A user sets
    /// it to confirm an image's label. An image that contains the result needs a longer value
    /// again.
    public ShareLabel confirmed() {
        return new ShareLabel(String.join(",", prefixes()) + ",confirmed");
    }

    /// Tests the name of a label, or a variable as `NAME=VALUE`.
    public Predicate<String> matcher() {
        List<String> prefixes = prefixes();
        return name -> prefixes.stream().anyMatch(name::startsWith);
    }
}
