// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.List;
import java.util.Map;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.PendingRule;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.LiveMap;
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
        List<Container> all =
                map.get().local().containers().stream()
                        .filter(it -> it.rule() != null && !it.rulePending())
                        .toList();
        Map<String, Long> refused =
                filter.refused(all.stream().map(Container::hostInterface).toList());
        for (Container container : all) {
            Long packets = refused.get(container.hostInterface());
            if (packets != null && !container.isUnnamed()) {
                String address = container.address().toString();
                scrape.add(REFUSED_PACKETS_TOTAL, packets, container.title(), address);
            }
        }
    }
}
