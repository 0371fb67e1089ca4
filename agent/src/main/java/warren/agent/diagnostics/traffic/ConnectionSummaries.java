// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.naming.names.AddressNames;
import warren.control.ConnectionSummary;
import warren.control.NodeRef;
import warren.net.IpAddress;

/// Adds up traffic by the names of its clients and servers. Pure.
final class ConnectionSummaries {
    private record Key(
            String client,
            String server,
            String network,
            int port,
            String protocol,
            boolean refused,
            ConnectionSummary.Kind clientKind,
            ConnectionSummary.Kind serverKind) {}

    private static final Comparator<Key> ORDER =
            Comparator.comparing(Key::client)
                    .thenComparing(Key::server)
                    .thenComparing(Key::network)
                    .thenComparingInt(Key::port)
                    .thenComparing(Key::protocol)
                    .thenComparing(Key::refused);

    private ConnectionSummaries() {}

    static List<ConnectionSummary> of(List<FlowCount> flows, AddressNames names) {
        Map<Key, List<FlowCount>> byName =
                flows.stream().collect(Collectors.groupingBy(it -> key(it, names)));
        return byName.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(ORDER))
                .map(it -> summary(it.getKey(), it.getValue(), names))
                .toList();
    }

    private static Key key(FlowCount flow, AddressNames names) {
        FlowGroup group = flow.group();
        AddressNames.Label client = names.label(group.client());
        AddressNames.Label server = names.label(group.server());
        return new Key(
                client.name(),
                server.name(),
                server.kind() == ConnectionSummary.Kind.NODE ? client.network() : server.network(),
                group.port(),
                group.protocolName(),
                flow.refused(),
                client.kind(),
                server.kind());
    }

    private static ConnectionSummary summary(Key key, List<FlowCount> flows, AddressNames names) {
        FlowCount total = flows.stream().reduce(FlowCount::plus).orElseThrow();
        return new ConnectionSummary(
                end(flows, FlowGroup::client, names),
                end(flows, FlowGroup::server, names),
                key.network,
                key.protocol,
                key.port,
                key.refused,
                total.connections(),
                total.bytes() == 0 ? null : total.bytes());
    }

    /// Both ends have the addresses of the first flow, so that `warren why` can repeat that flow.
    private static ConnectionSummary.End end(
            List<FlowCount> flows, Function<FlowGroup, IpAddress> side, AddressNames names) {
        Set<String> nodes = new TreeSet<>();
        for (FlowCount each : flows) {
            NodeRef node = names.label(side.apply(each.group())).node();
            if (node != null) {
                nodes.add(node.name());
            }
        }
        IpAddress first = side.apply(flows.getFirst().group());
        AddressNames.Label label = names.label(first);
        return new ConnectionSummary.End(
                label.name(), label.kind(), first.toString(), List.copyOf(nodes));
    }
}
