// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.device.Device;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.DesiredState;
import warren.agent.machine.kernel.DockerBridge;
import warren.agent.machine.kernel.Forwarding;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.KernelPlan;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.PolicyRules;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.control.Diagnosis;
import warren.linux.route.Link;
import warren.linux.route.NetworkEvent;
import warren.net.IpAddress;
import warren.paths.SelectedPath;

/// Derives links, addresses and routes from the map, and applies the differences. Confined to the
/// reconcile loop.
public final class KernelStep {
    private static final Logger LOG = System.getLogger(KernelStep.class.getName());

    /// @param snapshot the state before the changes of [#apply]
    /// @param quiet see [LinkAudit.Unchanged#bothEnds]
    record Links(Snapshot snapshot, IntPredicate quiet) {}

    private final Kernel kernel;
    private final VxlanStep vxlan;
    private final FailClosedStep failClosed;
    private final KernelComparison comparison = new KernelComparison();

    private final LinkAudit audit = new LinkAudit();
    private final ContainerEvents containerEvents = new ContainerEvents(audit);

    // As of the last [#apply].
    private @Nullable NodeNetwork network;
    private @Nullable DesiredState desired;

    private @Nullable Link bridge;

    private final Set<Integer> isolatedPorts = new HashSet<>();

    KernelStep(Kernel kernel, VxlanStep vxlan, FailClosedStep failClosed) {
        this.failClosed = failClosed;
        this.kernel = kernel;
        this.vxlan = vxlan;
    }

    /// Turns on forwarding for the links in `snapshot`, which are the links that the ruleset knows.
    void enableForwarding(NetworkMap map, Snapshot snapshot, List<Diagnosis> found)
            throws IOException {
        if (!map.local().containers().isEmpty()) {
            apply(Forwarding.on(snapshot, kernel), found);
        }
    }

    /// Handles a kernel event ahead of the full pass that may follow it.
    ContainerEvents.Concern changed(NetworkEvent event) {
        List<Diagnosis> failures = new ArrayList<>();
        if (event instanceof NetworkEvent.LinkChanged(Link link)) {
            isolate(link, failures);
        }
        ContainerEvents.Concern concern = containerEvents.accept(event);
        // The pass tries again, and reports the failure.
        return concern == ContainerEvents.Concern.NOTHING && !failures.isEmpty()
                ? ContainerEvents.Concern.ROUTINE
                : concern;
    }

    /// See [LinkAudit#request].
    void requestAudit() {
        audit.request();
    }

    /// Whether the map differs from the applied one in more than its containers.
    boolean isOutdated(NetworkMap map) {
        return network == null
                || network.mtu() != map.mtu()
                || network.containers().isEmpty() != map.local().containers().isEmpty()
                || !network.hostAddresses().equals(hostAddresses(map))
                || !network.peers().equals(peers(map));
    }

    /// @param snapshot the kernel's current state
    /// @param tunnel the index of the tunnel's interface
    Links apply(NetworkMap map, Snapshot snapshot, int tunnel, List<Diagnosis> found)
            throws IOException {
        Link link = snapshot.link(tunnel);
        if (link == null) {
            throw new IOException("the tunnel's interface has just gone");
        }

        bridge = map.local().containers().isEmpty() ? null : DockerBridge.find(snapshot);
        isolatedPorts.retainAll(
                snapshot.links().stream().map(Link::index).collect(Collectors.toSet()));
        containerEvents.reset(snapshot);
        LinkAudit.Unchanged unchanged = audit.start(snapshot);
        snapshot.links().forEach(each -> isolate(each, found));
        failClosed.apply(map, snapshot, link, unchanged.hostEnd());
        NodeNetwork current = network(map, link, snapshot);
        DesiredState next = desired;
        if (next == null || !current.equals(network)) {
            next = current.desiredState();
        }
        List<Change> changes = comparison.changes(next, snapshot, unchanged.hostEnd(), kernel);
        boolean disturbed = !changes.isEmpty() && next.equals(desired);
        network = current;
        desired = next;
        // The routing rules need the links' settings, and must be in place before a new link is up.
        int settings = (int) changes.stream().takeWhile(Change.Set.class::isInstance).count();
        boolean complete = apply(changes.subList(0, settings), found);
        apply(
                PolicyRules.changes(
                        NodeAddress.inside(map.cluster()),
                        failClosed.wantsRules(map),
                        kernel.rules()),
                found);
        complete &= apply(changes.subList(settings, changes.size()), found);
        if (complete && disturbed) {
            LOG.log(
                    Level.INFO,
                    "another program changed routes or links; repaired count={0} first={1}",
                    changes.size(),
                    changes.getFirst());
        }
        return new Links(snapshot, unchanged.bothEnds());
    }

    /// Configures the host's end of one new container, and reads nothing else.
    void add(NetworkMap map, Container container) throws IOException {
        Link link = kernel.link(container.hostInterface());
        if (link == null || network == null || map.local().isDisconnected(container)) {
            throw new IOException("container " + container.title() + " needs a full pass");
        }
        failClosed.add(container, link);
        Snapshot bare = new Snapshot(List.of(link), List.of(), List.of(), List.of(), List.of());
        for (Change change :
                KernelPlan.changes(
                        network.desiredState(port(map, container, link)), bare, kernel)) {
            kernel.apply(change);
        }
    }

    /// Each Docker container has an interface on one bridge, for egress. Docker's firewall drops
    /// what they send each other there, but not frames with a VLAN tag, and nothing after a flush
    /// of nftables. Either would be a way around isolated networks and access rules.
    private void isolate(Link link, List<Diagnosis> found) {
        if (bridge == null || link.master() != bridge.index()) {
            isolatedPorts.remove(link.index()); // a port loses its isolation with its bridge
        } else if (!isolatedPorts.contains(link.index())
                && apply(List.of(new Change.IsolatePort(link.index())), found)) {
            isolatedPorts.add(link.index());
        }
    }

    /// @return whether all changes succeeded
    @CanIgnoreReturnValue
    private boolean apply(List<Change> changes, List<Diagnosis> found) {
        int before = found.size();
        for (Change change : changes) {
            try {
                kernel.apply(change);
                LOG.log(Level.DEBUG, "kernel changed change={0}", change);
            } catch (IOException e) {
                found.add(ReconcileStatus.failure(e));
            }
        }
        return found.size() == before;
    }

    private NodeNetwork network(NetworkMap map, Link tunnel, Snapshot snapshot) throws IOException {
        Map<String, Link> links = snapshot.linksByName();
        List<NodeNetwork.Port> ports = new ArrayList<>();
        for (Container container : map.local().containers()) {
            Link link = links.remove(container.hostInterface());
            if (link != null && !map.local().isDisconnected(container)) {
                ports.add(port(map, container, link));
            }
        }
        for (Link stray : links.values()) {
            if (NodeNetwork.isContainerLink(stray)) { // the agent stopped while attaching it
                kernel.apply(new Change.DeleteLink(stray.index()));
            }
        }
        ClusterId cluster = map.cluster().id();
        return new NodeNetwork(
                tunnel,
                vxlan.usedLink(snapshot),
                map.mtu(),
                NodeAddress.nodes(cluster),
                NodeAddress.of(cluster, map.own().id()),
                List.of(map.cluster().network().prefix(), NodeAddress.containers(cluster)),
                hostAddresses(map),
                peers(map),
                ports,
                deviceLink(map, snapshot));
    }

    private static NodeNetwork.@Nullable DeviceLink deviceLink(NetworkMap map, Snapshot snapshot) {
        Link link = snapshot.link(NodeNetwork.DEVICE_LINK);
        return link == null || !Snapshot.isOurs(link)
                ? null
                : new NodeNetwork.DeviceLink(
                        link, map.local().admittedDevices().stream().map(Device::address).toList());
    }

    private static List<IpAddress> hostAddresses(NetworkMap map) {
        IpAddress own = map.local().addresses().host();
        return own == null
                ? List.of()
                : List.of(own, NodeAddress.container(map.cluster().id(), own));
    }

    private static List<NodeNetwork.Peer> peers(NetworkMap map) {
        List<NodeNetwork.Peer> peers = new ArrayList<>();
        for (Member peer : map.peers()) {
            IpAddress remote =
                    map.path(peer.id()) instanceof SelectedPath.Vxlan path ? path.remote() : null;
            peers.add(
                    new NodeNetwork.Peer(
                            peer.address(),
                            map.overlayPrefixes(peer.record()),
                            map.mtu(peer.id()),
                            remote));
        }
        return peers;
    }

    private static NodeNetwork.Port port(NetworkMap map, Container container, Link link) {
        IpAddress address = container.address();
        ExposedMachine exposed = map.local().machineBehind(container);
        return new NodeNetwork.Port(
                link,
                address,
                NodeAddress.container(map.cluster().id(), address),
                NodeNetwork.gateways(map.cluster().network().around(address)),
                (exposed != null && ExposedMachine.isLoopback(exposed.target()))
                        || publishesPorts(map, container));
    }

    /// Counts the container's other attachments too, because this attachment may inherit their
    /// ports.
    private static boolean publishesPorts(NetworkMap map, Container container) {
        return container.isCni()
                && map.local().containers().stream()
                        .anyMatch(it -> !it.ports().isEmpty() && it.sharesNamespaceWith(container));
    }
}
