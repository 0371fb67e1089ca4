// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.container.Container;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.Snapshot;
import warren.agent.kernel.VxlanDevice;
import warren.agent.member.MembersView;
import warren.agent.member.Ownership;
import warren.agent.path.LocalNat;
import warren.agent.path.PathSnapshot;
import warren.agent.tunnel.PeerWatch;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.control.Finding;
import warren.control.PathSide;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.net.IpAddress;

/// Looks at this node's side of a path. Changes nothing. Thread-safe; blocks for half a second for
/// each silent container.
final class LocalChecks {
    /// A container on this machine answers in far less.
    private static final Duration CONTAINER_TIMEOUT = Duration.ofMillis(400);

    private final Diagnostics.Parts parts;

    LocalChecks(Diagnostics.Parts parts) {
        this.parts = parts;
    }

    /// @param peer the node at the other end; null if both ends are on this node
    /// @param addresses of the containers at both ends, as far as they are asked for
    PathSide check(@Nullable Member peer, List<IpAddress> addresses) throws IOException {
        return check(peer, addresses, CheckResult.findingsOf(parts.local().get()));
    }

    PathSide check(@Nullable Member peer, List<IpAddress> addresses, List<Finding> local)
            throws IOException {
        List<SideChecks.ContainerState> seen = new ArrayList<>();
        List<SideChecks.RouteLookup> routes = new ArrayList<>();
        try (Kernel kernel = parts.host().openKernel()) {
            Snapshot snapshot = kernel.snapshot();
            if (peer != null) {
                String tunnel = parts.host().tunnel().interfaceName();
                routes.add(route(kernel, snapshot, peer.address(), tunnel));
            }
            for (IpAddress address : addresses) {
                if (isHost(address)) {
                    continue; // the kernel answers for it
                }
                Container container = find(address);
                if (container != null) {
                    seen.add(containerState(container, address, snapshot));
                }
                if (container != null || !isOwn(address)) {
                    routes.add(route(kernel, snapshot, address, link(container, peer)));
                }
            }
        }
        String name = parts.gossip().view().own().name();
        SideChecks checks =
                new SideChecks(
                        name,
                        local,
                        peer == null ? null : nat(parts.reconciler().paths()),
                        routes,
                        seen);
        return new PathSide(
                name,
                parts.host().instant().toEpochMilli(),
                peer == null ? null : secondsSinceReceived(peer),
                checks.steps(),
                checks.findings());
    }

    /// The NAT between this node and others; null if there is none.
    static @Nullable String nat(PathSnapshot paths) {
        LocalNat nat = paths.nat();
        return nat == null
                ? null
                : "peers see this node at %s, behind a NAT%s"
                        .formatted(
                                nat.outside(),
                                nat.symmetric() ? " that maps a different port for each peer" : "");
    }

    /// The link that leads to a container of this node, or to one of the peer.
    private String link(@Nullable Container container, @Nullable Member peer) {
        if (container != null) {
            return container.hostInterface();
        }
        return peer != null && parts.reconciler().selectedPaths().isUnencrypted(peer.id())
                ? VxlanDevice.NAME
                : parts.host().tunnel().interfaceName();
    }

    static SideChecks.RouteLookup route(
            Kernel kernel, Snapshot snapshot, IpAddress to, String expected) throws IOException {
        Route route = kernel.routeTo(to);
        Link link = route == null ? null : snapshot.link(route.link());
        return new SideChecks.RouteLookup(
                to.toString(), link == null ? null : link.name(), expected);
    }

    /// The container of this node with an address of either family.
    @Nullable Container find(IpAddress address) {
        return parts.reconciler().attached().stream()
                .filter(each -> isSame(address, each.address()))
                .findFirst()
                .orElse(null);
    }

    /// The address of this node's container with a name; null if there is none.
    @Nullable IpAddress find(String name) {
        return parts.reconciler().attached().stream()
                .filter(each -> name.equals(each.title()) || name.equals(each.name()))
                .map(Container::address)
                .findFirst()
                .orElse(null);
    }

    /// This node's own address in the overlay network; empty while it has none.
    String hostAddress() {
        IpAddress own = parts.reconciler().addressUse().host();
        return own == null ? "" : own.toString();
    }

    /// Whether an address is this node's own in the overlay network.
    boolean isHost(IpAddress address) {
        return isSame(address, parts.reconciler().addressUse().host());
    }

    /// An unused address in this node's own blocks rightly has no route.
    private boolean isOwn(IpAddress address) {
        MembersView view = parts.gossip().view();
        return Objects.equals(
                view.own().id(),
                Ownership.of(parts.cluster(), view).owner(IpAddress.v4((int) address.low())));
    }

    /// Whether an address of either family is the one that belongs to an IPv4 address.
    private boolean isSame(IpAddress address, @Nullable IpAddress ipv4) {
        return ipv4 != null
                && (address.equals(ipv4)
                        || address.equals(NodeAddress.container(parts.cluster().id(), ipv4)));
    }

    private SideChecks.ContainerState containerState(
            Container container, IpAddress address, Snapshot snapshot) {
        Link link = snapshot.link(container.hostInterface());
        boolean attached = link != null && link.up() && link.carrier();
        return new SideChecks.ContainerState(
                container.title(),
                address.toString(),
                container.namespacePath().toString(),
                attached,
                attached && parts.host().isAnswering(address, CONTAINER_TIMEOUT));
    }

    /// How many seconds ago anything came from the peer; null if nothing is known to have come.
    private @Nullable Long secondsSinceReceived(Member peer) {
        PeerWatch.Contact contact = parts.reconciler().contacts().get(peer.id());
        return contact == null || contact.rxBytes() == 0
                ? null
                : (Long)
                        Duration.between(contact.lastReceived(), parts.host().instant())
                                .toSeconds();
    }
}
