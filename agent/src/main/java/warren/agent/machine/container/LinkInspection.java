// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.Family;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.linux.route.RouteFilter;
import warren.linux.route.Rtnetlink;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Looks for a [LinkFault] in a container's namespace.
///
/// Containers may rearrange their network, as VPN sidecars do: rename the link, disable IPv6, move
/// routes to another table, or keep only some. So only a state in which no IPv4 packet can reach
/// the network counts as a fault.
final class LinkInspection {
    private static final Path PACKET_SOCKETS = Path.of("/proc/thread-self/net/packet");
    private static final int INTERFACE_COLUMN = 4;

    private LinkInspection() {}

    /// Null if there is no fault, or if an engine has yet to move the link into the namespace.
    ///
    /// @param hostEnd the host's end of the container's veth pair
    static @Nullable LinkFault run(
            NetworkNamespace namespace, Link hostEnd, IpAddress address, IpPrefix network)
            throws IOException {
        try (Rtnetlink inside = Rtnetlink.open(namespace)) {
            Link link = inside.link(hostEnd.peer());
            if (link == null || link.peer() != hostEnd.index()) {
                return null;
            }
            if (!link.up()) {
                return LinkFault.DOWN;
            }
            if (inside.addresses().stream().noneMatch(it -> it.address().equals(address))) {
                return namespace.run(() -> hasPacketSocket(link)) ? null : LinkFault.NO_ADDRESS;
            }
            List<Route> routes = inside.routes(RouteFilter.all(Family.INET));
            boolean routed = routes.stream().anyMatch(it -> leadsTo(network, it, link));
            return routed ? null : LinkFault.NO_ROUTE;
        }
    }

    /// An on-link route does not count: see [LocalSubnet]. A multipath route does, because its
    /// links are not listed.
    private static boolean leadsTo(IpPrefix network, Route route, Link link) {
        return route.type() == Route.Type.UNICAST
                && route.destination().overlaps(network)
                && (route.link() == 0 || (route.link() == link.index() && route.gateway() != null));
    }

    /// A sandbox with its own network stack takes the address from the kernel, and exchanges frames
    /// through a packet socket.
    private static boolean hasPacketSocket(Link link) throws IOException {
        String index = String.valueOf(link.index());
        return Files.exists(PACKET_SOCKETS)
                && Files.readAllLines(PACKET_SOCKETS).stream()
                        .anyMatch(line -> line.split(" +", -1)[INTERFACE_COLUMN].equals(index));
    }
}
