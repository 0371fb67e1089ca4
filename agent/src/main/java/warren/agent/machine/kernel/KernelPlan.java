// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Computes the changes from the actual to the desired state, in the order that the kernel needs:
/// settings, links, addresses, peers, routes. A link comes up only after its settings, because
/// traffic from containers is untrusted. Peers are deleted after their routes, so that no packet is
/// lost.
public final class KernelPlan {

    private final DesiredState desired;
    private final Snapshot actual;
    private final List<Change> changes = new ArrayList<>();

    private KernelPlan(DesiredState desired, Snapshot actual) {
        this.desired = desired;
        this.actual = actual;
    }

    /// @param kernel used only to read sysctls
    public static List<Change> changes(DesiredState desired, Snapshot actual, Kernel kernel)
            throws IOException {
        KernelPlan plan = new KernelPlan(desired, actual);
        plan.settings(kernel);
        plan.links();
        plan.addresses();
        plan.newPeers();
        plan.routes();
        plan.formerPeers();
        return plan.changes;
    }

    /// The changes that stop all overlay traffic by taking Warren's links down. Its unreachable
    /// routes stay.
    public static List<Change> closed(Snapshot actual) {
        return actual.links().stream()
                .filter(link -> Snapshot.isOurs(link) && link.up())
                .<Change>map(
                        link -> new Change.SetLink(link.index(), LinkSettings.NONE.withUp(false)))
                .toList();
    }

    private void settings(Kernel kernel) throws IOException {
        for (Change.Set setting : desired.settings()) {
            Integer value = kernel.setting(setting.setting(), setting.link());
            if (value != null && !satisfies(value, setting)) {
                changes.add(setting);
            }
        }
    }

    /// A higher mode of the reverse path filter may replace the wanted one, so that Warren does not
    /// compete with the host's defaults for new links. Any value but 0 enables forwarding.
    private static boolean satisfies(int value, Change.Set wanted) {
        return switch (wanted.setting()) {
            case IPV4_RP_FILTER, IPV6_FORWARDING -> value >= wanted.value();
            default -> value == wanted.value();
        };
    }

    private void links() {
        Map<Integer, Link> present = new HashMap<>();
        actual.links().forEach(link -> present.put(link.index(), link));
        for (DesiredState.DesiredLink desired : desired.links()) {
            Link link = present.get(desired.link());
            if (link == null) {
                continue;
            }
            LinkSettings settings = LinkSettings.NONE;
            if (link.mtu() != desired.mtu()) {
                settings = settings.withMtu(desired.mtu());
            }
            if (!link.up()) {
                settings = settings.withUp(true);
            }
            if (!settings.equals(LinkSettings.NONE)) {
                changes.add(new Change.SetLink(link.index(), settings));
            }
        }
    }

    private void addresses() {
        Set<Integer> ours =
                desired.links().stream()
                        .map(DesiredState.DesiredLink::link)
                        .collect(Collectors.toSet());
        Set<AddressKey> wanted =
                desired.addresses().stream().map(AddressKey::of).collect(Collectors.toSet());
        Set<AddressKey> present = new HashSet<>();
        for (AssignedAddress address : actual.addresses()) {
            AddressKey key = AddressKey.of(address);
            present.add(key);
            boolean linkLocal = address.address().toInetAddress().isLinkLocalAddress();
            if (ours.contains(address.link()) && !linkLocal && !wanted.contains(key)) {
                changes.add(new Change.DeleteAddress(address));
            }
        }
        for (AssignedAddress address : desired.addresses()) {
            if (!present.contains(AddressKey.of(address))) {
                changes.add(new Change.AddAddress(address));
            }
        }
    }

    private void routes() {
        Map<RouteKey, RouteValue> present = new HashMap<>();
        Set<RouteKey> wanted =
                desired.routes().stream().map(RouteKey::of).collect(Collectors.toSet());
        for (Route route : actual.routes()) {
            if (route.protocol() != RtnetlinkConstants.RTPROT_WARREN) {
                continue;
            }
            RouteKey key = RouteKey.of(route);
            present.put(key, RouteValue.of(route));
            if (!wanted.contains(key)) {
                changes.add(new Change.DeleteRoute(route));
            }
        }
        for (Route route : desired.routes()) {
            RouteValue ours = present.get(RouteKey.of(route));
            if (ours == null) {
                changes.add(new Change.AddRoute(route));
            } else if (!ours.equals(RouteValue.of(route))) {
                changes.add(new Change.ReplaceRoute(route));
            }
        }
    }

    private void newPeers() {
        Set<VxlanPeer> present = Set.copyOf(actual.peers());
        for (VxlanPeer peer : desired.peers()) {
            if (!present.contains(peer)) {
                changes.add(new Change.SetPeer(peer));
            }
        }
    }

    private void formerPeers() {
        Link vxlan = VxlanInterface.find(actual);
        if (vxlan == null) {
            return;
        }
        if (desired.links().stream().noneMatch(desired -> desired.link() == vxlan.index())) {
            changes.add(new Change.DeleteLink(vxlan.index()));
            return;
        }
        Set<IpAddress> wanted =
                desired.peers().stream().map(VxlanPeer::gateway).collect(Collectors.toSet());
        for (VxlanPeer peer : actual.peers()) {
            if (!wanted.contains(peer.gateway())) {
                changes.add(new Change.DeletePeer(peer));
            }
        }
    }

    private record AddressKey(int link, IpAddress address, int prefixLength) {
        static AddressKey of(AssignedAddress address) {
            return new AddressKey(address.link(), address.address(), address.prefixLength());
        }
    }

    /// The fields that identify a route to the kernel.
    private record RouteKey(IpPrefix destination, int table, int priority) {
        static RouteKey of(Route route) {
            int table =
                    route.table() == RtnetlinkConstants.RT_TABLE_UNSPEC
                            ? RtnetlinkConstants.RT_TABLE_MAIN
                            : route.table();
            return new RouteKey(route.destination(), table, route.priority());
        }
    }

    /// The fields in which a route can differ from the desired one. The link of an unreachable
    /// route is ignored: the kernel reports `lo` for IPv6.
    private record RouteValue(
            Route.Type type,
            @Nullable IpAddress gateway,
            int link,
            @Nullable IpAddress source,
            int mtu) {
        static RouteValue of(Route route) {
            int link = route.type() == Route.Type.UNICAST ? route.link() : 0;
            return new RouteValue(route.type(), route.gateway(), link, route.source(), route.mtu());
        }
    }
}
