// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.naming.names.AddressNames;
import warren.control.ConnectionSummary;
import warren.control.NodeRef;
import warren.net.IpAddress;

/// Adds up traffic by the names of its clients and servers. Pure.
final class ConnectionSummaries {
    private ConnectionSummaries() {}

    static List<ConnectionSummary> of(List<FlowCount> flows, AddressNames names) {
        Map<IpAddress, ConnectionSummary.End> ends = new HashMap<>();
        Function<IpAddress, ConnectionSummary.End> end =
                address -> ends.computeIfAbsent(address, it -> end(it, names.label(it)));
        Map<ConnectionSummary, ConnectionSummary> all = new TreeMap<>(ConnectionSummary.ORDER);
        for (FlowCount flow : flows) {
            FlowGroup group = flow.group();
            ConnectionSummary.End server = end.apply(group.server());
            IpAddress onNetwork =
                    server.kind() == ConnectionSummary.Kind.NODE ? group.client() : group.server();
            var summary =
                    new ConnectionSummary(
                            end.apply(group.client()),
                            server,
                            names.label(onNetwork).network(),
                            group.protocolName(),
                            group.port(),
                            flow.refused(),
                            flow.connections(),
                            flow.bytes() == 0 ? null : flow.bytes());
            all.merge(summary, summary, ConnectionSummaries::sum);
        }
        return List.copyOf(all.values());
    }

    static ConnectionSummary.End end(IpAddress address, AddressNames.Label label) {
        NodeRef node = label.node();
        return new ConnectionSummary.End(
                label.name(),
                label.kind(),
                address.toString(),
                node == null ? List.of() : List.of(node.name()));
    }

    /// The sums saturate, because another node may send any number.
    static ConnectionSummary sum(ConnectionSummary first, ConnectionSummary next) {
        long bytes =
                Objects.requireNonNullElse(first.bytes(), 0L)
                        + Objects.requireNonNullElse(next.bytes(), 0L);
        return new ConnectionSummary(
                union(first.client(), next.client()),
                union(first.server(), next.server()),
                first.network(),
                first.protocol(),
                first.port(),
                first.refused(),
                Math.clamp((long) first.connections() + next.connections(), 0, Integer.MAX_VALUE),
                bytes == 0 ? null : (bytes < 0 ? Long.MAX_VALUE : bytes));
    }

    /// Both ends keep the addresses of the first flow, so that `warren why` can repeat that flow.
    private static ConnectionSummary.End union(
            ConnectionSummary.End first, ConnectionSummary.End next) {
        if (first.nodes().containsAll(next.nodes())) {
            return first;
        }
        return new ConnectionSummary.End(
                first.name(),
                first.kind(),
                first.address(),
                Stream.concat(first.nodes().stream(), next.nodes().stream()).sorted().toList());
    }
}
