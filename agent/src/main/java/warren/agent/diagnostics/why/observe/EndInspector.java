// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.diagnostics.status.HostChecks;
import warren.agent.diagnostics.status.RouteLookup;
import warren.agent.machine.container.AddressUse;
import warren.agent.machine.container.Attacher;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.LinkFault;
import warren.agent.machine.device.Device;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.kernel.VxlanInterface;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.LocalNetworks;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.peer.PathLoop;
import warren.agent.reconcile.gateway.DeviceChecks;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.control.Diagnosis;
import warren.control.PathSide;
import warren.linux.route.Link;
import warren.net.IpAddress;
import warren.paths.Contact;
import warren.paths.LocalNat;
import warren.paths.PathSnapshot;

/// Checks this node's side of a path. Changes nothing. Thread-safe; blocks for half a second for
/// each silent container.
public record EndInspector(
        Host host, LiveMap map, PathLoop paths, HostChecks hostChecks, DeviceChecks devices) {
    /// A container on this machine answers a ping in far less time than this.
    private static final Duration CONTAINER_TIMEOUT = Duration.ofMillis(400);

    /// @param peer the node at the other end; null if both ends are on this node
    /// @param target the container or device at the far end of the path; null for a node
    public PathSide check(@Nullable Member peer, @Nullable IpAddress target) throws IOException {
        return check(peer, null, target, CheckResult.findingsOf(hostChecks.results()));
    }

    PathSide check(
            @Nullable Member peer,
            @Nullable IpAddress source,
            @Nullable IpAddress target,
            List<Diagnosis> local)
            throws IOException {
        List<IpAddress> addresses = Stream.of(source, target).flatMap(Stream::ofNullable).toList();
        List<DeviceChecks.State> connected = new ArrayList<>();
        List<EndFacts.ContainerState> seen = new ArrayList<>();
        List<RouteLookup> routes = new ArrayList<>();
        try (Kernel kernel = host.openKernel()) {
            Snapshot snapshot = kernel.snapshot();
            if (peer != null) {
                String tunnel = host.tunnel().interfaceName();
                routes.add(RouteLookup.of(kernel, snapshot, peer.address(), tunnel));
            }
            for (IpAddress address : addresses) {
                if (isHost(address)) {
                    continue; // the kernel answers for this node's own address
                }
                Device device = map.get().device(address);
                if (device != null) {
                    // On an isolated network, a device accepts nothing from this node's address.
                    boolean testable = map.get().cluster().network().around(address).isCommon();
                    int mtu = peer == null ? NodeNetwork.DEVICE_MTU : map.get().mtu(peer.id());
                    connected.add(devices.state(device, testable, address.equals(target), mtu));
                    routes.add(RouteLookup.of(kernel, snapshot, address, NodeNetwork.DEVICE_LINK));
                    continue;
                }
                Container container = map.get().container(address);
                if (container != null) {
                    seen.add(containerState(container, address, snapshot));
                    if (conflict(container) != null) {
                        continue; // the address is rightly routed to the node that keeps it
                    }
                }
                // An unused address in this node's own blocks rightly has no route.
                if (container != null || !map.get().own().id().equals(map.get().owner(address))) {
                    routes.add(RouteLookup.of(kernel, snapshot, address, link(container, peer)));
                }
            }
        }
        String name = map.get().own().name();
        String nat = peer == null ? null : nat(map.get().paths());
        var facts = new EndFacts(local, nat, routes, seen, connected);
        long clockMillis = host.instant().toEpochMilli();
        Long heardSeconds = peer == null ? null : secondsSinceReceived(peer);
        List<CheckResult> checks = facts.checks(name);
        return new PathSide(
                name,
                clockMillis,
                heardSeconds,
                CheckResult.steps(name, checks),
                CheckResult.findingsOf(checks),
                facts.anyResponds());
    }

    /// The NAT between this node and others; null if there is none.
    public static @Nullable String nat(PathSnapshot paths) {
        LocalNat nat = paths.nat();
        return nat == null
                ? null
                : "peers see this node at %s, behind a NAT%s"
                        .formatted(
                                nat.outside(),
                                nat.symmetric() ? " that maps a different port for each peer" : "");
    }

    /// The link through which a local container, or a container on the peer, should be routed.
    private String link(@Nullable Container container, @Nullable Member peer) {
        if (container != null) {
            return container.hostInterface();
        }
        return peer != null && map.get().usesVxlan(peer.id())
                ? VxlanInterface.NAME
                : host.tunnel().interfaceName();
    }

    /// This node's own address in the overlay network; empty while it has none.
    public String hostAddress() {
        IpAddress own = map.get().local().addresses().host();
        return own == null ? "" : own.toString();
    }

    /// Whether an address is this node's own in the overlay network.
    private boolean isHost(IpAddress address) {
        IpAddress own = map.get().local().addresses().host();
        return own != null && own.equals(map.get().ipv4(address));
    }

    private EndFacts.ContainerState containerState(
            Container container, IpAddress address, Snapshot snapshot) throws IOException {
        Link link = snapshot.link(container.hostInterface());
        boolean attached = link != null && link.up() && link.carrier();
        Diagnosis conflict = conflict(container);
        boolean answers = conflict == null && attached && exchangesPings(container, address);
        return new EndFacts.ContainerState(
                container.title(),
                address.toString(),
                container.namespacePath().toString(),
                attached,
                answers,
                answers || conflict != null ? conflict : linkFault(container),
                container.readiness());
    }

    private @Nullable Diagnosis conflict(Container container) {
        NetworkMap now = map.get();
        LocalNetworks.Displaced displaced = now.local().networks().displacedAt(container.address());
        if (displaced != null) {
            return displaced.describe();
        }
        return now.local().addresses().conflicts().stream()
                .filter(it -> it.container().equals(container.name()))
                .map(it -> AddressUse.describe(it, now.view().members(), _ -> container.title()))
                .findFirst()
                .orElse(null);
    }

    private @Nullable Diagnosis linkFault(Container container) throws IOException {
        try (Attacher attacher = host.openAttacher()) {
            var network = map.get().cluster().network().around(container.address());
            LinkFault fault = attacher.fault(container, network.prefix());
            return fault == null ? null : fault.describe(container);
        }
    }

    /// A container on an isolated network may have no route to this node's overlay address, or
    /// reply through another interface, so it first pings its gateway.
    private boolean exchangesPings(Container container, IpAddress address) {
        ContainerNetwork network = map.get().cluster().network().around(container.address());
        IpAddress gateway = NodeNetwork.gateways(network).getFirst();
        if (network.isCommon()) {
            return host.isAnswering(address, CONTAINER_TIMEOUT);
        }
        try {
            return host.inside(container, () -> host.isAnswering(gateway, CONTAINER_TIMEOUT))
                    || host.isAnswering(address, CONTAINER_TIMEOUT);
        } catch (IOException _) {
            return false; // the container has just stopped
        }
    }

    /// How many seconds ago the peer's last packet arrived; null if none has.
    private @Nullable Long secondsSinceReceived(Member peer) {
        Contact contact = paths.contact(peer.id());
        Duration age = Duration.between(contact.lastReceived(), host.instant());
        return contact.hasReceived() ? (Long) age.toSeconds() : null;
    }
}
