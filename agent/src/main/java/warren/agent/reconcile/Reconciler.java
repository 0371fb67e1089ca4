// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import warren.agent.config.AgentConfig;
import warren.agent.container.AddressUse;
import warren.agent.container.Container;
import warren.agent.container.Containers;
import warren.agent.firewall.PacketFilter;
import warren.agent.host.Host;
import warren.agent.host.Loop;
import warren.agent.kernel.Forwarding;
import warren.agent.kernel.HostNetwork;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.Snapshot;
import warren.agent.member.GossipLoop;
import warren.agent.member.Ownership;
import warren.agent.names.Names;
import warren.agent.path.PathSnapshot;
import warren.agent.path.Paths;
import warren.agent.path.SelectedPaths;
import warren.agent.probe.Prober;
import warren.agent.problem.ProblemCode;
import warren.agent.store.SavedNode;
import warren.agent.store.SettingsFile;
import warren.agent.tunnel.PeerWatch;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Finding;
import warren.control.TrustRequest;
import warren.linux.route.Link;
import warren.net.DeviceState;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerState;

/// The thread `reconcile`: owns the containers and everything that is set in the kernel and the
/// tunnel. Each pass compares all that should be with all that is, and applies the differences; it
/// runs when something changed, and twice a minute in any case, so nothing depends on an event.
public final class Reconciler {
    private static final Logger LOG = System.getLogger(Reconciler.class.getName());

    /// A pass may have to start the tunnel's process.
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    /// Two handshakes, 5 s apart, and the first packet after a join.
    private static final Duration TUNNEL_TIMEOUT = Duration.ofSeconds(8);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// What the reconciler works with.
    public record Parts(
            Host host,
            AgentConfig config,
            SavedNode node,
            Kernel kernel,
            PacketFilter filter,
            Containers containers,
            TrustedSubnets trusted,
            SettingsFile settings,
            Paths paths,
            Prober prober,
            KeyRotation keyRotation,
            Names names) {}

    // Set at construction.
    private final Host host;
    private final Loop loop;
    private final Parts parts;
    private final Kernel kernel;
    private final GossipLoop gossip;
    private final TunnelStep tunnel;
    private final VxlanStep vxlan;
    private final KernelStep network;
    private final Containers containers;
    private final PacketFilter filter;
    private final Paths paths;
    private final PassSchedule schedule;
    private final RecordPublisher publisher;
    private final PathSelector selector;
    private final ReconcileStatus status;

    // Published to all.
    private volatile List<Container> attached;
    private volatile AddressUse use = AddressUse.NONE;

    public Reconciler(Parts parts, TunnelStep tunnel, GossipLoop gossip) {
        this.parts = parts;
        this.host = parts.host();
        this.loop = host.loop("reconcile", this::onTimer);
        this.schedule = new PassSchedule(host.nanoTime());
        this.kernel = parts.kernel();
        this.filter = parts.filter();
        this.containers = parts.containers();
        this.paths = parts.paths();
        this.tunnel = tunnel;
        this.vxlan =
                new VxlanStep(
                        kernel,
                        filter,
                        paths,
                        parts.trusted(),
                        parts.node().cluster().id(),
                        parts.node().identity().id());
        this.network = new KernelStep(parts, tunnel, vxlan);
        this.gossip = gossip;
        this.attached = List.copyOf(containers.all());
        this.publisher = new RecordPublisher(parts, gossip, vxlan);
        this.selector = new PathSelector(paths, parts.prober(), containers);
        this.status = new ReconcileStatus(tunnel);
    }

    public void start() {
        containers.limitClaims(claims -> publisher.recordExcess(claims, vxlan.trusted()));
        loop.start();
    }

    public void stop() throws InterruptedException {
        loop.stop(TIMEOUT);
        filter.close();
    }

    /// Asks for a pass soon. Called from any thread.
    public void wake() {
        loop.offer(
                () -> {
                    network.invalidate();
                    loop.dueBy(schedule.requestPass(host.nanoTime()));
                });
    }

    /// What the last pass could not get done.
    List<Finding> lastProblems() {
        return status.lastProblems();
    }

    /// What the agent cannot get done now, one sentence each.
    public List<Finding> problems() {
        return status.problems();
    }

    /// Whether this node has an address to tell others.
    public boolean isReachable() {
        return publisher.isReachable();
    }

    /// The host's own addresses with the join port, whether or not they are advertised.
    public List<HostPort> localSeeds() {
        return publisher.localSeeds();
    }

    /// How each peer is reached, as the last pass found it.
    public SelectedPaths selectedPaths() {
        return selector.selectedPaths();
    }

    /// Blocks the calling thread; not for the loop.
    void pause(long untilNanos) throws IOException {
        try {
            host.sleep(Math.max(untilNanos - host.nanoTime(), 1));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent is stopping");
        }
    }

    /// Runs a pass now and waits for it.
    public void passNow() throws IOException {
        loop.call(() -> pass(host.nanoTime()), TIMEOUT);
    }

    /// Changes which subnets are trusted.
    ///
    /// @throws IOException if the change is refused, or if the kernel refuses to follow it
    public void trust(TrustRequest change) throws IOException {
        loop.call(
                () -> {
                    Snapshot now = kernel.snapshot();
                    List<IpPrefix> _ =
                            parts.trusted()
                                    .change(
                                            change,
                                            new HostNetwork(now),
                                            subnets ->
                                                    publisher.recordExcess(
                                                            containers.claims(), subnets));
                    return secure(now, host.nanoTime());
                },
                TIMEOUT);
    }

    /// Asks something of what the loop owns.
    public <T> T ask(Loop.Work<T> work) throws IOException {
        return loop.call(work, TIMEOUT);
    }

    /// Changes something of what the loop owns.
    public void change(Loop.Task work) throws IOException {
        loop.run(work, TIMEOUT);
    }

    /// The containers as the last pass or request left them.
    public List<Container> attached() {
        return attached;
    }

    /// Has [#attached] say what is so now, and the rest follow soon. Called on the loop.
    void containersChanged() {
        attached = List.copyOf(containers.all());
        wake();
    }

    /// What is known of the exchange with each peer, a few seconds old at most.
    public Map<NodeId, PeerWatch.Contact> contacts() {
        return tunnel.contacts();
    }

    /// Waits until the tunnel to a member has come up, or its time for that is over: then
    /// `status` names the member.
    public void awaitTunnel(NodeRecord member) throws IOException {
        long deadlineNanos = host.nanoTime() + TUNNEL_TIMEOUT.toNanos();
        while (host.nanoTime() - deadlineNanos < 0) {
            change(() -> tunnel.observePeers(host.instant()));
            var contact = contacts().get(member.id());
            Instant now = host.instant();
            if (contact != null && (contact.isConnected(now) || contact.isSilent(now))) {
                return;
            }
            pause(host.nanoTime() + POLL_NANOS);
        }
    }

    /// The device's peers as of a few seconds ago, with their keys wiped. Never blocks.
    public Map<NodeId, PeerState> recentPeers() {
        return tunnel.recentPeers();
    }

    public DeviceState device() throws IOException {
        return ask(tunnel::state);
    }

    private long onTimer(long nowNanos) throws IOException {
        if (schedule.isPassDue(nowNanos)
                || !filter.isRulesetLoaded()
                || tunnel.isReplacing()
                || parts.keyRotation().needsPass(nowNanos)) {
            pass(nowNanos);
            schedule.checkEnded(parts.prober().isBusy(), 0, host.nanoTime());
        } else if (schedule.isCheckDue(nowNanos)) {
            if (!filter.isOpen() || paths.hasChanged()) {
                pass(nowNanos);
            } else if (tunnel.isTrying(host.instant())) {
                tunnel.reapply(host.instant(), nowNanos);
            } else {
                tunnel.observePeers(host.instant());
            }
            schedule.checkEnded(
                    parts.prober().isBusy(), host.nanoTime() - nowNanos, host.nanoTime());
        }
        if (tunnel.handshakeDueNanos(nowNanos + 1) - nowNanos <= 0) {
            tunnel.reapply(host.instant(), host.nanoTime());
        }
        return tunnel.handshakeDueNanos(schedule.dueNanos(nowNanos));
    }

    /// One pass; whether everything is as it should be now.
    private boolean pass(long nowNanos) {
        List<Finding> found = new ArrayList<>();
        try {
            reconcile(nowNanos, found);
        } catch (IOException e) {
            found.add(ReconcileStatus.failure(e));
        } catch (RuntimeException e) { // the next pass begins anew; until then it must be seen
            LOG.log(Level.ERROR, "pass failed", e);
            found.add(
                    ProblemCode.RECONCILE_FAILED.of(
                            "this is a bug: reconciliation failed with " + e,
                            "report it with the agent's log"));
        }
        attached = List.copyOf(containers.all());
        parts.names().update(attached, containers.hostAddress());
        status.report(found);
        // The node's own claim has to spread, and a disputed key needs a handshake.
        boolean waiting = containers.hostAddress() == null || tunnel.isUndecided();
        loop.dueBy(schedule.passEnded(found.isEmpty(), waiting, host.nanoTime()));
        return found.isEmpty();
    }

    private void reconcile(long nowNanos, List<Finding> found) throws IOException {
        Snapshot before = kernel.snapshot();
        Ownership facts = secure(before, nowNanos);
        Stream.ofNullable(filter.rejection())
                .map(cause -> ProblemCode.RULESET_OUTDATED.of(cause, "check that `nft` works"))
                .forEach(found::add);
        network.openFirewall(before, found);
        if (!containers.all().isEmpty()) {
            // The links that the guard knows of.
            network.apply(Forwarding.on(before, kernel), found);
        }
        if (vxlan.prepare(before, nowNanos, found)) {
            network.updateRuleset();
        }
        Link link = tunnel.ensure(before);
        // A link of that very snapshot: nothing was made.
        Snapshot snapshot = before.links().contains(link) ? before : kernel.snapshot();
        HostNetwork underlay = new HostNetwork(snapshot);
        settle(nowNanos, found);
        publisher.publish(underlay);
        selector.select(gossip.view().own(), facts, underlay, nowNanos);
        SelectedPaths selectedPaths = selector.selectedPaths();
        tunnel.useSecrets(gossip.keyring().secrets());
        parts.keyRotation().advance(tunnel.contacts(), tunnel::useKey);
        tunnel.apply(
                tunnel.desiredPeers(facts, selectedPaths.all(), nowNanos),
                host.instant(),
                host.nanoTime());
        parts.prober().keysApplied(gossip.view().own(), facts.expected());
        try {
            containers.sweep(
                    snapshot.links().stream().map(Link::name).toList(), selectedPaths.mtu());
        } catch (IOException e) { // a full disk must not keep the routes from being set
            found.add(ReconcileStatus.failure(e));
        }
        vxlan.upgrade(before);
        network.apply(facts, selectedPaths, link.index(), found);
    }

    /// Sees to it that nothing arrives or leaves unencrypted except what may.
    private Ownership secure(Snapshot before, long nowNanos) throws IOException {
        Ownership facts = Ownership.of(parts.node().cluster(), gossip.view());
        vxlan.update(facts, before, publisher.endpoints(new HostNetwork(before)), nowNanos);
        network.applyRuleset(before);
        return facts;
    }

    /// Has the guard know all containers now. Called on the loop.
    void updateRuleset() throws IOException {
        network.updateRuleset();
    }

    private void settle(long nowNanos, List<Finding> found) throws IOException {
        List<Member> members = gossip.view().members();
        List<AddressPlan.Conflict> conflicts = containers.settle(members, nowNanos);
        Set<String> losers = new HashSet<>();
        for (AddressPlan.Conflict conflict : conflicts) {
            losers.add(conflict.container());
            found.add(AddressUse.describe(conflict, members, containers::titled));
        }
        for (IpAddress address : containers.unpublished()) {
            found.add(
                    ProblemCode.RECORD_FULL.of(
                            "address "
                                    + address
                                    + " does not fit this node's record, so no other node reaches it",
                            "detach some containers"));
        }
        network.isolate(losers);
        use = new AddressUse(containers.allocations(), containers.hostAddress(), conflicts);
    }

    /// Who has which address on this node, as the last pass left it.
    public AddressUse addressUse() {
        return use;
    }

    /// What is known of the paths. Called from any thread.
    public PathSnapshot paths() {
        return parts.prober().snapshot();
    }

    /// Publishes this node's record between passes. Called on the loop.
    void announce() throws IOException {
        publisher.publish(new HostNetwork(kernel.snapshot()));
    }
}
