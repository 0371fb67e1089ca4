// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ServiceId;
import warren.agent.naming.holder.NameClaim;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.control.ClusterContainer;
import warren.net.IpAddress;

/// The names that one node publishes, decoded by the first query that needs them. A new object
/// replaces it when they change. Not thread-safe.
final class NodeNames {
    /// One address that has a name.
    record Entry(NodeNames node, IpAddress address) {
        ServiceId service() {
            return node.serviceOf(address);
        }
    }

    final NodeId id;
    final List<NamedAddress> published;

    private @Nullable Map<IpAddress, PublishedContainer> containers;
    private @Nullable Set<IpAddress> devices;
    private final Map<IpAddress, ServiceId> services = new HashMap<>();
    private final Map<IpAddress, Map<String, ServiceId>> adoptions = new HashMap<>();

    NodeNames(NodeId id, List<NamedAddress> published) {
        this.id = id;
        this.published = published;
    }

    ServiceId serviceOf(IpAddress address) {
        return services.computeIfAbsent(address, it -> at(it).service());
    }

    /// The service for which a container has a name.
    ServiceId serviceOf(IpAddress address, String name) {
        Map<String, ServiceId> adopted =
                adoptions.computeIfAbsent(address, it -> at(it).adoptedServices());
        ServiceId found = adopted.isEmpty() ? null : adopted.get(NameClaim.key(name));
        return found == null ? serviceOf(address) : found;
    }

    ClusterContainer.Kind kindOf(IpAddress address) {
        if (devices == null) {
            devices = DeviceMarker.decode(published);
        }
        if (devices.contains(address)) {
            return ClusterContainer.Kind.DEVICE;
        }
        return at(address).isExposed()
                ? ClusterContainer.Kind.EXPOSED
                : ClusterContainer.Kind.CONTAINER;
    }

    Map<IpAddress, PublishedContainer> containers() {
        if (containers == null) {
            containers = PublishedContainer.decode(published);
        }
        return containers;
    }

    PublishedContainer at(IpAddress address) {
        return containers().getOrDefault(address, new PublishedContainer(address, List.of()));
    }
}
