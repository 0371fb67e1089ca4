// SPDX-License-Identifier: Apache-2.0
package warren.agent.map;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import warren.agent.container.AddressUse;
import warren.agent.container.Container;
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
        AddressUse addresses,
        List<IpPrefix> trusted,
        Map<NodeId, IpAddress> inheritedVxlan,
        int linkMtu) {
    public static final LocalState NONE =
            new LocalState(List.of(), AddressUse.NONE, List.of(), Map.of(), 0);

    public LocalState withContainers(Collection<Container> next) {
        return new LocalState(List.copyOf(next), addresses, trusted, inheritedVxlan, linkMtu);
    }

    public LocalState withAddresses(AddressUse next) {
        return new LocalState(containers, next, trusted, inheritedVxlan, linkMtu);
    }

    public LocalState withVxlan(List<IpPrefix> subnets, Map<NodeId, IpAddress> inherited) {
        return new LocalState(
                containers, addresses, List.copyOf(subnets), Map.copyOf(inherited), linkMtu);
    }

    public LocalState withLinkMtu(int next) {
        return new LocalState(containers, addresses, trusted, inheritedVxlan, next);
    }
}
