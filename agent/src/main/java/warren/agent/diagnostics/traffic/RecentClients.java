// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.access.NetworkChoice;
import warren.agent.naming.names.AddressNames;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.control.ClientReport;
import warren.control.ConnectionSummary;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.net.IpAddress;

/// Finds the entries that a rule needs to admit the recent clients of a name. Thread-safe; blocks.
record RecentClients(NetworkChoice choice, TrafficSurvey survey) {
    private static final Comparator<ClientReport.Entry> ORDER =
            Comparator.comparing(ClientReport.Entry::client)
                    .thenComparingInt(ClientReport.Entry::port)
                    .thenComparing(ClientReport.Entry::protocol);

    /// Without a network in the request, the name or `*` stands for its containers on all networks.
    ClientReport collect(String name, @Nullable String network) throws RefusedException {
        choice.awaitFirstSync();
        AddressNames names = choice.names().addresses();
        boolean isAll = name.equals(AppliedRule.DEFAULT);
        ContainerNetwork only = network == null ? null : choice.parse(network);
        List<IpAddress> servers =
                containersOn(only, isAll ? names.known().all() : names.known().find(name), names);
        if (servers.isEmpty()) {
            throw whyNoServer(name, only, names).refusal();
        }
        TrafficSurvey.Result seen = trafficOf(servers, names);
        Map<IpAddress, List<FlowCount>> inbound =
                seen.flows().stream()
                        .filter(it -> !isFromOwnHost(it.group(), names))
                        .filter(it -> !names.known().isOfDepartedNode(it.group().client()))
                        .filter(it -> isBelieved(it, names))
                        .collect(Collectors.groupingBy(it -> it.group().server()));
        List<ClientReport.Server> all = new ArrayList<>();
        servers.stream()
                .collect(
                        Collectors.groupingBy(
                                it -> names.label(it).network(), TreeMap::new, Collectors.toList()))
                .forEach(
                        (title, own) ->
                                all.addAll(
                                        isAll
                                                ? wholeNetwork(title, own, inbound, names)
                                                : List.of(
                                                        server(name, title, own, inbound, names))));
        return new ClientReport(all, seen.missing());
    }

    private static Diagnosis whyNoServer(
            String name, @Nullable ContainerNetwork only, AddressNames names) {
        boolean isAll = name.equals(AppliedRule.DEFAULT);
        if (!isAll && names.known().find(name).isEmpty()) {
            return names.known().unknown(name);
        }
        return Diagnosis.of(
                        "no container or device%s is on %s"
                                .formatted(
                                        isAll ? "" : " named " + name,
                                        only == null
                                                ? "a Warren network"
                                                : "network " + names.networkOf(only)))
                .fix("list the names and networks", "warren containers");
    }

    /// @param network null for all networks
    private List<IpAddress> containersOn(
            @Nullable ContainerNetwork network,
            Collection<IpAddress> addresses,
            AddressNames names) {
        OverlayNetwork overlay = choice.core().cluster().network();
        return addresses.stream()
                .filter(it -> names.label(it).kind() != ConnectionSummary.Kind.NODE)
                .filter(it -> network == null || network.equals(overlay.around(it)))
                .toList();
    }

    private TrafficSurvey.Result trafficOf(List<IpAddress> servers, AddressNames names) {
        // A device has no table, so its clients' nodes have to be asked.
        if (servers.stream()
                .anyMatch(it -> names.label(it).kind() == ConnectionSummary.Kind.DEVICE)) {
            return survey.run(survey.allNodes(), null, names.known());
        }
        Map<NodeId, List<IpAddress>> tables = names.known().byNode(servers);
        return survey.run(tables.keySet(), tables, names.known());
    }

    /// A worker must not write itself into a rule by claiming to be a client. Only a device has no
    /// table of its own to confirm that.
    private boolean isBelieved(FlowCount flow, AddressNames names) {
        NetworkMap map = choice.core().map().get();
        return flow.source() != FlowCount.Source.CLIENT
                || !map.isOtherWorker(map.nodeAt(flow.group().client()))
                || names.label(flow.group().server()).kind() == ConnectionSummary.Kind.DEVICE;
    }

    /// No rule applies to the connections of a container's own host.
    private static boolean isFromOwnHost(FlowGroup flow, AddressNames names) {
        AddressNames.Label client = names.label(flow.client());
        return client.kind() == ConnectionSummary.Kind.NODE
                && Objects.equals(client.node(), names.label(flow.server()).node());
    }

    /// One element for each name that has clients, and finally one for `*`.
    private static List<ClientReport.Server> wholeNetwork(
            String network,
            List<IpAddress> containers,
            Map<IpAddress, List<FlowCount>> inbound,
            AddressNames names) {
        Set<String> serverNames = new TreeSet<>();
        List<FlowCount> toUnnamed = new ArrayList<>();
        for (IpAddress each : containers) {
            List<FlowCount> flows = inbound.getOrDefault(each, List.of());
            String name = flows.isEmpty() ? null : names.subjectName(each);
            if (name == null) {
                toUnnamed.addAll(flows);
            } else {
                serverNames.add(name);
            }
        }
        List<ClientReport.Server> all = new ArrayList<>();
        for (String name : serverNames) {
            List<IpAddress> named =
                    names.known().find(name).stream()
                            .filter(it -> names.label(it).network().equals(network))
                            .toList();
            all.add(server(name, network, named, inbound, names));
        }
        List<FlowCount> cutOff = toUnnamed.stream().filter(it -> !it.refused()).toList();
        all.add(
                new ClientReport.Server(
                        AppliedRule.DEFAULT,
                        network,
                        ends(containers, names),
                        List.of(),
                        List.of(),
                        ConnectionSummaries.of(cutOff, names),
                        List.of()));
        return all;
    }

    private static ClientReport.Server server(
            String name,
            String network,
            List<IpAddress> containers,
            Map<IpAddress, List<FlowCount>> inbound,
            AddressNames names) {
        Set<ClientReport.Entry> entries = new TreeSet<>(ORDER);
        Set<IpAddress> members = Set.copyOf(containers);
        Set<String> clients = new HashSet<>();
        List<FlowCount> unnamed = new ArrayList<>();
        List<FlowCount> refused = new ArrayList<>();
        for (IpAddress container : containers) {
            for (FlowCount each : inbound.getOrDefault(container, List.of())) {
                FlowGroup flow = each.group();
                // Replicas may swap their roles, so they are admitted by their common name.
                String client =
                        members.contains(flow.client())
                                ? name
                                : names.ruleName(flow.client(), container);
                if (each.refused()) {
                    refused.add(each);
                } else if (client == null || flow.port() == 0) {
                    unnamed.add(each);
                } else {
                    clients.add(names.label(flow.client()).name());
                    entries.add(new ClientReport.Entry(client, flow.port(), flow.protocolName()));
                }
            }
        }
        List<String> namesakes =
                entries.stream()
                        .map(ClientReport.Entry::client)
                        .distinct()
                        .flatMap(it -> names.known().find(it).stream())
                        .map(names::label)
                        .filter(it -> it.network().equals(network) && !clients.contains(it.name()))
                        .map(AddressNames.Label::name)
                        .distinct()
                        .sorted()
                        .toList();
        return new ClientReport.Server(
                name,
                network,
                ends(containers, names),
                List.copyOf(entries),
                namesakes,
                ConnectionSummaries.of(unnamed, names),
                ConnectionSummaries.of(refused, names));
    }

    private static List<ConnectionSummary.End> ends(
            List<IpAddress> containers, AddressNames names) {
        return containers.stream().map(it -> ConnectionSummaries.end(it, names.label(it))).toList();
    }
}
