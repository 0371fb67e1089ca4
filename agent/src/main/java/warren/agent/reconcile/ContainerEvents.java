// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.route.Link;
import warren.linux.route.NetworkEvent;
import warren.net.IpAddress;

/// Recognises the kernel events that every start and stop of a container causes, whether or not the
/// container uses Warren, and decides which links a pass need not read again. Confined to the
/// reconcile loop.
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

    /// Each pass reads up to this many container links again, because that costs little.
    private static final int FEW_LINKS = 16;

    /// An audit reads this fraction of the container links again, in turn.
    private static final int AUDITS_PER_ROUND = 10;

    /// Tests of a link's index for whether the last pass's findings about it still hold.
    ///
    /// @param hostEnd for its sysctls and tc filters, most of whose changes are events
    /// @param bothEnds also for the container's MAC address, whose change is no event on the host
    record Unchanged(IntPredicate hostEnd, IntPredicate bothEnds) {}

    /// By index, as of the last event or snapshot.
    private final Map<Integer, Link> links = new HashMap<>();

    /// The container links that have had no event since a pass read them, the oldest reading first.
    private final SequencedSet<Integer> verified = new LinkedHashSet<>();

    private OptionalLong nextAuditNanos = OptionalLong.empty();

    /// Starts again from the snapshot of a pass, which must then read all links that may have
    /// changed.
    Unchanged reset(Snapshot snapshot, long nowNanos) {
        links.clear();
        snapshot.links().forEach(it -> links.put(it.index(), it));
        List<Integer> containers =
                snapshot.links().stream()
                        .filter(NodeNetwork::isContainerLink)
                        .map(Link::index)
                        .toList();
        verified.retainAll(containers.size() > FEW_LINKS ? links.keySet() : Set.of());
        boolean audits = nowNanos - nextAuditNanos.orElse(nowNanos) >= 0;
        if (audits) {
            nextAuditNanos = OptionalLong.of(nowNanos + PassSchedule.PERIOD_NANOS);
            int share = Math.ceilDiv(containers.size(), AUDITS_PER_ROUND);
            for (int i = 0; i < share && !verified.isEmpty(); i++) {
                verified.removeFirst();
            }
        }
        IntPredicate unchanged = Set.copyOf(verified)::contains;
        verified.addAll(containers);
        return new Unchanged(unchanged, audits ? _ -> false : unchanged);
    }

    /// When a pass must next look for changes that cause no event. Passes before that time do not
    /// postpone it. Valid after the first [#reset].
    long auditNanos() {
        return nextAuditNanos.orElseThrow();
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
                verified.clear();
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
            verified.clear();
            return Concern.ROUTINE;
        }
        return link == null || of(link, true) == Concern.NOTHING
                ? Concern.NOTHING
                : Concern.ROUTINE;
    }

    /// @param isHarmless whether the change cannot matter on the link of another engine's container
    private Concern of(Link link, boolean isHarmless) {
        verified.remove(link.index());
        if (!"veth".equals(link.kind())) {
            return Concern.HOST;
        }
        if (link.name().startsWith("veth")) {
            return isHarmless ? Concern.NOTHING : Concern.ROUTINE;
        }
        return OWN_NAME.matcher(link.name()).matches() ? Concern.ROUTINE : Concern.HOST;
    }
}
