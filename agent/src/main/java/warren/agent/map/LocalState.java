// SPDX-License-Identifier: Apache-2.0
package warren.agent.map;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import warren.agent.container.AddressUse;
import warren.agent.container.Container;
import warren.agent.device.Device;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// What only this node knows about itself. Immutable.
///
/// @param trusted the trusted subnets that this node is on
/// @param inheritedVxlan where the kernel sent VXLAN packets when this agent started
/// @param linkMtu the tunnel MTU that the host's links allow; 0 until the tunnel runs
public record LocalState(
        List<Container> containers,
        List<Device> devices,
        AddressUse addresses,
        List<IpPrefix> trusted,
        Map<NodeId, IpAddress> inheritedVxlan,
        int linkMtu) {
    public static final LocalState NONE =
            new LocalState(List.of(), List.of(), AddressUse.NONE, List.of(), Map.of(), 0);

    public LocalState withContainers(Collection<Container> next) {
        return new LocalState(
                List.copyOf(next), devices, addresses, trusted, inheritedVxlan, linkMtu);
    }

    /// The devices without an address conflict. The others are disconnected.
    public List<Device> admittedDevices() {
        return devices.stream().filter(this::isAdmitted).toList();
    }

    public boolean isAdmitted(Device device) {
        return addresses.holds(Device.allocation(device.name()), device.address());
    }

    /// The addresses of all containers and devices.
    public List<IpAddress> attachedAddresses() {
        return Stream.concat(
                        containers.stream().map(Container::address),
                        devices.stream().map(Device::address))
                .toList();
    }

    public LocalState withDevices(List<Device> next) {
        return new LocalState(
                containers, List.copyOf(next), addresses, trusted, inheritedVxlan, linkMtu);
    }

    public LocalState withAddresses(AddressUse next) {
        return new LocalState(containers, devices, next, trusted, inheritedVxlan, linkMtu);
    }

    public LocalState withVxlan(List<IpPrefix> subnets, Map<NodeId, IpAddress> inherited) {
        return new LocalState(
                containers,
                devices,
                addresses,
                List.copyOf(subnets),
                Map.copyOf(inherited),
                linkMtu);
    }

    public LocalState withLinkMtu(int next) {
        return new LocalState(containers, devices, addresses, trusted, inheritedVxlan, next);
    }
}
