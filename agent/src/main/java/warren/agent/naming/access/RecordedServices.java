// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ServiceId;
import warren.agent.naming.names.ServiceDirectory;
import warren.cluster.node.NamedAddress;

/// Remembers the answers of a directory, to tell later whether a result that depends on them is
/// still valid. Not thread-safe.
final class RecordedServices implements ServiceDirectory {
    private record Service(String project, String name) {}

    private final ServiceDirectory directory;
    private final Map<Service, Boolean> services = new HashMap<>();
    private final Map<NamedAddress, Optional<ServiceId>> clients = new HashMap<>();

    RecordedServices(ServiceDirectory directory) {
        this.directory = directory;
    }

    @Override
    public boolean hasService(String project, String service) {
        return services.computeIfAbsent(
                new Service(project, service), _ -> directory.hasService(project, service));
    }

    @Override
    public @Nullable ServiceId serviceOf(NamedAddress client) {
        return clients.computeIfAbsent(
                        client, _ -> Optional.ofNullable(directory.serviceOf(client)))
                .orElse(null);
    }

    /// Not recorded, because an address loses its grant when it changes its node.
    @Override
    public boolean isOnWorker(NamedAddress client) {
        return directory.isOnWorker(client);
    }

    /// Whether a directory gives the recorded answers.
    boolean agreesWith(ServiceDirectory other) {
        var asked = new RecordedServices(other);
        services.keySet().forEach(it -> asked.hasService(it.project, it.name));
        clients.keySet().forEach(asked::serviceOf);
        return asked.services.equals(services) && asked.clients.equals(clients);
    }
}
