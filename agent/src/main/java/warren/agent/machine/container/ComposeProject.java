// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.Set;

/// A container's place in its Compose project, with all names in lower case.
///
/// @param name empty if the container belongs to no project
/// @param service empty if the container is no replica of a service, as after `docker compose run`
/// @param neighbours the project's services on this host that share an ordinary Docker network with
///     the container
/// @param distant the project's other services on this host; empty unless `isOnBridge`
/// @param isOnBridge whether the container is on an ordinary Docker network
public record ComposeProject(
        String name,
        String service,
        Set<String> neighbours,
        Set<String> distant,
        boolean isOnBridge) {
    public static final ComposeProject NONE = new ComposeProject("", "", Set.of(), Set.of(), false);

    public ComposeProject {
        neighbours = Set.copyOf(neighbours);
        distant = isOnBridge ? Set.copyOf(distant) : Set.of();
    }

    /// Whether the name never leads to another project's service, for this container.
    public boolean reserves(String wanted) {
        return neighbours.contains(wanted);
    }

    /// Whether the project's own replicas, if there are any, hide another project's service. A
    /// service that runs only on other hosts is presumed to be on the project's ordinary network
    /// there.
    public boolean prefersOwn(String wanted) {
        return isOnBridge && !distant.contains(wanted);
    }
}
