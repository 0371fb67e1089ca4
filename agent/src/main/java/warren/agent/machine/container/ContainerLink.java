// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.List;
import warren.linux.route.Route;
import warren.net.IpAddress;

/// A container's end of its veth pair, as the kernel reports it. Immutable.
///
/// @param hostInterface the name of the other end
/// @param mac its link-layer address, as `02:00:00:00:00:01`
/// @param up whether it is administratively up
/// @param addresses all its addresses, including those that the kernel or other programs added
/// @param routes its routes through a gateway, from all tables
public record ContainerLink(
        String hostInterface,
        String mac,
        int mtu,
        boolean up,
        List<IpAddress> addresses,
        List<Route> routes) {
    public ContainerLink {
        addresses = List.copyOf(addresses);
        routes = List.copyOf(routes);
    }
}
