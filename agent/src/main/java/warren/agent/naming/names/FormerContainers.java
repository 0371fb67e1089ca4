// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import warren.agent.machine.host.Host;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;

/// Remembers the names of the containers and devices that have just gone, because the servers'
/// conntrack tables still list their connections. Thread-safe.
public final class FormerContainers {
    private static final int CAPACITY = 1024;

    /// Longer than conntrack keeps a closed connection.
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(5);

    /// @param names all that the node published for the address, including what a worker may not
    ///     publish
    record Former(NodeId node, PublishedContainer names, boolean isDevice, long goneNanos) {}

    private final Host host;
    private final Map<IpAddress, Former> byAddress = BoundedMap.byAge(CAPACITY);

    FormerContainers(Host host) {
        this.host = host;
    }

    public synchronized void add(NameChange change, NetworkMap map) {
        List<NamedAddress> before = change.before();
        if (before == null) {
            return;
        }
        Set<IpAddress> stillNamed = new HashSet<>();
        for (NamedAddress each :
                Objects.requireNonNullElse(change.after(), List.<NamedAddress>of())) {
            if (!each.name().endsWith(NameEncoding.RESERVED)) {
                stillNamed.add(each.address());
            }
        }
        var gone =
                PublishedContainer.decode(
                        before.stream().filter(it -> !stillNamed.contains(it.address())).toList());
        gone.values().removeIf(it -> it.title() == null);
        Set<IpAddress> devices = gone.isEmpty() ? Set.of() : DeviceMarker.decode(before);
        gone.forEach(
                (address, names) -> {
                    NodeId owner = map.owner(address);
                    // A single address is released with its container.
                    if (owner == null || owner.equals(change.node())) {
                        byAddress.remove(address);
                        byAddress.put(
                                address,
                                new Former(
                                        change.node(),
                                        names,
                                        devices.contains(address),
                                        host.nanoTime()));
                    }
                });
    }

    synchronized Map<IpAddress, Former> all() {
        byAddress.values().removeIf(it -> host.nanoTime() - it.goneNanos > KEEP_NANOS);
        return Map.copyOf(byAddress);
    }
}
