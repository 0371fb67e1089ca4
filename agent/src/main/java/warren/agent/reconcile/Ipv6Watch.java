// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import warren.agent.machine.container.Attacher;
import warren.agent.machine.container.Container;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.net.IpAddress;

/// Finds the containers that have disabled IPv6, so that DNS gives them no AAAA record. The host
/// gets no events about addresses inside containers. Confined to the reconcile loop.
public final class Ipv6Watch {
    /// The pauses after each inspection; the last one repeats. An engine or an entrypoint usually
    /// disables IPv6 right at the start.
    private static final List<Duration> PAUSES =
            List.of(Duration.ofSeconds(2), Duration.ofSeconds(8), Duration.ofMinutes(2));

    private record Inspection(IpAddress address, boolean lacksIpv6, int number, long dueNanos) {}

    private final Attacher attacher;
    private final ClusterId cluster;

    /// By the container's name.
    private Map<String, Inspection> last = Map.of();

    // The input and the result of the last [#poll], and until when that result holds.
    private List<Container> polled = List.of();
    private Set<IpAddress> lacking = Set.of();
    private long dueNanos;

    public Ipv6Watch(Attacher attacher, ClusterId cluster) {
        this.attacher = attacher;
        this.cluster = cluster;
    }

    /// Inspects the containers that are due, and returns the IPv4 addresses of all that lack IPv6.
    Set<IpAddress> poll(List<Container> containers, long nowNanos) {
        if (containers.equals(polled) && dueNanos - nowNanos > 0) {
            return lacking;
        }
        Map<String, Inspection> next = new HashMap<>();
        for (Container container : containers) {
            Inspection known = last.get(container.name());
            if (known != null
                    && known.address.equals(container.address())
                    && known.dueNanos - nowNanos > 0) {
                next.put(container.name(), known);
            } else if (!container.isUnnamed()) { // Docker may still be configuring it
                next.put(
                        container.name(),
                        inspect(container, known == null ? 0 : known.number + 1, nowNanos));
            }
        }
        last = next;
        polled = containers;
        dueNanos =
                nowNanos
                        + next.values().stream()
                                .mapToLong(it -> it.dueNanos - nowNanos)
                                .min()
                                .orElse(0);
        lacking =
                next.values().stream()
                        .filter(Inspection::lacksIpv6)
                        .map(Inspection::address)
                        .collect(Collectors.toSet());
        return lacking;
    }

    private Inspection inspect(Container container, int number, long nowNanos) {
        int step = Math.min(number, PAUSES.size() - 1);
        boolean lacks =
                attacher.lacksIpv6(container, NodeAddress.container(cluster, container.address()));
        return new Inspection(
                container.address(), lacks, step, nowNanos + PAUSES.get(step).toNanos());
    }
}
