// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.ebpf.FailClosedFilters;
import warren.agent.machine.ebpf.Filters;
import warren.agent.machine.firewall.FailClosedMarks;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.DockerBridge;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.PolicyRules;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.kernel.VxlanInterface;
import warren.agent.membership.map.NetworkMap;
import warren.linux.route.Link;

/// Ensures that overlay traffic stops while the ruleset is missing. It puts [FailClosedFilters] on
/// Warren's links, and asks for the dropping [PolicyRules] if a link may lack those filters.
/// Confined to the reconcile loop.
final class FailClosedStep {
    private static final Logger LOG = System.getLogger(FailClosedStep.class.getName());

    /// How long a new CNI container's link stays without a qdisc. CNI's `bandwidth` plugin runs
    /// after Warren's plugin, and fails if the link already has an ingress qdisc. Runtimes do not
    /// signal when all plugins have run.
    private static final long CNI_DELAY_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Host host;
    private final Kernel kernel;
    private final PacketFilter netfilter;
    private @Nullable FailClosedFilters filters;
    private @Nullable Filters attached;

    /// Why a link lacks working filters, apart from new CNI links; null if none does.
    private @Nullable String obstacle;

    // As of the last [#readHost], so that the ruleset of that pass has their marks.
    private FailClosedMarks marks = FailClosedMarks.NONE;
    private @Nullable Link dockerBridge;

    /// Whether the kernel may have dropping rules, such as those of an earlier agent.
    private boolean mayHaveRules = true;

    /// Whether the egress filters pass all packets, because those of a flowtable have no mark.
    private boolean egressOpen;

    /// When each CNI container that is still waiting was first seen, by link index.
    private Map<Integer, Long> waiting = Map.of();

    FailClosedStep(Host host, Kernel kernel, PacketFilter netfilter) {
        this.netfilter = netfilter;
        this.host = host;
        this.kernel = kernel;
    }

    /// Decides on [#marks]. The mark for routing outlasts the rules that need it by one pass.
    void readHost(NetworkMap map, Snapshot snapshot) throws IOException {
        if (filters == null) {
            try { // in each full pass, because the cause may be temporary, such as low memory
                filters = host.loadFailClosedFilters();
            } catch (IOException e) {
                setObstacle(String.valueOf(e.getMessage()));
            }
        }
        mayHaveRules = needsRules(map) || (mayHaveRules && PolicyRules.anyDrops(kernel.rules()));
        dockerBridge = DockerBridge.find(snapshot);
        marks =
                new FailClosedMarks(
                        mayHaveRules, dockerBridge == null ? null : dockerBridge.name());
    }

    FailClosedMarks marks() {
        return marks;
    }

    /// Whether to install the dropping rules now.
    boolean wantsRules(NetworkMap map) {
        return marks.forRouting() && needsRules(map);
    }

    /// The rules stay while any CNI container runs, because otherwise each start of such a
    /// container would reload the ruleset twice.
    private boolean needsRules(NetworkMap map) {
        return obstacle != null
                || netfilter.hasFlowtable()
                || map.local().containers().stream().anyMatch(Container::isCni);
    }

    /// Whether only a full pass can bring the filters, the dropping rules and their mark up to
    /// date.
    boolean isOutdated(NetworkMap map) {
        return needsRules(map) != marks.forRouting() || egressOpen != netfilter.hasFlowtable();
    }

    /// Whether a container is waiting for [#CNI_DELAY_NANOS], whose end causes no kernel event.
    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /// Whether [#apply] is about to turn the filters on for the first time.
    boolean isStarting(Snapshot snapshot) {
        return filters != null && snapshot.link(NodeNetwork.FAIL_CLOSED_LINK) == null;
    }

    /// Attaches the filters to all of Warren's links. Call it before new links come up, because a
    /// running link drops what it sends while the kernel adds a qdisc.
    ///
    /// @param quiet see [LinkAudit.Unchanged#hostEnd]
    void apply(NetworkMap map, Snapshot snapshot, Link tunnel, IntPredicate quiet) {
        egressOpen = netfilter.hasFlowtable();
        Filters earlier = attached;
        attached = null;
        if (filters == null) {
            return;
        }
        try {
            filters.setEgressOpen(egressOpen);
            Filters present = filters.present(earlier, quiet);
            String bypass = filters.attach(present, links(map, snapshot, tunnel, present));
            // Docker containers have a second interface on this bridge.
            if (dockerBridge != null && !map.local().containers().isEmpty()) {
                filters.attachEgress(present, dockerBridge.index());
            }
            setObstacle(bypass);
            attached = present;
        } catch (IOException e) {
            setObstacle(String.valueOf(e.getMessage()));
        }
    }

    /// The filters of all links as the last [#apply] has left them; null if that failed.
    @Nullable Filters attached() {
        return attached;
    }

    /// Like [#apply], for the new link of one container.
    void add(Container container, Link link) throws IOException {
        if (filters != null && !container.isCni()) {
            try {
                filters.attachToNew(link.index());
            } catch (IOException e) {
                if (obstacle == null) { // otherwise the dropping rules already cover the link
                    throw e;
                }
            }
        }
    }

    private List<Integer> links(NetworkMap map, Snapshot snapshot, Link tunnel, Filters present) {
        Map<String, Link> byName = snapshot.linksByName();
        List<Integer> links = new ArrayList<>(List.of(tunnel.index()));
        for (String name : List.of(VxlanInterface.NAME, NodeNetwork.DEVICE_LINK)) {
            Link link = byName.get(name);
            if (link != null && Snapshot.isOurs(link)) {
                links.add(link.index());
            }
        }
        long nowNanos = host.nanoTime();
        Map<Integer, Long> stillWaiting = new HashMap<>();
        for (Container container : map.local().containers()) {
            Link link = byName.get(container.hostInterface());
            if (link == null) {
                continue;
            }
            long seenNanos = waiting.getOrDefault(link.index(), nowNanos);
            if (container.isCni()
                    && !present.hasQdisc(link.index())
                    && nowNanos - seenNanos < CNI_DELAY_NANOS) {
                stillWaiting.put(link.index(), seenNanos);
            } else {
                links.add(link.index());
            }
        }
        waiting = stillWaiting;
        return links;
    }

    private void setObstacle(@Nullable String next) {
        if (next != null && obstacle == null) {
            LOG.log(Level.INFO, "using routing rules to fail closed reason={0}", next);
        }
        obstacle = next;
    }

    /// The attached filters keep running.
    void close() {
        if (filters != null) {
            filters.close();
        }
    }
}
