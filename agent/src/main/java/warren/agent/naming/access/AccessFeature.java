// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import warren.agent.machine.container.PendingRule;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.Restricted;
import warren.control.Diagnosis;

/// Reports on this node's access rules. Thread-safe.
public record AccessFeature(LiveMap map, PacketFilter filter, GrantExchange grants)
        implements Feature {
    private static final Metric REFUSED_PACKETS_TOTAL =
            Metric.of(
                    "warren_refused_packets_total",
                    "Packets that the container's access rule refused",
                    "container",
                    "address");

    @Override
    public void register(Registry registry) {
        registry.addFindings(Check.CONTAINERS, grants::problems);
        registry.addFindings(Check.CONTAINERS, this::lostRules);
        registry.addMetrics(this::addRefused);
    }

    /// The Docker integration reports its own containers, whose rules it can find again.
    private List<Diagnosis> lostRules() {
        return map.get().local().containers().stream()
                .filter(it -> it.rulePending() && !it.isDocker())
                .map(PendingRule::describe)
                .toList();
    }

    private void addRefused(Scrape scrape) {
        Map<String, Restricted> all = new LinkedHashMap<>();
        for (Restricted each : map.get().local().restricted()) {
            if (each.protection().hasRules()
                    && !each.protection().pending()
                    && each.project() != null) {
                all.put(AccessFilters.Target.id(each.link(), each.address()), each);
            }
        }
        Map<String, Long> refused = filter.refused(List.copyOf(all.keySet()));
        all.forEach(
                (id, each) -> {
                    Long packets = refused.get(id);
                    if (packets != null) {
                        scrape.add(
                                REFUSED_PACKETS_TOTAL,
                                packets,
                                each.title(),
                                each.address().toString());
                    }
                });
    }
}
