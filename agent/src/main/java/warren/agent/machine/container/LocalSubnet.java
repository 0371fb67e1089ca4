// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.Set;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Route;
import warren.linux.route.Scope;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The addresses and routes that show a container its network as a local subnet, as Postgres's
/// `samenet` and VPN sidecars expect. They carry no traffic, which still goes through the gateway,
/// so the host needs no proxy ARP.
public final class LocalSubnet {
    /// Worse than that of any route through the gateway.
    private static final int ON_LINK_METRIC = 2048;

    private LocalSubnet() {}

    /// An address with the netmask of its network, and without a route.
    ///
    /// IPv4 uses the form `ADDRESS peer SUBNET`, which `getifaddrs` reports like `ADDRESS/LENGTH`.
    /// With the plain form, glibc would sort the replicas of a service by longest common prefix, so
    /// that each client always chose the same one. And Docker, which recognises an interface by its
    /// /32 after a live restore, would lose track of it.
    public static AssignedAddress address(int link, IpAddress address, IpPrefix subnet) {
        return new AssignedAddress(
                link,
                address,
                subnet.length(),
                address.isV4() ? subnet.address() : null,
                null,
                Set.of(AssignedAddress.Flag.NODAD, AssignedAddress.Flag.NOPREFIXROUTE));
    }

    /// An on-link route that the gateway's route to the same prefix hides. Only for IPv4: IPv6
    /// would switch to it whenever the gateway missed a neighbour solicitation.
    public static Route onLink(int link, IpPrefix prefix) {
        return Route.to(prefix).dev(link).scope(Scope.LINK).priority(ON_LINK_METRIC).build();
    }
}
