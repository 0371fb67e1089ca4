// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.linux.sysctl.LinkSetting;
import warren.net.IpPrefix;

/// The desired state of Warren's part of the network stack. Immutable.
///
/// @param links Warren's existing links and their MTUs
/// @param settings per-link sysctls
/// @param addresses all addresses of Warren's links, except the kernel's link-local ones
/// @param routes all routes with Warren's protocol number
/// @param peers all peers of the [VxlanInterface], which is deleted if it is not among the links
public record DesiredState(
        List<DesiredLink> links,
        List<Change.Set> settings,
        List<AssignedAddress> addresses,
        List<Route> routes,
        List<VxlanPeer> peers) {
    public DesiredState {
        links = List.copyOf(links);
        settings = List.copyOf(settings);
        addresses = List.copyOf(addresses);
        routes = List.copyOf(routes);
        peers = List.copyOf(peers);
    }

    /// The state in which nothing of Warren's remains but its links.
    public static DesiredState nothing() {
        return new Builder().build();
    }

    /// One of Warren's links: up, with this MTU.
    public record DesiredLink(int link, int mtu) {}

    /// Collects a desired state. Confined to one thread.
    static final class Builder {
        final List<DesiredLink> links = new ArrayList<>();
        final List<Change.Set> settings = new ArrayList<>();
        final List<AssignedAddress> addresses = new ArrayList<>();
        final List<Route> routes = new ArrayList<>();
        final List<VxlanPeer> peers = new ArrayList<>();

        void link(Link link, int mtu) {
            links.add(new DesiredLink(link.index(), mtu));
        }

        void set(LinkSetting setting, Link link, int value) {
            settings.add(new Change.Set(setting, link.name(), value));
        }

        /// Of two routes with the same destination and metric, keeps the later one. The kernel
        /// holds only one, so each pass would replace one with the other.
        DesiredState build() {
            record Key(IpPrefix destination, int priority) {}
            Map<Key, Route> unique = new LinkedHashMap<>();
            routes.forEach(
                    route -> unique.put(new Key(route.destination(), route.priority()), route));
            return new DesiredState(
                    links, settings, addresses, List.copyOf(unique.values()), peers);
        }
    }
}
