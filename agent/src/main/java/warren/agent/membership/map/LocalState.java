// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import warren.agent.machine.container.AddressUse;
import warren.agent.machine.container.Container;
import warren.agent.machine.device.Device;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// What only this node knows about itself. Immutable.
///
/// @param linkMtu the tunnel MTU that the host's links allow; 0 until the tunnel runs
public record LocalState(
        List<Container> containers,
        List<Device> devices,
        AddressUse addresses,
        Vxlan vxlan,
        int linkMtu,
        LocalNetworks networks) {
    /// @param trusted the trusted subnets that this node is on
    /// @param inherited where the kernel sent VXLAN packets when this agent started
    public record Vxlan(List<IpPrefix> trusted, Map<NodeId, IpAddress> inherited) {
        static final Vxlan NONE = new Vxlan(List.of(), Map.of());
    }

    public static final LocalState NONE =
            new LocalState(
                    List.of(), List.of(), AddressUse.NONE, Vxlan.NONE, 0, LocalNetworks.NONE);

    public LocalState withContainers(Collection<Container> next) {
        return new LocalState(List.copyOf(next), devices, addresses, vxlan, linkMtu, networks);
    }

    /// Whether a container gets no routes, because another node keeps its address or another
    /// network keeps its subnet.
    public boolean isDisconnected(Container container) {
        return addresses.hasConflict(container)
                || networks.displacedAt(container.address()) != null;
    }

    /// The devices without a conflict over their address or subnet. The others are disconnected.
    public List<Device> admittedDevices() {
        return devices.stream().filter(this::isAdmitted).toList();
    }

    public boolean isAdmitted(Device device) {
        return addresses.holds(Device.allocation(device.name()), device.address())
                && networks.displacedAt(device.address()) == null;
    }

    /// The addresses of all containers and devices.
    public List<IpAddress> attachedAddresses() {
        return Stream.concat(
                        containers.stream().map(Container::address),
                        devices.stream().map(Device::address))
                .toList();
    }

    public LocalState withDevices(List<Device> next) {
        return new LocalState(containers, List.copyOf(next), addresses, vxlan, linkMtu, networks);
    }

    public LocalState withAddresses(AddressUse next) {
        return new LocalState(containers, devices, next, vxlan, linkMtu, networks);
    }

    public LocalState withVxlan(List<IpPrefix> trusted, Map<NodeId, IpAddress> inherited) {
        var next = new Vxlan(List.copyOf(trusted), Map.copyOf(inherited));
        return new LocalState(containers, devices, addresses, next, linkMtu, networks);
    }

    public LocalState withLinkMtu(int next) {
        return new LocalState(containers, devices, addresses, vxlan, next, networks);
    }

    public LocalState withNetworks(LocalNetworks next) {
        return new LocalState(containers, devices, addresses, vxlan, linkMtu, next);
    }
}
