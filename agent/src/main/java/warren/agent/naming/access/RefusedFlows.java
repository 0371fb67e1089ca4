// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.NodeAddress;
import warren.net.IpAddress;

/// Lists the attempts that this node has refused in the last two minutes. Thread-safe.
///
/// @param admissions those in force
public record RefusedFlows(LiveMap map, PacketFilter filter, Supplier<Admissions> admissions) {
    /// Containers and devices have their IPv4 addresses, and this host has its node address. Omits
    /// what the rules admit by now, because the first packet of a new client can arrive before its
    /// grant.
    ///
    /// @return see [PacketFilter#refusals]
    public Map<FlowGroup, Long> read() throws IOException {
        Map<FlowGroup, Long> recorded = filter.refusals();
        if (recorded.isEmpty()) {
            return Map.of();
        }
        NetworkMap now = map.get();
        IpAddress self = NodeAddress.of(now.cluster().id(), now.own().id());
        AccessFilters filters = admissions.get().filters();
        Map<IpAddress, AccessFilters.Target> targets = byAddress(filters.targets());
        Map<IpAddress, AccessFilters.Target> limited = byAddress(filters.limited());
        Map<FlowGroup, Long> all = new LinkedHashMap<>();
        for (var refusal : recorded.entrySet()) {
            FlowGroup each = refusal.getKey();
            IpAddress client = now.inOverlay(each.client());
            IpAddress server = now.inOverlay(each.server());
            if (client == null) {
                continue;
            }
            if (server == null
                    || server.equals(self)
                    || server.equals(now.local().addresses().host())) {
                all.put(each.between(client, self), refusal.getValue());
            } else if (!admits(
                    targets.get(server), limited.get(client), each.between(client, server))) {
                all.put(each.between(client, server), refusal.getValue());
            }
        }
        return all;
    }

    private static Map<IpAddress, AccessFilters.Target> byAddress(List<AccessFilters.Target> all) {
        return all.stream()
                .collect(
                        Collectors.toMap(
                                AccessFilters.Target::address, it -> it, (first, _) -> first));
    }

    /// Whether the server's rule and the client's reach both admit the flow now. If the rule or its
    /// container is gone, the refusal stays listed.
    private static boolean admits(
            AccessFilters.@Nullable Target server,
            AccessFilters.@Nullable Target client,
            FlowGroup flow) {
        return (server != null || client != null)
                && (server == null
                        || server.permits().stream().anyMatch(it -> it.admits(flow.client(), flow)))
                && (client == null
                        || client.permits().stream()
                                .anyMatch(it -> it.admits(flow.server(), flow)));
    }
}
