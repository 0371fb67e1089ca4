// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.device.Device;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Capability;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WorkerLimits;
import warren.control.ClusterContainer;
import warren.control.ClusterContainer.Kind;
import warren.control.DeviceReport;
import warren.control.NodeRef;
import warren.net.IpAddress;

/// Lists the cluster's containers from the names that gossip has delivered, without asking any
/// node.
final class ContainerList {

    private static final String UNKNOWN = "unknown";
    private static final Comparator<ClusterContainer> ORDER =
            Comparator.comparing(ClusterContainer::name)
                    .thenComparing(ClusterContainer::node)
                    .thenComparing(ClusterContainer::address);

    private final NetworkMap map;
    private final NetworkTable networks;
    private final NameTable table;
    private final Map<ContainerNetwork, String> networkNames = new HashMap<>();

    ContainerList(NetworkMap map, NetworkTable networks, NameTable table) {
        this.table = table;
        this.map = map;
        this.networks = networks;
    }

    /// Sorted by name, then by node.
    List<ClusterContainer> of(LocalNames local, Map<NodeId, List<NamedAddress>> published) {
        List<ClusterContainer> all = new ArrayList<>();
        for (Container container : local.containers().values()) {
            String name = container.isUnnamed() ? "" : container.title();
            IpAddress address = container.address();
            String state =
                    state(
                            local.starting().contains(address),
                            container.names().availability().healthy());
            boolean passes = container.names().availability().passesHealthCheck();
            all.add(
                    entry(
                            name,
                            map.own(),
                            address,
                            state,
                            container.readiness(),
                            passes,
                            new PublishedContainer(
                                    address,
                                    local.encoded().getOrDefault(address, List.of()).stream()
                                            .map(NamedAddress::name)
                                            .toList()),
                            container.isExposed() ? Kind.EXPOSED : Kind.CONTAINER));
        }

        for (Device device : local.devices().values()) { // as other nodes list them
            all.add(
                    entry(
                            device.name(),
                            map.own(),
                            device.address(),
                            state(false, true),
                            Readiness.READY,
                            false,
                            new PublishedContainer(
                                    device.address(), List.of(NamedAddress.ofTitle(device.name()))),
                            Kind.DEVICE));
        }
        for (Member peer : map.peers()) {
            // Not the table's object, which would keep every node's decoded names in memory.
            var names = new NodeNames(peer.id(), published.getOrDefault(peer.id(), List.of()));
            for (PublishedContainer each : names.containers().values()) {
                if (peer.id().equals(map.owner(each.address()))
                        && !each.isNode(peer.record().name())) {
                    all.add(remote(peer, each, names.kindOf(each.address())));
                }
            }
        }
        all.sort(ORDER);
        return all;
    }

    /// Includes the devices of forgotten nodes, because such a node may still serve them.
    DeviceReport devices(LocalNames local, Map<NodeId, List<NamedAddress>> published) {
        List<DeviceReport.Device> all = new ArrayList<>();
        List<NodeRef> outdated = new ArrayList<>();
        local.devices().values().forEach(it -> all.add(device(it.name(), map.own(), it.address())));
        for (Member peer : map.tunnelPeers()) {
            List<NamedAddress> names = published.getOrDefault(peer.id(), List.of());
            if (!peer.record().supports(Capability.NETWORK_RULES)) {
                outdated.add(new NodeRef(peer.record().name(), peer.id().toString()));
            }
            Set<IpAddress> marked = DeviceMarker.decode(names);
            var named =
                    PublishedContainer.decode(
                            names.stream().filter(it -> marked.contains(it.address())).toList());
            for (IpAddress address :
                    marked) { // the address stands in for a name that gossip has omitted
                String name =
                        Optional.ofNullable(named.get(address))
                                .map(PublishedContainer::title)
                                .orElse(address.toString());
                all.add(device(name, peer.record(), address));
            }
        }
        all.sort(
                Comparator.comparing(DeviceReport.Device::name)
                        .thenComparing(DeviceReport.Device::gateway)
                        .thenComparing(DeviceReport.Device::network));
        return new DeviceReport(all, outdated);
    }

    private DeviceReport.Device device(String name, NodeRecord gateway, IpAddress address) {
        return new DeviceReport.Device(
                name,
                gateway.name(),
                gateway.id().toString(),
                networkName(address),
                address.toString());
    }

    private String networkName(IpAddress address) {
        return networkNames.computeIfAbsent(
                map.cluster().network().around(address), networks::title);
    }

    private ClusterContainer remote(Member peer, PublishedContainer container, Kind kind) {
        return entry(
                Objects.requireNonNullElse(container.title(), ""),
                peer.record(),
                container.address(),
                peer.state() == MemberState.DEAD
                        ? UNKNOWN
                        : state(container.awaitsNames(), container.isHealthy()),
                container.readiness(),
                container.passesHealthCheck(),
                container,
                kind);
    }

    private static String state(boolean starting, boolean healthy) {
        if (starting) {
            return "starting";
        }
        return healthy ? "running" : "unhealthy";
    }

    private ClusterContainer entry(
            String name,
            NodeRecord node,
            IpAddress address,
            String state,
            Readiness readiness,
            boolean passes,
            PublishedContainer published,
            Kind kind) {
        String network = networkName(address);
        WorkerLimits limits = node.content().limits();
        List<String> hidden =
                published.dnsNames().stream()
                        .filter(it -> limits != null && !limits.allows(it))
                        .toList();
        Map<Boolean, List<String>> names =
                published.dnsNames().stream()
                        .filter(it -> !hidden.contains(it))
                        .collect(Collectors.partitioningBy(it -> table.isSuperseded(it, address)));
        boolean known = !state.equals(UNKNOWN);
        return new ClusterContainer(
                name,
                node.name(),
                node.id().toString(),
                network,
                address.toString(),
                state,
                known ? readiness.label() : UNKNOWN,
                known && passes && readiness == Readiness.READY,
                names.getOrDefault(false, List.of()),
                Stream.concat(
                                published.withheldNames().stream(),
                                names.getOrDefault(true, List.of()).stream())
                        .sorted()
                        .toList(),
                hidden,
                kind);
    }
}
