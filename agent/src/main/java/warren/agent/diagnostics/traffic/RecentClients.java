// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.access.NetworkChoice;
import warren.agent.naming.names.AddressNames;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.OverlayNetwork;
import warren.control.ClientReport;
import warren.control.ConnectionSummary;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.net.IpAddress;

/// Collects the traffic from which `warren access suggest` derives the rules for a name.
/// Thread-safe; blocks.
record RecentClients(NetworkChoice choice, TrafficSurvey survey) {

    /// How long a server may take to run again, and still count as restarted.
    private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// Without a network in the request, the name or `*` stands for its containers on all networks.
    ClientReport collect(String name, @Nullable String network) throws RefusedException {
        choice.awaitFirstSync();
        AddressNames names = choice.names().addresses();
        ContainerNetwork only = network == null ? null : choice.parse(network);
        List<IpAddress> servers =
                containersOn(
                        only, isAll(name) ? names.known().all() : names.known().find(name), names);
        if (servers.isEmpty()) {
            throw whyNoServer(name, only, names).refusal();
        }
        return report(name, servers, trafficOf(servers, names));
    }

    private static boolean isAll(String name) {
        return name.equals(AppliedRule.DEFAULT);
    }

    private ClientReport report(String name, List<IpAddress> servers, TrafficSurvey.Result seen) {
        AddressNames names = seen.names();
        var inbound =
                new InboundTraffic(
                        names,
                        relevant(seen.flows(), names),
                        relevant(seen.ofFormerClients(), names),
                        seen.unconfirmed());
        List<ClientReport.Server> all = new ArrayList<>();
        servers.stream()
                .collect(
                        Collectors.groupingBy(
                                it -> names.label(it).network(), TreeMap::new, Collectors.toList()))
                .forEach(
                        (title, own) ->
                                all.addAll(
                                        isAll(name)
                                                ? inbound.wholeNetwork(title, own)
                                                : List.of(inbound.server(name, title, own))));
        Set<String> stopped = names.stoppedSince(choice.core().host().nanoTime() - RESTART_NANOS);
        return new ClientReport(
                all,
                seen.missing(),
                servers.stream()
                        .filter(names.known()::hasOwnTable)
                        .map(it -> names.label(it).name())
                        .filter(stopped::contains)
                        .distinct()
                        .sorted()
                        .toList());
    }

    private static Diagnosis whyNoServer(
            String name, @Nullable ContainerNetwork only, AddressNames names) {
        if (!isAll(name) && names.known().find(name).isEmpty()) {
            return names.known().unknown(name);
        }
        return Diagnosis.of(
                        "no container or device%s is on %s"
                                .formatted(
                                        isAll(name) ? "" : " named " + name,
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
        boolean hasDevice =
                servers.stream()
                        .anyMatch(it -> names.label(it).kind() == ConnectionSummary.Kind.DEVICE);
        TrafficSurvey.Check check = TrafficSurvey.Check.ALL_CLIENTS;
        return hasDevice
                ? survey.ofAllNodes(names.known(), null, check)
                : survey.ofContainers(names.known(), servers, check);
    }

    /// By the address of the server.
    private Map<IpAddress, List<FlowCount>> relevant(List<FlowCount> flows, AddressNames names) {
        return flows.stream()
                .filter(it -> !isFromOwnHost(it.group(), names))
                .filter(it -> !names.known().isOfDepartedNode(it.group().client()))
                .filter(it -> isBelieved(it, names))
                .collect(Collectors.groupingBy(it -> it.group().server()));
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
}
