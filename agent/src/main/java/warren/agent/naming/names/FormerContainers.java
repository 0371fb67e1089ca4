// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.host.Host;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;

/// Remembers the names of the containers and devices that have just gone, because the servers'
/// conntrack tables still list their connections. Thread-safe.
public final class FormerContainers {
    private static final int CAPACITY = 1024;

    /// Longer than conntrack keeps a closed connection.
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(5);

    /// Just longer than conntrack keeps a closed connection.
    private static final long OVERLAP_NANOS = TimeUnit.SECONDS.toNanos(130);

    /// On a node with few free addresses, every short job gets the same address.
    private static final int PER_ADDRESS = 32;

    /// @param node as it was when it published the names, because it may have been evicted since
    /// @param names all that the node published for the address, including what a worker may not
    ///     publish
    record Former(NodeRecord node, PublishedContainer names, boolean isDevice, long goneNanos) {
        /// Whether a rule has one name for both.
        boolean isLike(Former other) {
            ServiceId service = names.service();
            return Objects.equals(names.title(), other.names.title())
                    || (!service.equals(ServiceId.NONE) && service.equals(other.names.service()));
        }
    }

    private final Host host;

    /// The latest container comes first.
    private final Map<IpAddress, List<Former>> byAddress = BoundedMap.byAge(CAPACITY);

    FormerContainers(Host host) {
        this.host = host;
    }

    public void add(NameChange change, NetworkMap map) {
        Member member = map.member(change.node());
        if (change.before() != null && (member != null || change.node().equals(map.own().id()))) {
            add(
                    member == null ? map.own() : member.record(),
                    change.before(),
                    Objects.requireNonNullElse(change.after(), List.of()),
                    map);
        }
    }

    /// Adds the containers of the nodes that have left, or were evicted or forgotten.
    public void addDeparted(
            NetworkMap before, NetworkMap after, Map<NodeId, List<NamedAddress>> names) {
        for (Member each : before.peers()) {
            Member next = after.member(each.id());
            if (next == null || !next.state().isListed()) {
                add(each.record(), names.getOrDefault(each.id(), List.of()), List.of(), before);
            }
        }
    }

    private synchronized void add(
            NodeRecord node, List<NamedAddress> before, List<NamedAddress> after, NetworkMap map) {
        Set<NamedAddress> kept = new HashSet<>(after);
        Set<IpAddress> changed =
                before.stream()
                        .filter(it -> !kept.contains(it))
                        .map(NamedAddress::address)
                        .collect(Collectors.toSet());
        Map<IpAddress, PublishedContainer> next = decode(after, changed);
        Set<IpAddress> devices = changed.isEmpty() ? Set.of() : DeviceMarker.decode(before);
        decode(before, changed)
                .forEach(
                        (address, names) -> {
                            NodeId owner = map.owner(address);
                            String title = names.title();
                            PublishedContainer successor = next.get(address);
                            boolean isGone =
                                    title != null && (successor == null || !successor.has(title));
                            // A single address is released with its container.
                            if (isGone && (owner == null || owner.equals(node.id()))) {
                                remember(
                                        new Former(
                                                node,
                                                names,
                                                devices.contains(address),
                                                host.nanoTime()));
                            }
                        });
    }

    private void remember(Former gone) {
        IpAddress address = gone.names.address();
        List<Former> earlier = Objects.requireNonNullElse(byAddress.remove(address), List.of());
        byAddress.put(
                address,
                Stream.concat(Stream.of(gone), earlier.stream().filter(it -> !it.isLike(gone)))
                        .limit(PER_ADDRESS)
                        .toList());
    }

    private static Map<IpAddress, PublishedContainer> decode(
            List<NamedAddress> names, Set<IpAddress> addresses) {
        return PublishedContainer.decode(
                names.stream().filter(it -> addresses.contains(it.address())).toList());
    }

    /// For each address, its latest container, and the earlier ones whose traffic may still be
    /// listed.
    synchronized Map<IpAddress, List<Former>> all() {
        long now = host.nanoTime();
        byAddress.values().removeIf(it -> now - it.getFirst().goneNanos > KEEP_NANOS);
        byAddress.replaceAll(
                (_, all) ->
                        Stream.concat(
                                        Stream.of(all.getFirst()),
                                        all.stream()
                                                .skip(1)
                                                .filter(it -> now - it.goneNanos <= OVERLAP_NANOS))
                                .toList());
        return Map.copyOf(byAddress);
    }
}
