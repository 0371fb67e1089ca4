// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.access.AccessControl;
import warren.agent.naming.access.Admissions;
import warren.agent.reconcile.expose.ExposeStep;
import warren.agent.reconcile.fastpath.FastPathStep;
import warren.agent.reconcile.gateway.GatewayStep;
import warren.control.Diagnosis;
import warren.control.TrustRequest;
import warren.linux.route.Link;
import warren.linux.route.NetworkEvent;
import warren.paths.TunnelMtu;

/// Applies the [NetworkMap] to the kernel and the tunnel. [#run] lists the phases in the order
/// that keeps plaintext and forbidden traffic out. Confined to the reconcile loop.
public final class Pass {
    /// How much a pass covers. Each scope runs a subset of the same phases, in the same order.
    enum Scope {
        /// Only loads the ruleset.
        RULESET,
        /// Stops VXLAN on the subnets that are no longer trusted, and loads the ruleset.
        TRUST,
        /// Updates both firewalls and this node's record, and connects a new container.
        CONTAINERS,
        /// Like [#CONTAINERS], and also updates the tunnel's key and peers.
        TUNNEL,
        /// Reads the kernel's whole state, and repairs every difference.
        FULL
    }

    /// How often a full pass may start over. Once suffices unless gossip changes the members again.
    private static final int MAX_PLANS = 5;

    private final Host host;
    private final Kernel kernel;
    private final PacketFilter filter;
    private final LiveMap map;
    private final RecordPublisher publisher;
    private final ContainerStep containers;
    private final NetworkStep networks;
    private final AccessControl access;
    private final FirewallStep firewall;
    private final VxlanStep vxlan;
    private final PeerStep peers;
    private final GatewayStep gateway;
    private final ExposeStep exposed;
    private final FailClosedStep failClosed;
    private final KernelStep routes;
    private final FastPathStep fastPath;

    /// The host's own links as of the last full pass; null until the tunnel has run.
    private @Nullable HostNetwork underlay;

    public Pass(
            NodeCore core,
            RecordPublisher publisher,
            ContainerStep containers,
            NetworkStep networks,
            AccessControl access,
            FirewallStep firewall,
            PeerStep peers,
            GatewayStep gateway,
            ExposeStep exposed,
            FastPathStep fastPath) {
        this.host = core.host();
        this.kernel = core.kernel();
        this.filter = core.filter();
        this.map = core.map();
        this.publisher = publisher;
        this.containers = containers;
        this.networks = networks;
        this.access = access;
        this.firewall = firewall;
        this.vxlan = new VxlanStep(kernel, filter, map);
        this.peers = peers;
        this.gateway = gateway;
        this.exposed = exposed;
        this.failClosed = new FailClosedStep(host, kernel, filter);
        this.routes = new KernelStep(kernel, vxlan, failClosed);
        this.fastPath = fastPath;
    }

    /// Runs the phases of a scope. An exception skips the remaining phases, which is safe because
    /// each phase lets through only what the earlier phases have secured.
    ///
    /// @param attached a container that has just got its link; null if there is none
    /// @param found receives the problems that do not end the pass
    /// @return false if the pass ended early because this node's addresses have changed, so that
    ///     the next pass must plan again
    @CanIgnoreReturnValue
    boolean run(Scope scope, @Nullable Container attached, List<Diagnosis> found)
            throws IOException {
        // Only the scopes that read the kernel have a snapshot, and run the steps that need it.
        Snapshot before = scope == Scope.FULL || scope == Scope.TRUST ? readHost() : null;
        containers.publish();
        networks.publish();

        // 1. Plan. All phases use the members of this map, even if gossip changes them meanwhile.
        NetworkMap planned = map.get();
        Admissions admissions = access.plan(planned, containers.services());

        // 2. Close what the plan forbids. The fast path is first, because it bypasses the ruleset.
        access.cancelGrantsOutside(admissions);
        fastPath.restrict(planned, admissions.filters(), attached);
        if (before != null && vxlan.stopUntrusted(planned, before)) {
            fastPath.withdrawInherited();
        }
        loadRuleset(planned, admissions, before);
        networks.rules.loaded(planned.local(), found);
        if (scope == Scope.RULESET || scope == Scope.TRUST) {
            return true;
        }

        // 3. Open the host's firewall and create interfaces, now that the ruleset guards them.
        firewall.open(before == null ? underlay() : new HostNetwork(before), found);
        fastPath.checkRules(filter);
        fastPath.admitClients();
        StartedTunnel tunnel = null;
        if (before != null) {
            routes.enableForwarding(planned, before, found);
            if (vxlan.prepare(before, host.nanoTime(), found)) {
                // VXLAN may enter only now.
                firewall.load(planned, admissions, vxlan.near(), failClosed.marks());
            }
            tunnel = startTunnel(before);
        }

        // 4. Claim addresses, and update the peers. The ruleset has already dropped each grant
        // whose address moves to another peer.
        if (containers.settle(host.nanoTime(), found)) {
            return false;
        }
        announce();
        if (scope != Scope.CONTAINERS) {
            peers.update(planned, underlay());
            if (firewall.peersUpdated(planned)) {
                firewall.load(planned, admissions, vxlan.near(), failClosed.marks());
            }
            announce(); // with the relays and the NAT that path discovery has found
        }

        // 5. Route traffic. The fast path is last, because it relies on a complete normal path.
        if (before != null && tunnel != null) {
            containers.sweep(tunnel.snapshot, found);
            gateway.apply(tunnel.snapshot);
            NetworkMap applied = map.withMembersOf(planned);
            if (failClosed.isStarting(tunnel.snapshot)) {
                fastPath.withdrawInherited(); // the filters would drop what 0.3.0's programs send
            }
            KernelStep.Links links =
                    routes.apply(applied, kernel.refresh(tunnel.snapshot), tunnel.index, found);
            fastPath.apply(
                    applied, links.snapshot(), links.quiet(), tunnel.index, failClosed.attached());
            peers.paths().routed(applied);
        } else if (attached != null) {
            routes.add(planned, attached);
        }
        return true;
    }

    /// Reads the kernel's state, and puts the devices and the trusted subnets into the map. Exposed
    /// machines get their links first, which stay down until the pass has loaded the ruleset.
    private Snapshot readHost() throws IOException {
        gateway.publish();
        exposed.apply();
        Snapshot snapshot = kernel.snapshot();
        vxlan.publish(snapshot, publisher.findTrusted(new HostNetwork(snapshot)));
        return snapshot;
    }

    /// @param before null if the pass has not read the kernel, and so leaves stopping the traffic
    ///     to the next full pass
    private void loadRuleset(NetworkMap planned, Admissions admissions, @Nullable Snapshot before)
            throws IOException {
        try {
            if (before != null) {
                failClosed.readHost(planned, before);
                firewall.readHost(planned, before);
            }
            // An earlier agent's programs may admit more than these filters do.
            if (!admissions.filters().equals(AccessFilters.NONE)) {
                fastPath.withdrawInherited();
            }
            firewall.load(planned, admissions, vxlan.near(), failClosed.marks());
            access.loaded(admissions, planned);
        } catch (IOException e) {
            throw before == null ? e : firewall.failClosed(before, e);
        }
    }

    /// @param index of the tunnel's interface
    /// @param snapshot the kernel's state with that interface
    private record StartedTunnel(int index, Snapshot snapshot) {}

    private StartedTunnel startTunnel(Snapshot before) throws IOException {
        Link link = peers.tunnel().ensure(before);
        Snapshot snapshot = before.links().contains(link) ? before : kernel.snapshot();
        HostNetwork now = new HostNetwork(snapshot);
        underlay = now;
        map.update(local -> local.withLinkMtu(TunnelMtu.over(now.mtuOfLinks())));
        return new StartedTunnel(link.index(), snapshot);
    }

    private HostNetwork underlay() {
        return Objects.requireNonNull(underlay);
    }

    /// Runs a full pass, and returns its problems. Even a pass that fails must leave no removed
    /// device connected, and no fast path running without a ruleset.
    List<Diagnosis> runFull() {
        List<Diagnosis> found = new ArrayList<>();
        boolean failed = false;
        try {
            for (int plans = 1; !run(Scope.FULL, null, found); plans++) {
                if (plans == MAX_PLANS) {
                    throw new IOException("this node's addresses keep changing");
                }
                found.clear();
            }
        } catch (IOException | RuntimeException e) {
            found.add(ReconcileStatus.failure(e));
            failed = true;
            fastPath.passFailed(map.get(), filter);
        }
        gateway.afterPass(failed);
        containers.serveDns();
        return found;
    }

    /// Runs a partial pass, and returns false if a full pass has to do the work instead.
    boolean runPartial(Scope scope, @Nullable Container attached) throws IOException {
        List<Diagnosis> found = new ArrayList<>();
        containers.publish();
        boolean done =
                !needsFullPass()
                        && run(scope, attached, found)
                        && found.isEmpty()
                        && !needsFullPass()
                        && !awaitsPeers();
        if (done) {
            containers.serveDns();
        }
        return done;
    }

    /// Publishes this node's record.
    void announce() {
        publisher.publish(underlay());
    }

    void trust(TrustRequest change) throws IOException {
        publisher.trust(change, new HostNetwork(kernel.snapshot()));
        fastPath.withdrawInherited();
        run(Scope.TRUST, null, new ArrayList<>());
    }

    /// See [KernelStep#changed].
    ContainerEvents.Concern kernelChanged(NetworkEvent event) {
        return routes.changed(event);
    }

    private boolean needsFullPass() {
        return underlay == null
                || isRulesetOutdated()
                || routes.isOutdated(map.get())
                || fastPath.isOutdated();
    }

    /// Whether the map differs from the loaded ruleset in more than its containers.
    boolean isRulesetOutdated() {
        return vxlan.isOutdated(map.get())
                || firewall.isOutdated(map.get())
                || failClosed.isOutdated(map.get());
    }

    /// Whether this node's first claim has yet to spread, or a disputed key needs a handshake.
    private boolean awaitsPeers() {
        return map.get().local().addresses().host() == null || peers.tunnel().isUndecided();
    }

    /// Whether a later full pass has work that no event will announce.
    boolean isWaiting() {
        return awaitsPeers()
                || failClosed.isWaiting()
                || fastPath.isWaiting()
                || gateway.isWaiting()
                || exposed.isWaiting();
    }

    /// Whether a full pass is needed at once.
    boolean isDue() {
        return host.tunnel().isReplacing() || gateway.isDue() || exposed.isDue();
    }

    /// See [LinkAudit#request].
    void requestAudit() {
        routes.requestAudit();
    }

    /// See [warren.agent.machine.container.Containers#hostAddressDue].
    OptionalLong hostAddressDue() {
        return containers.containers().hostAddressDue();
    }

    void close() {
        filter.close();
        failClosed.close();
        fastPath.close();
    }
}
