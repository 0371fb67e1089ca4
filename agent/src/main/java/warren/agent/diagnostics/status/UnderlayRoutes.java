// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.status.PeerEvidence.Fact;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.membership.map.SharedSubnets;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.control.Diagnosis;
import warren.control.text.NameList;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.net.IpAddress;
import warren.paths.SelectedPath;

/// Checks this host's routes to the addresses at which a peer can be tried.
final class UnderlayRoutes {
    private UnderlayRoutes() {}

    /// Returns null if there is a route, or if no address is known.
    ///
    /// @param advertised the endpoints in the peer's record
    /// @param selected the peer's path, which adds resolved host names or the relay's address
    static @Nullable Diagnosis problem(
            Kernel kernel, String peer, List<HostPort> advertised, @Nullable SelectedPath selected)
            throws IOException {
        Set<IpAddress> addresses = new LinkedHashSet<>(SharedSubnets.addresses(advertised));
        if (selected != null) {
            selected.endpoints().forEach(at -> addresses.add(at.address()));
        }
        for (IpAddress address : addresses) {
            if (kernel.routeTo(address) != null) {
                return null;
            }
        }
        return addresses.isEmpty() ? null : noRoute(peer, addresses);
    }

    static Diagnosis noRoute(String peer, Set<IpAddress> addresses) {
        return ProblemCode.NO_UNDERLAY_ROUTE
                .of("this host has no route to any address for " + peer)
                .because("no route leads to " + NameList.all(addresses))
                .fix("restore this host's network connection, and check its routes", "ip route");
    }

    /// [Fact#ONLY_IPV4] or [Fact#ONLY_IPV6] if the two nodes share no IP version; otherwise empty.
    static Set<Fact> versionMismatch(Kernel kernel, List<HostPort> own, List<HostPort> peer)
            throws IOException {
        boolean onlyIpv4 = hasOnly(peer, true) && hasOnly(own, false);
        boolean onlyIpv6 = hasOnly(peer, false) && hasOnly(own, true);
        // A host can have a version that it does not advertise.
        return (onlyIpv4 || onlyIpv6) && kernel.routeTo(peer.getFirst().address()) == null
                ? Set.of(onlyIpv4 ? Fact.ONLY_IPV4 : Fact.ONLY_IPV6)
                : Set.of();
    }

    private static boolean hasOnly(List<HostPort> endpoints, boolean ipv4) {
        return !endpoints.isEmpty()
                && endpoints.stream().allMatch(it -> it.isLiteral() && it.address().isV4() == ipv4);
    }

    static boolean hasBothVersions(List<HostPort> endpoints) {
        return SharedSubnets.addresses(endpoints).stream().map(IpAddress::isV4).distinct().count()
                > 1;
    }

    /// If packets to the peer enter another VPN, they may be lost there, so no firewall is blamed.
    static @Nullable Diagnosis detour(Kernel kernel, Snapshot snapshot, Member peer)
            throws IOException {
        for (HostPort each : peer.record().content().endpoints()) {
            Route route = each.isLiteral() ? kernel.routeTo(each.address()) : null;
            Link link = route == null ? null : snapshot.link(route.link());
            if (link != null
                    && !Snapshot.isOurs(link)
                    && Set.of("tun", "wireguard").contains(String.valueOf(link.kind()))) {
                return throughVpn(peer.record().name(), each.host(), link.name());
            }
        }
        return null;
    }

    static Diagnosis throughVpn(String peer, String address, String link) {
        return ProblemCode.PEER_UNREACHABLE
                .of(peer + " has not answered")
                .because(PeerCause.UNKNOWN)
                .because("this host sends to " + address + " through the VPN interface " + link)
                .fix("test that VPN from this host", "ping " + address)
                .fix("check that " + peer + " is running");
    }
}
