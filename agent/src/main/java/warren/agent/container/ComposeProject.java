// SPDX-License-Identifier: Apache-2.0
package warren.agent.container;

import java.util.Set;

/// A container's place in its Compose project, with all names in lower case.
///
/// @param name empty if the container belongs to no project
/// @param service empty if the container is no replica of a service, as after `docker compose run`
/// @param neighbours the project's services that share an ordinary Docker network with the
///     container. For this container, their names never lead to another project
public record ComposeProject(String name, String service, Set<String> neighbours) {
    public static final ComposeProject NONE = new ComposeProject("", "", Set.of());

    public ComposeProject {
        neighbours = Set.copyOf(neighbours);
    }
}
