// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.Attacher;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.LinkFault;
import warren.agent.machine.host.Host;
import warren.agent.membership.map.LiveMap;
import warren.control.Diagnosis;

/// Reports the containers that have a [LinkFault]. The host gets no events about addresses and
/// routes inside containers, so this inspects them when a report is requested. An idle agent does
/// nothing. Thread-safe.
public final class ContainerHealth {
    /// How long a container counts as healthy. Faulty containers are inspected for every report.
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Host host;
    private final LiveMap map;
    private final Supplier<List<Container>> unlinked;

    /// When each container was found healthy, by its name.
    private final Map<String, Long> healthyNanos = new HashMap<>();

    /// @param unlinked the containers that are no longer in the map because their link is gone
    public ContainerHealth(Host host, LiveMap map, Supplier<List<Container>> unlinked) {
        this.host = host;
        this.map = map;
        this.unlinked = unlinked;
    }

    public synchronized List<Diagnosis> problems() {
        long nowNanos = host.nanoTime();
        healthyNanos.values().removeIf(it -> nowNanos - it >= MAX_AGE_NANOS);
        List<Container> lost = unlinked.get();
        List<Container> due = new ArrayList<>(map.get().local().containers());
        // Docker may still be configuring a container that it has not named.
        due.removeIf(
                it -> it.isUnnamed() || healthyNanos.containsKey(it.name()) || lost.contains(it));
        due.addAll(lost);
        if (due.isEmpty()) {
            return List.of();
        }
        List<Diagnosis> found = new ArrayList<>();
        try (Attacher attacher = host.openAttacher()) {
            for (Container container : due) {
                var network = map.get().cluster().network().around(container.address());
                LinkFault fault = attacher.fault(container, network.prefix());
                // Any other container without a link is being detached, or is about to get a new
                // link.
                boolean lasts = fault != LinkFault.DELETED || lost.contains(container);
                if (fault == null) {
                    healthyNanos.put(container.name(), nowNanos);
                } else if (lasts) {
                    found.add(fault.describe(container));
                }
            }
        } catch (IOException e) {
            found.add(failed(e));
        }
        return found;
    }

    static Diagnosis failed(IOException e) {
        return ProblemCode.RECONCILE_FAILED
                .of("cannot inspect this host's containers")
                .because(String.valueOf(e.getMessage()))
                .fix("restart the agent on this host", "systemctl restart warren");
    }
}
