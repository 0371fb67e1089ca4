// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.linux.route.Rule;

/// The network stack at one moment. Immutable.
///
/// @param peers those of the [VxlanInterface]
public record Snapshot(
        List<Link> links,
        List<AssignedAddress> addresses,
        List<Route> routes,
        List<Rule> rules,
        List<VxlanPeer> peers) {
    public Snapshot {
        links = List.copyOf(links);
        addresses = List.copyOf(addresses);
        routes = List.copyOf(routes);
        rules = List.copyOf(rules);
        peers = List.copyOf(peers);
    }

    public @Nullable Link link(String name) {
        return links.stream().filter(link -> link.name().equals(name)).findFirst().orElse(null);
    }

    public @Nullable Link link(int index) {
        for (Link link : links) { // not a stream, because each pass calls this for every peer
            if (link.index() == index) {
                return link;
            }
        }
        return null;
    }

    /// A new map, for many lookups.
    public Map<String, Link> linksByName() {
        Map<String, Link> byName = new HashMap<>();
        links.forEach(link -> byName.put(link.name(), link));
        return byName;
    }

    /// Whether Warren created this link.
    public static boolean isOurs(Link link) {
        return Kernel.ALIAS.equals(link.alias());
    }
}
