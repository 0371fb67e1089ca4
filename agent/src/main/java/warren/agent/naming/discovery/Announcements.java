// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.Share;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.PublishedContainer;
import warren.agent.naming.names.Rank;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.policy.WorkerPolicy;
import warren.net.IpAddress;

/// Finds the shared containers among the names that the nodes publish. Only the names of a node
/// that has changed are parsed again. Confined to one thread.
final class Announcements {
    /// @param addresses as the node publishes them; see [#ownedAddresses]
    /// @param healthy false while the health check fails, even if the container is stopping
    record Announced(
            ContainerKey key,
            int hash,
            Readiness readiness,
            boolean healthy,
            List<IpAddress> addresses) {
        /// A node cannot offer a container at another node's address.
        List<IpAddress> ownedAddresses(NetworkMap map) {
            return addresses.stream().filter(it -> key.node().equals(map.owner(it))).toList();
        }

        /// A container has a marker for each network. They differ while a change spreads.
        private Announced merge(Announced other) {
            return new Announced(
                    key,
                    hash,
                    Collections.max(List.of(readiness, other.readiness)),
                    healthy && other.healthy,
                    Stream.concat(addresses.stream(), other.addresses.stream())
                            .distinct()
                            .sorted()
                            .toList());
        }
    }

    /// A node that has shared containers.
    ///
    /// @param rank that of the node's ready containers
    record Source(String name, Rank rank, List<Announced> containers) {}

    private record Parsed(List<NamedAddress> published, List<Announced> containers) {}

    private Map<NodeId, Parsed> parsed = Map.of();

    /// This node comes first, then the others by ID.
    List<Source> read(NetworkMap map, Map<NodeId, List<NamedAddress>> names) {
        List<Source> sources =
                new ArrayList<>(List.of(new Source(map.own().name(), Rank.READY, local(map))));
        Map<NodeId, Parsed> next = new HashMap<>();
        for (Member peer : map.peers()) {
            List<NamedAddress> published =
                    WorkerPolicy.mayShare(peer.record())
                            ? names.getOrDefault(peer.id(), List.of())
                            : List.of();
            Parsed known = parsed.get(peer.id());
            List<Announced> containers =
                    known != null && known.published.equals(published)
                            ? known.containers
                            : parse(peer.id(), published);
            next.put(peer.id(), new Parsed(published, containers));
            sources.add(new Source(peer.record().name(), Rank.on(map, peer.id()), containers));
        }
        parsed = next;
        sources.removeIf(it -> it.containers.isEmpty());
        return sources;
    }

    private static List<Announced> local(NetworkMap map) {
        Map<String, Announced> byId = new TreeMap<>();
        for (Container container : map.local().containers()) {
            Availability state = container.names().availability();
            state.shares()
                    .forEach(
                            it ->
                                    add(
                                            byId,
                                            map.own().id(),
                                            it,
                                            state.healthy(),
                                            container.address()));
        }
        return List.copyOf(byId.values());
    }

    private static List<Announced> parse(NodeId node, List<NamedAddress> published) {
        Map<String, Announced> byId = new TreeMap<>();
        for (PublishedContainer each : PublishedContainer.decode(published).values()) {
            each.shares().forEach(it -> add(byId, node, it, each.isHealthy(), each.address()));
        }
        return List.copyOf(byId.values());
    }

    private static void add(
            Map<String, Announced> byId,
            NodeId node,
            Share share,
            boolean healthy,
            IpAddress address) {
        var key = new ContainerKey(node, share.id());
        byId.merge(
                share.id(),
                new Announced(key, share.hash(), share.readiness(), healthy, List.of(address)),
                Announced::merge);
    }
}
