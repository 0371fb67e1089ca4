// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.linux.route.Rule;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.paths.Underlay;

/// Queries about the underlay network, answered from a [Snapshot]. Immutable.
public final class HostNetwork implements Underlay {
    /// The usual names of links for containers and other overlays. Other hosts cannot reach their
    /// addresses.
    private static final Pattern NOT_UNDERLAY =
            Pattern.compile(
                    "(docker|veth|br-[0-9a-f]{12}|cni|virbr|podman|flannel|cali|cilium|lxc|weave|nerdctl)"
                            + ".*");

    private static final List<String> TUNNEL_KINDS =
            List.of("wireguard", "tun", "vxlan", "geneve", "dummy", "gre", "ipip", "sit", "ip6tnl");

    /// The kinds of link that connect containers and virtual machines to bridges.
    private static final List<String> INNER_KINDS = List.of("veth", "tun");

    private final Snapshot snapshot;

    /// The main table's routes, without Warren's own, of which there is one per peer.
    private final List<Route> mainRoutes;

    private final List<IpAddress> ownAddresses;

    /// The addresses of all links.
    private final Set<IpAddress> assigned;

    public HostNetwork(Snapshot snapshot) {
        this.snapshot = snapshot;
        this.mainRoutes =
                snapshot.routes().stream()
                        .filter(route -> route.table() == RtnetlinkConstants.RT_TABLE_MAIN)
                        .filter(route -> route.protocol() != RtnetlinkConstants.RTPROT_WARREN)
                        .toList();
        this.ownAddresses = findOwnAddresses();
        this.assigned =
                snapshot.addresses().stream()
                        .map(AssignedAddress::address)
                        .collect(Collectors.toSet());
    }

    /// Addresses at which other nodes may reach this one: global ones of underlay links, those of
    /// links with a default route first, IPv4 before IPv6.
    ///
    /// Temporary IPv6 addresses (RFC 8981) come last, because they expire within days, and the
    /// first suitable address goes into devices' files and an entry point's URL. They are still
    /// listed because the host sends from them, so peers need them to pass a stateful firewall.
    @Override
    public List<IpAddress> ownAddresses() {
        return ownAddresses;
    }

    private List<IpAddress> findOwnAddresses() {
        return snapshot.addresses().stream()
                .filter(this::isReachable)
                .sorted(
                        Comparator.comparing(HostNetwork::isTemporary)
                                .thenComparing(a -> !hasDefaultRoute(a.link()))
                                .thenComparing(a -> !a.address().isV4())
                                .thenComparing(AssignedAddress::link))
                .map(AssignedAddress::address)
                .distinct()
                .toList();
    }

    /// `IFA_F_TEMPORARY` is the same bit as IPv4's `IFA_F_SECONDARY`.
    private static boolean isTemporary(AssignedAddress assigned) {
        return !assigned.address().isV4()
                && assigned.flags().contains(AssignedAddress.Flag.SECONDARY);
    }

    @Override
    public boolean has(IpAddress address) {
        return assigned.contains(address);
    }

    /// The addresses in a subnet, on links that are up, including those that [#ownAddresses] omits.
    public List<IpAddress> addressesIn(IpPrefix subnet) {
        return snapshot.addresses().stream()
                .filter(each -> subnet.contains(each.address()))
                .filter(each -> isUp(snapshot.link(each.link())))
                .map(AssignedAddress::address)
                .toList();
    }

    private static boolean isUp(@Nullable Link link) {
        return link != null && link.up();
    }

    private boolean isReachable(AssignedAddress assigned) {
        if (isLocal(assigned.address().toInetAddress())) {
            return false; // first, because each container adds three and a link lookup is linear
        }
        Link link = snapshot.link(assigned.link());
        boolean lasting =
                !assigned.flags().contains(AssignedAddress.Flag.DEPRECATED)
                        && !assigned.flags().contains(AssignedAddress.Flag.DADFAILED);
        return link != null && isUnderlay(link) && lasting;
    }

    /// Whether an address cannot identify a single remote host: wildcard, loopback, link-local or
    /// multicast.
    public static boolean isLocal(InetAddress address) {
        return address.isAnyLocalAddress()
                || address.isLoopbackAddress()
                || address.isLinkLocalAddress()
                || address.isMulticastAddress();
    }

    private boolean isUnderlay(Link link) {
        return link.up()
                && !Snapshot.isOurs(link)
                && !"lo".equals(link.name())
                && !TUNNEL_KINDS.contains(String.valueOf(link.kind()))
                && !isInner(link);
    }

    /// Whether a link leads only to this host's containers or virtual machines, judging by its name
    /// or, for a bridge, by its ports.
    private boolean isInner(Link link) {
        return hasInnerName(link)
                || ("bridge".equals(link.kind())
                        && !hasDefaultRoute(link.index())
                        && snapshot.links().stream()
                                .filter(port -> port.master() == link.index())
                                .map(port -> String.valueOf(port.kind()))
                                .allMatch(INNER_KINDS::contains));
    }

    /// Whether a link is no part of the underlay, whatever its state and its ports.
    public static boolean hasInnerName(Link link) {
        return NOT_UNDERLAY.matcher(link.name()).matches();
    }

    /// Whether a firewall rule can match this interface name. nft has no escape for quotes, and
    /// reads `*` as a wildcard; U+FFFD stands for bytes that are not UTF-8.
    public static boolean isPlainName(String link) {
        return link.chars().noneMatch(it -> it <= ' ' || "\"\\*\ufffd".indexOf(it) >= 0);
    }

    private boolean isOtherVpn(Link link) {
        return link.up()
                && !Snapshot.isOurs(link)
                && TUNNEL_KINDS.contains(String.valueOf(link.kind()))
                && !"dummy".equals(link.kind())
                && !isInner(link);
    }

    /// The names of the links to external networks, including those of other VPNs.
    List<String> uplinks() {
        return snapshot.links().stream()
                .filter(link -> (isUnderlay(link) || isOtherVpn(link)) && link.master() == 0)
                .map(Link::name)
                .filter(HostNetwork::isPlainName) // never forward on a link that cannot be filtered
                .toList();
    }

    /// Bridges on which other engines have containers.
    public List<String> otherBridges() {
        return snapshot.links().stream()
                .filter(link -> "bridge".equals(link.kind()) && isInner(link))
                .map(Link::name)
                .sorted()
                .toList();
    }

    private boolean hasDefaultRoute(int link) {
        return mainRoutes.stream()
                .anyMatch(route -> route.link() == link && route.destination().length() == 0);
    }

    /// Whether the main table has a unicast route to an address.
    public boolean reaches(IpAddress address) {
        Route route = route(address);
        return route != null && route.type() == Route.Type.UNICAST;
    }

    /// Whether an address is on-link, or in a subnet that this host belongs to but reaches through
    /// a gateway. Cloud servers with a /32 address reach their private network that way.
    @Override
    public boolean isNear(IpAddress address) {
        Route route = route(address);
        return route != null
                && route.type() == Route.Type.UNICAST
                && (route.gateway() == null || ownAddressIn(route) != null);
    }

    /// Whether the main table's route to an address has several next hops, and so no single link.
    public boolean hasMultipathRoute(IpAddress address) {
        Route route = route(address);
        return route != null && route.type() == Route.Type.UNICAST && route.link() == 0;
    }

    /// The IPv4 subnets that this host belongs to according to its routes.
    ///
    /// @param widest a wider subnet is cut down to the part of this prefix length that has the
    ///     host's address
    public List<IpPrefix> ownSubnets(int widest) {
        Set<IpPrefix> subnets = new LinkedHashSet<>();
        for (Route route : mainRoutes) {
            IpAddress own = ownAddressIn(route);
            if (own != null && own.isV4() && !route.destination().isSingle()) {
                subnets.add(new IpPrefix(own, Math.max(widest, route.destination().length())));
            }
        }
        return List.copyOf(subnets);
    }

    /// This host's address on the route's link and within its destination; null if there is none,
    /// or for a default route.
    private @Nullable IpAddress ownAddressIn(Route route) {
        return isDefault(route)
                ? null
                : snapshot.addresses().stream()
                        .filter(assigned -> assigned.link() == route.link())
                        .map(AssignedAddress::address)
                        .filter(own -> route.destination().contains(own))
                        .filter(ownAddresses::contains)
                        .findFirst()
                        .orElse(null);
    }

    @Override
    public int mtuTo(IpAddress address) {
        Route route = route(address);
        if (route != null && route.mtu() > 0) {
            return route.mtu();
        }
        Link link = route == null ? null : snapshot.link(route.link());
        return link == null ? mtuOfLinks() : link.mtu();
    }

    @Override
    public int mtuOfLinks() {
        return ownAddresses().stream()
                .map(this::linkOf)
                .filter(Objects::nonNull)
                .map(Link::mtu)
                .min(Comparator.naturalOrder())
                .orElse(1500);
    }

    private @Nullable Link linkOf(IpAddress own) {
        return snapshot.addresses().stream()
                .filter(each -> each.address().equals(own))
                .map(each -> snapshot.link(each.link()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /// The main table's route to an address: the longest prefix, then the smallest metric.
    private @Nullable Route route(IpAddress address) {
        Route best = null;
        for (Route route : mainRoutes) {
            if (route.destination().contains(address) && (best == null || isBetter(route, best))) {
                best = route;
            }
        }
        return best;
    }

    private static boolean isBetter(Route one, Route other) {
        int longer = one.destination().length() - other.destination().length();
        return longer > 0 || (longer == 0 && one.priority() < other.priority());
    }

    /// A route that overlaps `network`, in any table that a rule refers to; null if there is none.
    /// Ignores default routes, Warren's own routes and the addresses of Warren's links.
    public @Nullable Route overlap(IpPrefix network) {
        return foreignRoutes(network).stream()
                .filter(route -> !isDefault(route))
                .findFirst()
                .orElse(null);
    }

    /// Other programs' routes that cover any part of `network`, including default routes.
    List<Route> foreignRoutes(IpPrefix network) {
        return snapshot.routes().stream()
                .filter(route -> route.protocol() != RtnetlinkConstants.RTPROT_WARREN)
                .filter(route -> route.destination().overlaps(network))
                .filter(route -> route.type() != Route.Type.THROW)
                .filter(route -> isLookedUp(route) && !isOnOurLink(route))
                .toList();
    }

    /// VPNs split the default route into parts such as `0.0.0.0/1` and `128.0.0.0/1`. No actual
    /// network is wider than a /8.
    static boolean isDefault(Route route) {
        return route.destination().length() < 8;
    }

    /// A table that no rule refers to routes nothing.
    private boolean isLookedUp(Route route) {
        return route.table() == RtnetlinkConstants.RT_TABLE_MAIN
                || route.table() == RtnetlinkConstants.RT_TABLE_LOCAL
                || snapshot.rules().stream()
                        .filter(rule -> rule.action() == Rule.Action.LOOKUP)
                        .anyMatch(rule -> rule.table() == route.table());
    }

    boolean isOnOurLink(Route route) {
        Link link = snapshot.link(route.link());
        return link != null && Snapshot.isOurs(link);
    }

    /// Formats a route as `ip route` would.
    public String describe(Route route) {
        Link link = snapshot.link(route.link());
        String via = route.gateway() == null ? "" : " via " + route.gateway();
        String table =
                route.table() == RtnetlinkConstants.RT_TABLE_MAIN ? "" : " table " + route.table();
        return route.destination() + via + (link == null ? "" : " dev " + link.name()) + table;
    }
}
