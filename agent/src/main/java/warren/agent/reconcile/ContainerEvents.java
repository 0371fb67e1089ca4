// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.route.Link;
import warren.linux.route.NetworkEvent;
import warren.net.IpAddress;

/// Recognises the kernel events that every start and stop of a container causes, whether or not the
/// container uses Warren. Confined to the reconcile loop.
final class ContainerEvents {
    /// What an event concerns, and so which pass it needs.
    enum Concern {
        /// Only another engine's container, or a link that is gone. No pass is needed.
        NOTHING,
        /// A container's link or a setting. The pass may wait.
        ROUTINE,
        HOST
    }

    /// The names of Warren's veth links.
    private static final Pattern OWN_NAME = Pattern.compile("w[rx].*");

    /// By index, as of the last event or snapshot.
    private final Map<Integer, Link> links = new HashMap<>();

    private final LinkAudit audit;

    /// @param audit learns which links have changed
    ContainerEvents(LinkAudit audit) {
        this.audit = audit;
    }

    /// Starts again from a new snapshot.
    void reset(Snapshot snapshot) {
        links.clear();
        snapshot.links().forEach(it -> links.put(it.index(), it));
    }

    Concern accept(NetworkEvent event) {
        return switch (event) {
            case NetworkEvent.LinkChanged(Link link) ->
                    isSameBridge(links.put(link.index(), link), link)
                            ? Concern.NOTHING
                            : of(link, true);
            case NetworkEvent.LinkRemoved(Link link) -> {
                links.remove(link.index());
                yield of(link, true);
            }
            case NetworkEvent.AddressChanged(var it) -> of(it.link(), it.address());
            case NetworkEvent.AddressRemoved(var it) -> of(it.link(), it.address());
            case NetworkEvent.RouteChanged(var it) -> of(it.link(), it.destination().address());
            case NetworkEvent.RouteRemoved(var it) -> of(it.link(), it.destination().address());
            case NetworkEvent.NeighbourRemoved(var it) -> of(it.link(), it.address());
            case NetworkEvent.SettingsChanged(int index) -> ofSettings(index);
            case NetworkEvent.Resync _ -> {
                audit.allChanged();
                yield Concern.HOST;
            }
            default -> Concern.HOST;
        };
    }

    /// An engine's bridge gains and loses its carrier and its MAC address with its containers.
    private static boolean isSameBridge(@Nullable Link before, Link now) {
        return before != null
                && isEngineBridge(now)
                && before.name().equals(now.name())
                && before.up() == now.up()
                && before.mtu() == now.mtu()
                && before.master() == now.master();
    }

    private static boolean isEngineBridge(Link link) {
        return "bridge".equals(link.kind()) && HostNetwork.hasInnerName(link);
    }

    /// @param address of the route or other object that has changed on the link
    private Concern of(int index, IpAddress address) {
        Link link = links.get(index);
        if (link == null) { // the link's removal is an event of its own
            return index > 0 ? Concern.NOTHING : Concern.HOST;
        }
        // The kernel adds these itself whenever a link gets a carrier.
        InetAddress inet = address.toInetAddress();
        boolean isAutomatic =
                !address.isV4() && (inet.isLinkLocalAddress() || inet.isMulticastAddress());
        return isAutomatic && isEngineBridge(link) ? Concern.NOTHING : of(link, isAutomatic);
    }

    private Concern ofSettings(int index) {
        Link link = links.get(index);
        if (index <= 0) {
            audit.allChanged();
            return Concern.ROUTINE;
        }
        return link == null || of(link, true) == Concern.NOTHING
                ? Concern.NOTHING
                : Concern.ROUTINE;
    }

    /// @param isHarmless whether the change cannot matter on the link of another engine's container
    private Concern of(Link link, boolean isHarmless) {
        audit.changed(link.index());
        if (!"veth".equals(link.kind())) {
            return Concern.HOST;
        }
        if (link.name().startsWith("veth")) {
            return isHarmless ? Concern.NOTHING : Concern.ROUTINE;
        }
        return OWN_NAME.matcher(link.name()).matches() ? Concern.ROUTINE : Concern.HOST;
    }
}
