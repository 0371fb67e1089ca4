// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.NodeNetwork;
import warren.control.text.NameHash;
import warren.net.IpAddress;

/// The rules of containers and devices, with addresses in place of names. Each IPv4 address also
/// stands for its IPv6 address. Immutable.
///
/// @param local the admitted addresses that are on this node, so that no other node may use them
/// @param quarantined this node's addresses that may not send to other nodes
/// @param pending the containers that are closed until the agent knows their rules. They have no
///     permits, and are not among the targets, so that they need no chain of their own
/// @param limited the devices with a limited reach. Their permits list destinations
public record AccessFilters(
        List<Target> targets,
        List<IpAddress> local,
        List<IpAddress> quarantined,
        List<Target> pending,
        List<Target> limited) {
    public static final AccessFilters NONE =
            new AccessFilters(List.of(), List.of(), List.of(), List.of(), List.of());

    /// A container or device with a rule.
    public record Target(String link, IpAddress address, List<Permit> permits) {
        public boolean isDevice() {
            return link.equals(NodeNetwork.DEVICE_LINK);
        }

        /// Names the target's chain and counter. All devices share one link.
        public static String id(String link, IpAddress address) {
            return link.equals(NodeNetwork.DEVICE_LINK)
                    ? link + Integer.toHexString((int) address.low())
                    : link;
        }

        String id() {
            return id(link, address);
        }
    }

    /// @param clients null for any
    /// @param protocols `tcp`, `udp` or both; empty for all traffic, whatever the ports
    public record Permit(
            @Nullable Clients clients, List<String> protocols, int firstPort, int lastPort) {
        /// The addresses of the clients; null for any.
        public @Nullable List<IpAddress> sources() {
            return clients == null ? null : clients.addresses();
        }

        /// @param other the client for an access rule, and the server for a device's reach
        public boolean admits(IpAddress other, FlowGroup flow) {
            boolean atPort =
                    protocols.isEmpty()
                            || (protocols.contains(flow.protocolName())
                                    && firstPort <= flow.port()
                                    && flow.port() <= lastPort);
            return atPort && (clients == null || clients.addresses().contains(other));
        }

        public boolean hasSamePortsAs(Permit other) {
            return protocols.equals(other.protocols)
                    && firstPort == other.firstPort
                    && lastPort == other.lastPort;
        }
    }

    /// Changes whenever the filters do. The next agent compares it with the [LoadedRuleset].
    String digest() {
        return NameHash.of(toString(), 32);
    }
}
