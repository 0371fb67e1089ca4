// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.device.Device;
import warren.agent.machine.firewall.FailClosedMarks;
import warren.agent.machine.firewall.HostFirewall;
import warren.agent.machine.firewall.HostPorts;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.firewall.PortMappingRules;
import warren.agent.machine.firewall.RulesetProblems;
import warren.agent.machine.firewall.UnusedAddresses;
import warren.agent.machine.firewall.WorkerRules;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.Forwarding;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.KernelPlan;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.membership.map.LocalNetworks;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.access.Admissions;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.OverlayNetwork;
import warren.control.Diagnosis;
import warren.control.ProblemException;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Derives the nftables ruleset from the map, and opens the host's firewall. Confined to the
/// reconcile loop.
public final class FirewallStep {
    private final Kernel kernel;
    private final PacketFilter filter;
    private final Tunnel tunnel;
    private final Supplier<NftRuleset.Ports> ports;
    private final HostPorts hostPorts;
    private final int devicePort;

    /// The filters of the last ruleset. Deriving one takes two hashes.
    private IdentityHashMap<Container, NftRuleset.SourceFilter> filters = new IdentityHashMap<>();

    // As of the last [#readHost].
    private Forwarding.Borrowed forwarding = Forwarding.Borrowed.NONE;

    private List<AddressPlan.Conflict> conflicts = List.of();
    private List<LocalNetworks.Displaced> displaced = List.of();

    /// The map whose peers the tunnel has; null if none of them is a worker.
    private @Nullable NetworkMap inTunnel;

    /// [WorkerRules#admins] of the loaded ruleset.
    private @Nullable List<IpPrefix> loadedAdmins;

    public FirewallStep(
            Kernel kernel,
            PacketFilter filter,
            Tunnel tunnel,
            Supplier<NftRuleset.Ports> ports,
            HostPorts hostPorts,
            int devicePort) {
        this.kernel = kernel;
        this.filter = filter;
        this.tunnel = tunnel;
        this.ports = ports;
        this.hostPorts = hostPorts;
        this.devicePort = devicePort;
    }

    /// Reads the inputs of the ruleset that only a full pass updates.
    void readHost(NetworkMap map, Snapshot snapshot) throws IOException {
        forwarding = Forwarding.borrowed(snapshot, kernel, !map.local().containers().isEmpty());
        conflicts = map.local().addresses().conflicts();
        displaced = map.local().networks().displaced();
    }

    /// Describes a failure to load the ruleset. Unless an earlier ruleset is still in force, it
    /// also stops all overlay traffic.
    ProblemException failClosed(Snapshot snapshot, IOException e) throws IOException {
        if (filter.isRulesetLoaded()) {
            return new ProblemException(RulesetProblems.notLoaded(e), e);
        }
        for (Change change : KernelPlan.closed(snapshot)) {
            kernel.apply(change);
        }
        return new ProblemException(RulesetProblems.trafficStopped(e), e);
    }

    /// Lets container traffic through the host's own firewall.
    void open(HostNetwork underlay, List<Diagnosis> found) {
        Diagnosis rejection = filter.rejection();
        if (rejection != null) {
            found.add(rejection);
        }
        try {
            filter.open(
                    HostFirewall.rules(
                            tunnel.interfaceName(),
                            NodeNetwork.CONTAINER_LINKS,
                            underlay.otherBridges()));
        } catch (IOException e) {
            found.add(RulesetProblems.iptablesFailed(e));
        }
    }

    /// Whether an input of [#readHost] has changed.
    boolean isOutdated(NetworkMap map) {
        return !conflicts.equals(map.local().addresses().conflicts())
                || !displaced.equals(map.local().networks().displaced());
    }

    /// Loads the ruleset for the map's containers, without reading the kernel's links.
    void load(
            NetworkMap map,
            Admissions admissions,
            List<NftRuleset.VxlanSender> senders,
            FailClosedMarks marks)
            throws IOException {
        ClusterDescriptor cluster = map.cluster();
        var workers = new WorkerRules(admins(map), admissions.openToAdmins());
        filter.applyRuleset(
                new NftRuleset(
                        tunnel.interfaceName(),
                        List.of(cluster.network().prefix(), NodeAddress.containers(cluster.id())),
                        NodeAddress.nodes(cluster.id()),
                        sourceFilters(map),
                        forwarding,
                        ports.get(),
                        admissions.restrict(senders, map),
                        isolation(map),
                        hostPorts,
                        devices(map),
                        forwarders(map),
                        admissions.filters(),
                        unusedAddresses(map),
                        marks,
                        workers,
                        portMappings(map)));
        loadedAdmins = workers.admins();
    }

    /// Notes that the tunnel has exactly the peers of this map, and returns whether that changes
    /// the ruleset.
    @SuppressWarnings("ReferenceEquality") // a view is replaced when it changes
    boolean peersUpdated(NetworkMap map) {
        boolean isKnown = inTunnel != null && inTunnel.view() == map.view();
        inTunnel = map.hasWorkers() ? map : null;
        return !isKnown && !Objects.equals(admins(map), loadedAdmins);
    }

    /// The ruleset changes before the tunnel does. Until then, the tunnel still accepts a worker
    /// that is gone, and a worker's addresses that an admin has just won.
    @SuppressWarnings("ReferenceEquality") // a view is replaced when it changes
    private @Nullable List<IpPrefix> admins(NetworkMap map) {
        NetworkMap routed = inTunnel;
        if (!map.hasWorkers() && routed == null) {
            return null;
        }
        List<IpPrefix> admins = new ArrayList<>();
        for (Member peer : map.tunnelPeers()) {
            if (!peer.record().isWorker()) {
                admins.addAll(map.allowedIps(peer.record()));
            }
        }
        if (routed != null && routed.view() != map.view()) {
            List<IpPrefix> ofWorkers =
                    routed.tunnelPeers().stream()
                            .filter(it -> it.record().isWorker())
                            .flatMap(it -> routed.overlayPrefixes(it.record()).stream())
                            .toList();
            Set<IpPrefix> known = Set.copyOf(Objects.requireNonNullElse(loadedAdmins, List.of()));
            admins.removeIf(it -> !known.contains(it) && ofWorkers.stream().anyMatch(it::overlaps));
        }
        return admins;
    }

    private static PortMappingRules portMappings(NetworkMap map) {
        List<Container> containers = map.local().containers();
        List<PortMappingRules.Forward> forwards = new ArrayList<>();
        for (Container container : containers) {
            // The address of a disconnected container leads to another node's container.
            if (container.ports().isEmpty() || map.local().isDisconnected(container)) {
                continue;
            }
            IpAddress ipv4 = container.address();
            for (IpAddress target :
                    List.of(ipv4, NodeAddress.container(map.cluster().id(), ipv4))) {
                container.ports().stream()
                        .filter(it -> it.hasVersionOf(target))
                        .forEach(it -> forwards.add(new PortMappingRules.Forward(it, target)));
            }
        }
        return new PortMappingRules(containers.stream().anyMatch(Container::isCni), forwards);
    }

    private static List<NftRuleset.Forwarder> forwarders(NetworkMap map) {
        return map.local().exposed().stream()
                .map(it -> new NftRuleset.Forwarder(Container.hostInterface(it.key()), it))
                .toList();
    }

    private static UnusedAddresses unusedAddresses(NetworkMap map) {
        ClusterDescriptor cluster = map.cluster();
        List<UnusedAddresses.Block> blocks = new ArrayList<>();
        for (IpPrefix block : map.blocks(map.own())) {
            ContainerNetwork around = cluster.network().around(block.address());
            // On the default network, a single address is released with its container. On an
            // isolated one, it may be a block that the node keeps.
            if (!block.isSingle() || !around.isCommon()) {
                List<IpPrefix> network = around.prefixes(cluster.id());
                blocks.add(new UnusedAddresses.Block(block, network.getFirst()));
                blocks.add(
                        new UnusedAddresses.Block(
                                NodeAddress.container(cluster.id(), block), network.getLast()));
            }
        }
        return new UnusedAddresses(blocks, isolatedRanges(cluster));
    }

    private static List<IpPrefix> isolatedRanges(ClusterDescriptor cluster) {
        IpPrefix all = cluster.network().separate();
        return all == null ? List.of() : List.of(all, NodeAddress.container(cluster.id(), all));
    }

    private NftRuleset.Devices devices(NetworkMap map) {
        OverlayNetwork overlay = map.cluster().network();
        List<NftRuleset.DeviceFilter> all = new ArrayList<>();
        for (Device device : map.local().admittedDevices()) {
            IpPrefix network = overlay.around(device.address()).prefix();
            all.add(
                    new NftRuleset.DeviceFilter(
                            device.address(),
                            network,
                            Device.dnsServer(network),
                            device.expires(),
                            device.ownAddress()));
        }
        return new NftRuleset.Devices(devicePort, overlay.separate(), all);
    }

    private static NftRuleset.Isolation isolation(NetworkMap map) {
        ClusterDescriptor cluster = map.cluster();
        List<ContainerNetwork> here =
                map.local().attachedAddresses().stream()
                        .map(cluster.network()::around)
                        .filter(network -> !network.isCommon())
                        .distinct()
                        .sorted(Comparator.comparing(ContainerNetwork::number))
                        .toList();
        Stream<ContainerNetwork> internal =
                here.stream()
                        .filter(it -> map.local().networks().isInternal(it.prefix().address()));
        return map.local().attachedAddresses().isEmpty()
                ? NftRuleset.Isolation.NONE
                : new NftRuleset.Isolation(
                        isolatedRanges(cluster),
                        prefixes(cluster, here.stream()),
                        prefixes(cluster, internal));
    }

    private static List<IpPrefix> prefixes(
            ClusterDescriptor cluster, Stream<ContainerNetwork> networks) {
        return networks.flatMap(it -> it.prefixes(cluster.id()).stream()).toList();
    }

    /// A disconnected container may send nothing.
    private List<NftRuleset.SourceFilter> sourceFilters(NetworkMap map) {
        var next = new IdentityHashMap<Container, NftRuleset.SourceFilter>();
        List<NftRuleset.SourceFilter> all = new ArrayList<>();
        for (Container container : map.local().containers()) {
            NftRuleset.SourceFilter own = filters.get(container);
            if (own == null) {
                IpAddress ipv6 = NodeAddress.container(map.cluster().id(), container.address());
                own =
                        new NftRuleset.SourceFilter(
                                container.hostInterface(), List.of(container.address(), ipv6));
            }
            next.put(container, own);
            boolean conflict = map.local().isDisconnected(container);
            all.add(conflict ? new NftRuleset.SourceFilter(own.link(), List.of()) : own);
        }
        filters = next;
        return all;
    }
}
