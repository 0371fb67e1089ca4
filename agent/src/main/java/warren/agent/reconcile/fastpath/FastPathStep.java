// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.Settings.FastPathMode;
import warren.agent.machine.container.Container;
import warren.agent.machine.ebpf.Destination;
import warren.agent.machine.ebpf.FastPath;
import warren.agent.machine.ebpf.Filters;
import warren.agent.machine.ebpf.PermitKey;
import warren.agent.machine.ebpf.PermitTable;
import warren.agent.machine.ebpf.TrackedConnections;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.ByteCounts;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.kernel.VxlanInterface;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.NodeAddress;
import warren.control.FastPathStatus;
import warren.control.Routes;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Decides whether the fast path runs, and ensures that it forwards no packet that the ruleset
/// forbids. If the kernel refuses an operation, all traffic moves to the normal path, and no
/// problem is reported. Confined to the reconcile loop, except for [#status] and [#vxlanBytes].
public final class FastPathStep implements Feature {
    private static final Logger LOG = System.getLogger(FastPathStep.class.getName());

    /// The first pause after a failure. An attempt to start the fast path causes kernel events,
    /// which trigger another pass, so without a pause the attempts would never stop.
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long LAST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final String INCOMPLETE = "reconciliation has not completed";

    private record Loaded(FastPath fastPath, FastPathSurvey survey) {}

    private sealed interface State {}

    private enum Inactive implements State {
        /// eBPF programs may be running with a table that this agent does not maintain. Either an
        /// earlier agent left the programs, or this agent failed to turn its own programs off.
        UNCONTROLLED,
        OFF
    }

    /// @param omitted the [AdmittedTraffic#omitted] containers when the plan was made
    private record Active(Loaded programs, FastPathPlan plan, Set<IpAddress> omitted)
            implements State {}

    /// The kernel's last refusal, and when to try again.
    private record Failure(String reason, long pauseNanos, long retryNanos) {}

    private final Host host;
    private final Kernel kernel;
    private final FastPathMode mode;
    private final ClusterDescriptor cluster;

    private final ConntrackHandover conntrack;
    private final FastPathVeto vetoes;

    private volatile @Nullable Loaded loaded;
    private volatile FastPathStatus status;

    private State state = Inactive.UNCONTROLLED;
    private Limits limits = Limits.NONE;
    private Limits appliedLimits = limits;
    private AccessFilters access = AccessFilters.NONE;

    /// What the [PermitTable] wants. Follows `access` only while the programs run.
    private AdmittedTraffic admitted = AdmittedTraffic.NONE;

    private @Nullable Failure failure;

    /// The filter of the last [#checkRules].
    private @Nullable PacketFilter checked;

    public FastPathStep(Host host, Kernel kernel, ClusterDescriptor cluster, FastPathMode mode) {
        this.host = host;
        this.kernel = kernel;
        this.cluster = cluster;
        this.mode = mode;
        List<IpPrefix> overlay =
                List.of(cluster.network().prefix(), NodeAddress.containers(cluster.id()));

        this.vetoes = new FastPathVeto(mode, kernel, overlay);
        this.conntrack = new ConntrackHandover(new TrackedConnections(overlay));
        this.status = inactive("the agent is starting");
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.FAST_PATH, _ -> status);
    }

    public FastPathStatus status() {
        return status;
    }

    /// The VXLAN traffic that the fast path has carried since this agent started.
    public ByteCounts vxlanBytes() throws IOException {
        Loaded now = loaded;
        return now == null ? ByteCounts.ZERO : now.fastPath.vxlanBytes();
    }

    /// Moves each destination whose table entry no longer matches `map` to the normal path, until
    /// the next [#apply]. Does the same for the clients that the access rules no longer admit.
    ///
    /// @param relinked a container that has a new link; null if there is none
    public void restrict(NetworkMap map, AccessFilters access, @Nullable Container relinked) {
        this.access = access;
        limits = limits.withQuarantined(access.quarantined());
        if (state instanceof Active(Loaded programs, FastPathPlan before, Set<IpAddress> omitted)) {
            FastPathPlan plan = before.without(relinked);
            for (IpAddress address : access.quarantined()) {
                plan = plan.without(map.container(address));
            }
            state = new Active(programs, plan, omitted);
            try {
                programs.fastPath.destinations().restrict(plan.destinations(map));
                conntrack.permitsRevoked(map, revokePermits(programs.fastPath.permits()));
            } catch (IOException e) {
                fail(e);
            }
        }
    }

    /// Deletes the permits that the access rules no longer grant, and returns them.
    private List<PermitKey> revokePermits(PermitTable table) throws IOException {
        if (!access.equals(admitted.filters())) {
            AdmittedTraffic next = AdmittedTraffic.of(access, table.capacity());
            admitted.forEachPermitBeyond(next, table::release);
            next.forEachPermitBeyond(admitted, table::want);
            admitted = next;
        }
        return table.restrict();
    }

    /// Lets the new clients of the last [#restrict] use the fast path, once the ruleset admits
    /// them.
    public void admitClients() {
        if (state instanceof Active active) {
            try {
                active.programs.fastPath.permits().complete();
            } catch (IOException e) {
                fail(e);
            }
        }
    }

    /// Turns the fast path off at once if the host's packet filters need to see container traffic.
    public void checkRules(PacketFilter filter) {
        checked = filter;
        String veto = vetoes.find(filter);
        limits = limits.withFilter(veto, filter);
        if (veto != null) {
            withdraw(veto);
        }
    }

    /// Whether the limits have changed since the last [#apply], which only a full pass calls.
    public boolean isOutdated() {
        return !limits.equals(appliedLimits)
                || (state instanceof Active active && !active.omitted.equals(admitted.omitted()));
    }

    /// Whether another pass is needed even if no kernel event triggers it.
    public boolean isWaiting() {
        return state == Inactive.UNCONTROLLED;
    }

    /// Turns off an earlier agent's programs, whose table [#restrict] cannot change.
    public void withdrawInherited() throws IOException {
        if (state == Inactive.UNCONTROLLED) {
            withdraw(INCOMPLETE);
        }
        if (state == Inactive.UNCONTROLLED) {
            throw new IOException(
                    "cannot turn the fast path off; run `ip link delete "
                            + NodeNetwork.FAST_PATH_LINK
                            + "`");
        }
    }

    /// Keeps the fast path running after a failed pass only if that is known to be safe.
    public void passFailed(NetworkMap map, PacketFilter filter) {
        if (!filter.isRulesetLoaded()) {
            withdraw("the nftables ruleset is not loaded");
        } else if (state == Inactive.UNCONTROLLED) {
            withdraw(INCOMPLETE);
        } else {
            checkRules(filter);
        }
        if (state instanceof Active active) { // what restrict() has moved stays on the normal path
            conntrack.tableChanged(map, active.programs.fastPath.destinations().entries(), false);
        }
    }

    /// Puts all eligible containers and peers on the fast path.
    ///
    /// @param quiet tests a link's index for whether the last call's findings about it still hold
    /// @param known the links' filters, if this pass has already read them
    public void apply(
            NetworkMap map,
            Snapshot snapshot,
            IntPredicate quiet,
            int tunnel,
            @Nullable Filters known) {
        vetoes.readHost(map.local().vxlan().trusted(), snapshot);
        if (checked != null) { // this pass may have changed the links and the routing rules
            checkRules(checked);
        }
        appliedLimits = limits;
        String veto = limits.veto();
        if (veto != null) {
            withdraw(veto);
        } else if (map.local().containers().isEmpty()) {
            withdraw("this node has no containers");
        } else if (failure != null && host.nanoTime() - failure.retryNanos < 0) {
            withdraw(failure.reason);
        } else {
            try {
                Loaded with = load();
                with.survey.retain(state instanceof Active ? quiet : _ -> false);
                activate(
                        with,
                        map,
                        snapshot,
                        tunnel,
                        known == null ? with.fastPath.filters() : known);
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
                            VxlanInterface.vni(NodeAddress.nodes(cluster.id())),
                            NodeAddress.containers(cluster.id()));
            now = new Loaded(fastPath, new FastPathSurvey(fastPath, kernel));
            loaded = now;
        }
        return now;
    }

    private void activate(
            Loaded with, NetworkMap map, Snapshot snapshot, int tunnel, Filters filters)
            throws IOException {
        boolean inherited = state == Inactive.UNCONTROLLED;
        // The rules may have changed while the programs were off.
        var _ = revokePermits(with.fastPath.permits());

        FastPathPlan next =
                with.survey.run(
                        map, it -> limits.exclusion(it, admitted), snapshot, filters, tunnel);
        state = Inactive.UNCONTROLLED; // until the table and the programs are both in place
        Map<IpPrefix, Destination> table = next.destinations(map);
        with.fastPath.permits().complete();
        with.fastPath.destinations().set(table);
        Set<Integer> ports =
                with.fastPath.bridgePorts().update(next.lans().values(), snapshot, filters);
        with.fastPath.attach(filters, next.hooks(ports));
        state = new Active(with, next, admitted.omitted());
        failure = null;

        conntrack.tableChanged(map, table, inherited);
        report(
                new FastPathStatus(
                        mode.name().toLowerCase(Locale.ROOT),
                        true,
                        next.ports().size(),
                        with.survey.exclusions()));
    }

    private void fail(IOException e) {
        String reason = String.valueOf(e.getMessage());
        long pauseNanos =
                failure == null
                        ? FIRST_RETRY_NANOS
                        : Math.min(2 * failure.pauseNanos, LAST_RETRY_NANOS);
        failure = new Failure(reason, pauseNanos, host.nanoTime() + pauseNanos);
        withdraw(reason);
    }

    private void withdraw(String reason) {
        if (state != Inactive.OFF && turnOff()) {
            conntrack.turnedOff();
        }
        report(inactive(reason));
    }

    /// Turns the programs off, and returns whether they may have been running. After a failure, a
    /// later pass tries again.
    private boolean turnOff() {
        state = Inactive.UNCONTROLLED;
        Loaded now = loaded;
        try {
            if (now != null) {
                now.fastPath.turnOff();
            }
            boolean wasOn =
                    mode == FastPathMode.OFF ? host.removeFastPath() : host.turnOffFastPath();
            state = Inactive.OFF;
            return wasOn;
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot turn the fast path off reason={0}", e.getMessage());
            return true;
        }
    }

    private FastPathStatus inactive(String reason) {
        return new FastPathStatus(mode.name().toLowerCase(Locale.ROOT), false, 0, List.of(reason));
    }

    private void report(FastPathStatus next) {
        if (next.active() != status.active()) {
            LOG.log(Level.INFO, "fast path {0}", next.summary());
        }
        status = next;
    }

    /// Releases this agent's handles. The attached programs keep running.
    public void close() {
        Loaded now = loaded;
        if (now != null) {
            now.fastPath.close();
        }
    }
}
