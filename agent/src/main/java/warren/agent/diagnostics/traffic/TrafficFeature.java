// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.machine.container.AccessRule;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.Registry;
import warren.agent.naming.access.NetworkChoice;
import warren.agent.naming.access.RefusedFlows;
import warren.agent.naming.names.KnownAddresses;
import warren.control.ConnectionReport;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.net.IpAddress;

/// Implements `warren connections`, and collects the traffic for `warren access suggest`.
/// Thread-safe; its routes block.
public final class TrafficFeature implements Feature {
    private final NetworkChoice choice;
    private final TrafficSurvey survey;
    private final TrafficPages pages;

    public TrafficFeature(DiagnosticClient client, NetworkChoice choice, RefusedFlows refusals) {
        var reader = new TrafficReader(client, refusals, choice.names()::addresses);
        this.choice = choice;
        this.survey =
                new TrafficSurvey(new TrafficFetcher(client, reader), choice.names()::addresses);
        this.pages = new TrafficPages(reader);
    }

    @Override
    public void register(Registry registry) {
        var clients = new RecentClients(choice, survey);
        registry.addRoute(Routes.CONNECTIONS, request -> list(request.name()));
        registry.addRoute(
                Routes.RECENT_CLIENTS,
                request ->
                        clients.collect(AccessRule.subjectOf(request.name()), request.network()));
    }

    public TrafficPages pages() {
        return pages;
    }

    private ConnectionReport list(@Nullable String name) throws RefusedException {
        choice.awaitFirstSync();
        KnownAddresses known = choice.names().addresses().known();
        Set<IpAddress> named = name == null ? Set.of() : Set.copyOf(known.findWithNodes(name));
        if (name != null && named.isEmpty()) {
            throw known.unknown(name).refusal();
        }
        // A running container's own table has all of its traffic. The other nodes still have to say
        // what they have refused it.
        boolean hasTables = name != null && named.stream().allMatch(known::hasOwnTable);
        TrafficSurvey.Result seen =
                survey.ofAllNodes(
                        known, hasTables ? named : null, TrafficSurvey.Check.REUSED_ADDRESSES);
        List<FlowCount> flows =
                seen.flows().stream()
                        .filter(
                                it ->
                                        name == null
                                                || named.contains(it.group().client())
                                                || named.contains(it.group().server()))
                        .toList();
        return new ConnectionReport(ConnectionSummaries.of(flows, seen.names()), seen.missing());
    }
}
