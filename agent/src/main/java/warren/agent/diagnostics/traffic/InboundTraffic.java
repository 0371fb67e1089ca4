// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.naming.names.AddressNames;
import warren.control.ClientReport;
import warren.control.ConnectionSummary;
import warren.net.IpAddress;

/// Finds the entries that a server's rule needs to admit its recent clients. Not thread-safe.
///
/// @param flows by the address of the server
/// @param ofFormerClients likewise
/// @param unconfirmed see [TrafficSurvey.Result]
record InboundTraffic(
        AddressNames names,
        Map<IpAddress, List<FlowCount>> flows,
        Map<IpAddress, List<FlowCount>> ofFormerClients,
        Set<FlowGroup> unconfirmed) {
    private static final Comparator<ClientReport.Entry> ORDER =
            Comparator.comparing(ClientReport.Entry::client)
                    .thenComparingInt(ClientReport.Entry::port)
                    .thenComparing(ClientReport.Entry::protocol);

    /// One element for each name that has clients, and finally one for `*`.
    List<ClientReport.Server> wholeNetwork(String network, List<IpAddress> containers) {
        Set<IpAddress> running = Set.copyOf(containers);
        Set<String> serverNames = new TreeSet<>();
        List<FlowCount> toUnnamed = new ArrayList<>();
        for (IpAddress each : containers) {
            boolean hasClients = flows.containsKey(each) || ofFormerClients.containsKey(each);
            String name = hasClients ? names.forRules().subjectName(each) : null;
            if (name == null) {
                toUnnamed.addAll(flows.getOrDefault(each, List.of()));
            } else {
                serverNames.add(name);
            }
        }
        List<ClientReport.Server> all = new ArrayList<>();
        for (String name : serverNames) {
            all.add(
                    server(
                            name,
                            network,
                            names.known().find(name).stream().filter(running::contains).toList()));
        }
        List<FlowCount> cutOff = toUnnamed.stream().filter(it -> !it.refused()).toList();
        all.add(
                new ClientReport.Server(
                        AppliedRule.DEFAULT,
                        null,
                        network,
                        ends(containers.stream()),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        ConnectionSummaries.of(cutOff, names),
                        List.of()));
        return all;
    }

    ClientReport.Server server(String name, String network, List<IpAddress> containers) {
        var found = new Clients(name, Set.copyOf(containers));
        for (IpAddress each : containers) {
            flows.getOrDefault(each, List.of()).forEach(found::add);
            ofFormerClients.getOrDefault(each, List.of()).forEach(found::addFormer);
        }
        List<String> namesakes =
                found.entries.stream()
                        .map(ClientReport.Entry::client)
                        .distinct()
                        .flatMap(it -> names.known().find(it).stream())
                        .filter(it -> !found.servers.contains(it))
                        .map(names::label)
                        .filter(
                                it ->
                                        it.network().equals(network)
                                                && !found.labels.contains(it.name()))
                        .map(AddressNames.Label::name)
                        .distinct()
                        .sorted()
                        .toList();
        List<String> qualified =
                containers.stream()
                        .flatMap(it -> Stream.ofNullable(names.forRules().qualified(name, it)))
                        .distinct()
                        .toList();
        return new ClientReport.Server(
                name,
                qualified.size() == 1 ? qualified.getFirst() : null,
                network,
                ends(containers.stream()),
                ends(
                        containers.stream()
                                .flatMap(names.forRules()::sharingNames)
                                .distinct()
                                .filter(it -> !found.servers.contains(it))),
                List.copyOf(found.entries),
                List.copyOf(found.possible),
                namesakes,
                ConnectionSummaries.of(found.unnamed, names),
                ConnectionSummaries.of(found.refused, names));
    }

    private List<ConnectionSummary.End> ends(Stream<IpAddress> containers) {
        return containers.map(it -> ConnectionSummaries.end(it, names.label(it))).toList();
    }

    /// Sorts the traffic to one name into the lists of a [ClientReport.Server].
    private final class Clients {
        final String name;
        final Set<IpAddress> servers;
        final Set<ClientReport.Entry> entries = new TreeSet<>(ORDER);
        final Set<ClientReport.Entry> possible = new TreeSet<>(ORDER);
        final Set<String> labels = new HashSet<>();
        final List<FlowCount> unnamed = new ArrayList<>();
        final List<FlowCount> refused = new ArrayList<>();

        Clients(String name, Set<IpAddress> servers) {
            this.name = name;
            this.servers = servers;
        }

        void add(FlowCount each) {
            FlowGroup flow = each.group();
            // Replicas may swap their roles, so they are admitted by their common name.
            String client =
                    servers.contains(flow.client())
                            ? name
                            : names.forRules().ruleName(flow.client(), flow.server());
            if (each.refused()) {
                refused.add(each);
            } else if (client != null && flow.port() != 0) {
                labels.add(names.label(flow.client()).name());
                (unconfirmed.contains(flow) ? possible : entries).add(entry(client, flow));
            } else if (names.label(flow.client()).kind() != ConnectionSummary.Kind.UNKNOWN
                    || !addFormer(each)) {
                unnamed.add(each);
            }
        }

        /// Returns whether any container that has had the client's address has a name.
        @CanIgnoreReturnValue
        boolean addFormer(FlowCount each) {
            FlowGroup flow = each.group();
            List<Optional<String>> owners =
                    names.forRules().formerRuleNames(flow.client(), flow.server());
            List<String> clients =
                    flow.port() == 0
                            ? List.of()
                            : owners.stream().flatMap(Optional::stream).toList();
            labels.addAll(clients);
            clients.forEach(it -> (owners.size() == 1 ? entries : possible).add(entry(it, flow)));
            return !clients.isEmpty();
        }

        private static ClientReport.Entry entry(String client, FlowGroup flow) {
            return new ClientReport.Entry(client, flow.port(), flow.protocolName());
        }
    }
}
