// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.config.FastPathMode;
import warren.agent.container.Container;
import warren.agent.fastpath.Destination;
import warren.agent.fastpath.FastPath;
import warren.agent.fastpath.Filters;
import warren.agent.fastpath.TrackedConnections;
import warren.agent.firewall.PacketFilter;
import warren.agent.host.Host;
import warren.agent.kernel.ByteCounts;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.NodeNetwork;
import warren.agent.kernel.Snapshot;
import warren.agent.kernel.VxlanDevice;
import warren.agent.map.NetworkMap;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.NodeAddress;
import warren.control.FastPathStatus;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Decides whether the fast path runs, and keeps it from allowing more than the ruleset. If the
/// kernel refuses anything, all traffic moves to the normal path, and no problem is reported.
/// Confined to the reconcile loop, except for [#status] and [#vxlanBytes].
public final class FastPathStep {
    private static final Logger LOG = System.getLogger(FastPathStep.class.getName());

    /// An attempt causes kernel events, and so the next pass.
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long LAST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final String INCOMPLETE = "reconciliation has not completed";

    private record Loaded(FastPath fastPath, FastPathSurvey survey) {}

    private final Host host;
    private final Kernel kernel;
    private final FastPathMode mode;
    private final ClusterDescriptor cluster;
    private final TrackedConnections connections;
    private final ConntrackHandover conntrack;

    private volatile @Nullable Loaded loaded;
    private volatile FastPathStatus status;

    /// Null while this agent's programs are off.
    private @Nullable FastPathPlan plan;

    /// False while programs may be on, including those of an earlier agent.
    private boolean off;

    /// See [FastPathVeto#find]: now, and at the last [#apply].
    private @Nullable String veto;

    private @Nullable String appliedVeto;

    /// See [#quarantine]: now, and at the last [#apply].
    private List<IpAddress> quarantined = List.of();

    private List<IpAddress> appliedQuarantine = List.of();

    private @Nullable String failure;
    private long retryNanos;
    private long pauseNanos;

    public FastPathStep(Host host, Kernel kernel, ClusterDescriptor cluster, FastPathMode mode) {
        this.host = host;
        this.kernel = kernel;
        this.cluster = cluster;
        this.mode = mode;
        this.connections =
                new TrackedConnections(
                        List.of(cluster.network().prefix(), NodeAddress.containers(cluster.id())));
        this.conntrack = new ConntrackHandover(connections);
        this.status = inactive("the agent is starting");
    }

    public FastPathStatus status() {
        return status;
    }

    /// Since this agent started.
    public ByteCounts vxlanBytes() throws IOException {
        Loaded now = loaded;
        return now == null ? ByteCounts.ZERO : now.fastPath.vxlanBytes();
    }

    /// Takes what has changed in the map off the fast path. Call it before changing the ruleset.
    void restrict(NetworkMap map) {
        Loaded now = loaded;
        try {
            if (now != null && plan != null) {
                now.fastPath.destinations().restrict(plan.destinations(map));
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /// Keeps these addresses on the normal path, from the next [#restrict] on.
    void quarantine(NetworkMap map, List<IpAddress> addresses) throws IOException {
        quarantined = addresses;
        for (IpAddress address : addresses) {
            withdrawInherited();
            Container container = map.container(address);
            if (container != null) {
                relinked(container);
            }
        }
    }

    /// Notes that a container has a new link, which only the next [#apply] can use.
    void relinked(Container container) {
        plan = plan == null ? null : plan.without(container);
    }

    /// Withdraws at once if the host's packet filters now need to see container traffic.
    void checkRules(PacketFilter filter) {
        veto = FastPathVeto.find(mode, filter);
        if (veto != null) {
            withdraw(veto);
        }
    }

    /// Whether only a full pass can turn it on again.
    boolean isOutdated() {
        return !Objects.equals(veto, appliedVeto) || !quarantined.equals(appliedQuarantine);
    }

    /// Whether a later pass has work that no event will announce.
    boolean isWaiting() {
        Loaded now = loaded;
        return mayBeUncontrolled() || (now != null && plan != null && now.survey.isWaiting());
    }

    /// Whether programs may run whose table this agent does not maintain: a predecessor's, or
    /// its own after a failure to turn them off.
    private boolean mayBeUncontrolled() {
        return plan == null && !off;
    }

    /// Call it before revoking trust, because [#restrict] cannot change an earlier agent's table.
    void withdrawInherited() throws IOException {
        if (mayBeUncontrolled()) {
            withdraw(INCOMPLETE);
        }
        if (mayBeUncontrolled()) {
            throw new IOException(
                    "cannot turn the fast path off; run `ip link delete "
                            + NodeNetwork.FAST_PATH_LINK
                            + "`");
        }
    }

    /// Call it when a full pass ends before [#apply].
    void passFailed(NetworkMap map, PacketFilter filter) {
        if (!filter.isRulesetLoaded()) {
            withdraw("the nftables ruleset is not loaded");
        } else if (mayBeUncontrolled()) {
            withdraw(INCOMPLETE);
        } else {
            checkRules(filter);
        }
        Loaded now = loaded;
        if (now != null && plan != null) { // what restrict() has moved stays on the normal path
            conntrack.tableChanged(map, now.fastPath.destinations().entries(), false);
        }
    }

    /// Call it last in a full pass, when the normal path is complete.
    void apply(NetworkMap map, Snapshot snapshot, int tunnel) {
        appliedVeto = veto;
        appliedQuarantine = quarantined;
        if (veto != null) {
            withdraw(veto);
        } else if (map.local().containers().isEmpty()) {
            withdraw("this node has no containers");
        } else if (failure != null && host.nanoTime() - retryNanos < 0) {
            withdraw(failure);
        } else {
            try {
                activate(load(), map, snapshot, tunnel);
            } catch (IOException e) {
                fail(e);
            }
        }
    }

    private Loaded load() throws IOException {
        Loaded now = loaded;
        if (now == null) {
            FastPath fastPath =
                    host.loadFastPath(
                            VxlanDevice.vni(NodeAddress.nodes(cluster.id())),
                            NodeAddress.containers(cluster.id()));
            now = new Loaded(fastPath, new FastPathSurvey(fastPath, kernel, connections));
            loaded = now;
        }
        return now;
    }

    private void activate(Loaded with, NetworkMap map, Snapshot snapshot, int tunnel)
            throws IOException {
        boolean inherited = mayBeUncontrolled();
        Filters filters = with.fastPath.filters();
        FastPathPlan next =
                with.survey.run(map, quarantined, snapshot, filters, tunnel, host.nanoTime());
        off = false;
        Map<IpPrefix, Destination> table = next.destinations(map);
        with.fastPath.destinations().set(table);
        with.fastPath.attach(filters, next.hooks());
        plan = next;
        failure = null;

        conntrack.tableChanged(map, table, inherited);
        report(
                new FastPathStatus(
                        mode.toString(), true, next.ports().size(), with.survey.exclusions()));
    }

    private void fail(IOException e) {
        String reason = String.valueOf(e.getMessage());
        pauseNanos =
                failure == null ? FIRST_RETRY_NANOS : Math.min(2 * pauseNanos, LAST_RETRY_NANOS);
        failure = reason;
        retryNanos = host.nanoTime() + pauseNanos;
        withdraw(reason);
    }

    private void withdraw(String reason) {
        plan = null;
        if (!off && turnOff()) {
            conntrack.turnedOff();
        }
        report(inactive(reason));
    }

    /// Returns whether programs may have been on. If it fails, a later pass tries again.
    private boolean turnOff() {
        Loaded now = loaded;
        try {
            if (now != null) {
                now.fastPath.turnOff();
            }
            boolean wasOn =
                    mode == FastPathMode.OFF ? host.removeFastPath() : host.turnOffFastPath();
            off = true;
            return wasOn;
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot turn the fast path off reason={0}", e.getMessage());
            return true;
        }
    }

    private FastPathStatus inactive(String reason) {
        return new FastPathStatus(mode.toString(), false, 0, List.of(reason));
    }

    private void report(FastPathStatus next) {
        if (next.active() != status.active()) {
            LOG.log(Level.INFO, "fast path {0}", next.summary());
        }
        status = next;
    }

    /// The programs keep running.
    void close() {
        Loaded now = loaded;
        if (now != null) {
            now.fastPath.close();
        }
    }
}
