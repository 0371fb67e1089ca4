// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.Comparator;
import java.util.List;
import warren.agent.machine.kernel.HostNetwork;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeContent;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Which trusted subnets nodes are on, and which they share. Pure.
public final class SharedSubnets {
    private SharedSubnets() {}

    /// The trusted subnets that this node is on. It must announce all its addresses there, because
    /// peers accept VXLAN from announced addresses only.
    public static List<IpPrefix> own(
            List<IpPrefix> trusted, HostNetwork underlay, List<HostPort> announced) {
        return trusted.stream()
                .filter(subnet -> isOn(subnet, underlay.ownAddresses(), addresses(announced)))
                .limit(NodeContent.MAX_TRUSTED)
                .toList();
    }

    /// This host's addresses that keep it from using a trusted subnet, because it does not announce
    /// them.
    public static List<IpAddress> unannounced(
            List<IpPrefix> trusted, HostNetwork underlay, List<HostPort> announced) {
        List<IpAddress> known = addresses(announced);
        return trusted.stream()
                .filter(subnet -> !isOn(subnet, underlay.ownAddresses(), known))
                .flatMap(subnet -> underlay.addressesIn(subnet).stream())
                .filter(
                        address ->
                                !known.contains(address)
                                        || !underlay.ownAddresses().contains(address))
                .distinct()
                .toList();
    }

    private static boolean isOn(IpPrefix subnet, List<IpAddress> own, List<IpAddress> announced) {
        List<IpAddress> there = own.stream().filter(subnet::contains).toList();
        return !there.isEmpty() && announced.containsAll(there);
    }

    /// A peer's addresses on the subnets that both nodes trust.
    ///
    /// @param own this node's
    public static List<IpAddress> addresses(List<IpPrefix> own, NodeContent peer) {
        if (own.isEmpty()) {
            return List.of();
        }
        List<IpPrefix> shared = own.stream().filter(peer.trusted()::contains).toList();
        return addresses(peer.endpoints()).stream()
                .filter(address -> shared.stream().anyMatch(subnet -> subnet.contains(address)))
                .toList();
    }

    /// The widest of the trusted subnets that contain the address of a VXLAN peer.
    public static IpPrefix around(IpAddress peer, List<IpPrefix> own) {
        return own.stream()
                .filter(subnet -> subnet.contains(peer))
                .min(Comparator.comparingInt(IpPrefix::length))
                .orElseThrow();
    }

    /// The IP addresses among the endpoints, without DNS names.
    public static List<IpAddress> addresses(List<HostPort> endpoints) {
        return endpoints.stream().filter(HostPort::isLiteral).map(HostPort::address).toList();
    }
}
