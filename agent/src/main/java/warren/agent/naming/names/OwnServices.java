// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.ContainerNames;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// Decides whether a name is limited to the client's own Compose project. Once a name has led a
/// client to a service of its own project, it stays limited, so that the client does not switch to
/// another project's database while its own is recreated. Not thread-safe.
final class OwnServices {
    /// @param aliases include the container's short ID, which tells it from a later container
    private record Use(IpAddress client, List<String> aliases, String project, String name) {}

    private final Map<Use, ServiceId> uses = new HashMap<>();

    /// The client's own service, if the name is limited to it; otherwise null.
    ///
    /// @param client null unless the client is a container
    /// @param isRunning whether the client can see a replica of a service
    @Nullable ServiceId limitedTo(
            String name,
            ContainerNames names,
            @Nullable IpAddress client,
            Predicate<ServiceId> isRunning) {
        ComposeProject project = names.project();
        if (project.reserves(name)) {
            return ServiceMarker.hashed(project.name(), name);
        }
        if (client == null || !project.prefersOwn(name)) {
            return null;
        }
        return uses.computeIfAbsent(
                new Use(client, names.aliases(), project.name(), name),
                _ -> {
                    ServiceId own = ServiceMarker.hashed(project.name(), name);
                    return isRunning.test(own) ? own : null;
                });
    }

    /// Forgets the clients whose address this node no longer publishes.
    void retain(List<NamedAddress> published) {
        if (!uses.isEmpty()) {
            Set<IpAddress> present =
                    published.stream().map(NamedAddress::address).collect(Collectors.toSet());
            uses.keySet().removeIf(it -> !present.contains(it.client));
        }
    }
}
