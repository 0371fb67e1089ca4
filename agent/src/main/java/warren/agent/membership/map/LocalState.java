// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AddressUse;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.Protection;
import warren.agent.machine.device.Device;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// What only this node knows about itself. Immutable.
///
/// @param devices a device on several networks appears once for each
/// @param linkMtu the tunnel MTU that the host's links allow; 0 until the tunnel runs
public record LocalState(
        List<Container> containers,
        List<Device> devices,
        List<ExposedMachine> exposed,
        AddressUse addresses,
        Vxlan vxlan,
        int linkMtu,
        LocalNetworks networks,
        Protections protections) {
    /// @param trusted the trusted subnets that this node is on
    /// @param inherited where the kernel sent VXLAN packets when this agent started
    public record Vxlan(List<IpPrefix> trusted, Map<NodeId, IpAddress> inherited) {
        static final Vxlan NONE = new Vxlan(List.of(), Map.of());
    }

    public static final LocalState NONE =
            new LocalState(
                    List.of(),
                    List.of(),
                    List.of(),
                    AddressUse.NONE,
                    Vxlan.NONE,
                    0,
                    LocalNetworks.NONE,
                    Protections.NONE);

    public LocalState withContainers(Collection<Container> next) {
        List<Container> all = List.copyOf(next);
        return new LocalState(
                all,
                devices,
                exposed,
                addresses,
                vxlan,
                linkMtu,
                networks,
                protections.next(networks.rules(), all));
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
        return addresses.holds(device.allocation(), device.address())
                && networks.displacedAt(device.address()) == null;
    }

    /// The addresses of all containers and devices.
    public List<IpAddress> attachedAddresses() {
        return Stream.concat(
                        containers.stream().map(Container::address),
                        devices.stream().map(Device::address))
                .toList();
    }

    public Protection protection(Container container) {
        return protections.of(container);
    }

    /// Whether [#restricted] may have elements. Cheaper than that method.
    public boolean mayHaveRules() {
        return !networks.rules().isEmpty()
                || containers.stream().anyMatch(it -> it.rule() != null)
                || devices.stream().anyMatch(it -> it.reach() != null);
    }

    public List<Restricted> restricted() {
        return Stream.concat(
                        containers.stream().map(it -> Restricted.of(it, protections)),
                        devices.stream().map(it -> Restricted.of(it, protections)))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Null unless the container forwards to an exposed machine.
    public @Nullable ExposedMachine machineBehind(Container container) {
        return container.isExposed()
                ? exposed.stream()
                        .filter(it -> it.key().equals(container.name()))
                        .findFirst()
                        .orElse(null)
                : null;
    }

    public LocalState withExposed(List<ExposedMachine> next) {
        return new LocalState(
                containers, devices, next, addresses, vxlan, linkMtu, networks, protections);
    }

    public LocalState withDevices(List<Device> next) {
        return new LocalState(
                containers,
                List.copyOf(next),
                exposed,
                addresses,
                vxlan,
                linkMtu,
                networks,
                protections);
    }

    public LocalState withAddresses(AddressUse next) {
        return new LocalState(
                containers, devices, exposed, next, vxlan, linkMtu, networks, protections);
    }

    public LocalState withVxlan(List<IpPrefix> trusted, Map<NodeId, IpAddress> inherited) {
        var next = new Vxlan(List.copyOf(trusted), Map.copyOf(inherited));
        return new LocalState(
                containers, devices, exposed, addresses, next, linkMtu, networks, protections);
    }

    public LocalState withLinkMtu(int next) {
        return new LocalState(
                containers, devices, exposed, addresses, vxlan, next, networks, protections);
    }

    public LocalState withNetworks(LocalNetworks next) {
        return new LocalState(
                containers,
                devices,
                exposed,
                addresses,
                vxlan,
                linkMtu,
                next,
                protections.next(next.rules(), containers));
    }
}
