// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.agent.machine.container.Container;
import warren.linux.conntrack.Connection;
import warren.linux.conntrack.ConnectionTable;
import warren.linux.conntrack.Flow;
import warren.linux.namespace.NetworkNamespace;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Tells the host's conntrack who has opened each connection of a running container whose rule has
/// changed. The fast path has hidden those connections, so conntrack would take the next sender for
/// the client: a refused client could keep a stream, and the container's own connections could
/// stall. The container's own conntrack table knows the direction, because [ContainerDnsRules]
/// makes that table track every packet.
///
/// @param overlay the IPv4 and the IPv6 prefix of the containers' addresses
record OpenFlows(List<IpPrefix> overlay) {
    /// A packet can create an entry between a deletion and the creation that follows it.
    private static final int MAX_ROUNDS = 10;

    void track(List<Container> containers) throws IOException {
        Map<Flow, Integer> timeouts = new HashMap<>();
        for (Container container : containers) {
            read(container, timeouts);
        }
        Set<Flow> pending = new HashSet<>(timeouts.keySet());
        try (ConnectionTable host = ConnectionTable.open()) {
            for (int round = 0; !pending.isEmpty(); round++) {
                if (round == MAX_ROUNDS) {
                    throw new IOException("cannot apply an access rule to the open connections");
                }
                Set<Flow> deleted = deleteWrong(host, pending);
                if (round > 0) { // the other flows have turned out to have a correct entry
                    pending.retainAll(deleted);
                }
                for (Flow flow : List.copyOf(pending)) {
                    if (host.create(flow, timeouts.getOrDefault(flow, 0))) {
                        pending.remove(flow);
                    }
                }
            }
        }
    }

    /// Adds a container's connections within the overlay, as the host sees their packets.
    private void read(Container container, Map<Flow, Integer> timeouts) throws IOException {
        Set<IpAddress> own =
                Set.of(
                        container.address(),
                        AccessChains.ipv6(overlay.getLast(), container.address()));
        try (NetworkNamespace namespace = container.openNamespaceIfPresent()) {
            if (namespace == null) {
                return;
            }
            for (Connection each : namespace.run(NamespaceFlows::open)) {
                // The container may translate addresses, as it does for a stable address.
                Flow flow =
                        own.contains(each.destination()) ? each.request() : each.reply().reversed();
                if ((own.contains(flow.source()) != own.contains(flow.destination()))
                        && isInside(flow.source())
                        && isInside(flow.destination())) {
                    timeouts.put(flow, each.secondsOpen());
                }
            }
        }
    }

    private boolean isInside(IpAddress address) {
        return overlay.stream().anyMatch(it -> it.contains(address));
    }

    /// Deletes the entries that have the wrong direction or the label [AccessChains#PICKED_UP], and
    /// returns their flows.
    private static Set<Flow> deleteWrong(ConnectionTable host, Set<Flow> flows) throws IOException {
        Set<Flow> deleted = new HashSet<>();
        for (Connection each : host.find(it -> isWrong(it, flows))) {
            host.delete(each);
            deleted.add(
                    flows.contains(each.request()) ? each.request() : each.request().reversed());
        }
        return deleted;
    }

    private static boolean isWrong(Connection entry, Set<Flow> flows) {
        return !entry.dnat()
                && !entry.snat()
                && (flows.contains(entry.request())
                        ? entry.labelled()
                        : flows.contains(entry.request().reversed()));
    }
}
