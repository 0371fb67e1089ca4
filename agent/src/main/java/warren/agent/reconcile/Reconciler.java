// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.Container;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.ReconcileLoop;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.peer.PathLoop;
import warren.agent.naming.access.GrantExchange;
import warren.agent.naming.access.GrantMessage;
import warren.agent.reconcile.ContainerEvents.Concern;
import warren.agent.reconcile.Pass.Scope;
import warren.agent.reconcile.gateway.GatewayStep;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.control.TrustRequest;
import warren.linux.route.NetworkEvent;
import warren.net.IpAddress;
import warren.paths.Contact;

/// The thread `reconcile`, which decides when a [Pass] runs, and with which scope.
///
/// A full pass compares everything. It runs after kernel events and twice a minute, so nothing
/// depends on an event. A partial pass updates only the tunnel, the ruleset or one container,
/// and turns into a full one if it fails or if other routes or rules must change.
public final class Reconciler implements ReconcileLoop {
    private static final Logger LOG = System.getLogger(Reconciler.class.getName());

    /// A pass may have to start the tunnel's process.
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    /// Two handshakes, 5 s apart, and the first packet after a join.
    private static final Duration TUNNEL_TIMEOUT = Duration.ofSeconds(8);

    /// The same if the path may have to fall back to WebSocket.
    private static final Duration FALLBACK_TIMEOUT = Duration.ofSeconds(20);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// Each poll reads all peers from the tunnel, which takes about a tenth of this.
    private static final long POLL_PER_PEER_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

    private final Host host;
    private final Loop loop;
    private final PassSchedule schedule;
    private final ReconcileStatus status;
    private final LiveMap map;

    private final PathLoop paths;
    private final PacketFilter filter;
    private final Pass pass;
    private final PeerStep peers;
    private final GatewayStep gateway;
    private final GrantExchange grants;
    private final ContainerStep containers;

    /// Whether the loop's queue had no room for a kernel event.
    private final AtomicBoolean eventsLost = new AtomicBoolean();

    /// Whether grants have changed since the timer last ran.
    private boolean grantsChanged;

    public Reconciler(
            NodeCore core,
            Pass pass,
            PeerStep peers,
            GatewayStep gateway,
            GrantExchange grants,
            ContainerStep containers) {
        this.containers = containers;
        this.host = core.host();
        this.loop = host.loop("reconcile", this::onTimer);
        this.schedule = new PassSchedule(host.nanoTime());
        this.status = new ReconcileStatus(host.tunnel());
        this.map = core.map();
        this.paths = peers.paths();
        this.filter = core.filter();
        this.pass = pass;
        this.peers = peers;
        this.gateway = gateway;
        this.grants = grants;
    }

    public void start() {
        loop.start();
    }

    public void stop() {
        loop.stop(TIMEOUT);
        pass.close();
    }

    @Override
    public void wake() {
        loop.offer(
                () -> {
                    schedule.requestPass();
                    reschedule();
                });
    }

    /// Requests a full pass if the event needs one. Called from any thread.
    public void kernelChanged(NetworkEvent event) {
        if (!loop.offer(() -> handle(event))) {
            eventsLost.set(true);
        }
    }

    private void handle(NetworkEvent event) {
        Concern concern = pass.kernelChanged(event);
        if (concern != Concern.NOTHING) {
            scheduleFullPass(concern == Concern.ROUTINE);
        }
    }

    /// Takes a message from another agent. Called from any thread.
    public void receive(IpAddress from, GrantMessage message) {
        loop.offer(
                () -> {
                    grantsChanged |= grants.receive(from, message);
                    loop.dueBy(host.nanoTime());
                });
    }

    /// Looks for new clients of this node's access rules, and for claims to its names. Called from
    /// any thread.
    public void namesChanged() {
        if (containers.hasData() || map.get().local().mayHaveRules()) {
            loop.offer(
                    () -> {
                        grantsChanged |= grants.namesChanged();
                        loop.dueBy(host.nanoTime());
                    });
        }
    }

    /// Applies changed rules of networks without the usual gap. Called from any thread.
    public void networkRulesChanged() {
        loop.offer(this::rulesChanged);
    }

    private void reschedule() {
        loop.dueBy(schedule.dueNanos(host.nanoTime()));
    }

    @Override
    public List<Diagnosis> problems() {
        return status.problems();
    }

    @Override
    public void passNow() throws IOException {
        runEvenIfLate(this::fullPass);
    }

    /// Changes which subnets are trusted.
    ///
    /// @throws IOException if the change is refused, or if the kernel refuses to follow it
    public void trust(TrustRequest change) throws IOException {
        run(() -> pass.trust(change));
    }

    @Override
    public <T> T call(Loop.Work<T> work) throws IOException {
        return loop.call(work, TIMEOUT);
    }

    @Override
    public <T> T callEvenIfLate(Loop.Work<T> work) throws IOException {
        return loop.callEvenIfLate(work, TIMEOUT);
    }

    /// Reads the tunnel's counters now, so that [PathLoop#contact] is current.
    public void observePeers() throws IOException {
        run(
                () -> {
                    peers.observe();
                    gateway.observe();
                });
    }

    /// Waits until the tunnel to a member is up, or until `status` would report the member.
    public void awaitTunnel(NodeRecord member) throws IOException {
        boolean fallback = map.get().view().hasEntryPoint();
        long deadlineNanos =
                host.nanoTime() + (fallback ? FALLBACK_TIMEOUT : TUNNEL_TIMEOUT).toNanos();
        while (host.nanoTime() - deadlineNanos < 0) {
            observePeers();
            Contact contact = paths.contact(member.id());
            if (contact.isConnected(host.instant())
                    || (!fallback && contact.isSilent(host.instant()))) {
                return;
            }
            host.sleep(Math.max(POLL_NANOS, map.get().peers().size() * POLL_PER_PEER_NANOS));
        }
    }

    /// Publishes this node's record between passes. Called on the loop.
    public void announce() {
        pass.announce();
    }

    /// Configures a container that has just got its link. Called on the loop.
    ///
    /// @throws IOException if the ruleset does not cover it, so that it must be detached
    public void attached(Container container) throws IOException {
        if (!tryPartialPass(Scope.CONTAINERS, container)) {
            // A full pass only reports failures, but the caller must learn of a rejected ruleset.
            pass.run(Scope.RULESET, container, new ArrayList<>());
            fullPass();
        }
        grants.poll(host.nanoTime());
    }

    /// Updates the ruleset after containers have lost their links. Called on the loop.
    public void detached() {
        partialPass(Scope.CONTAINERS);
        grants.poll(host.nanoTime());
    }

    /// Updates the ruleset after the rules of running containers have changed. Their names may wait
    /// for this method, so it leaves the host's firewall and the fast path to a later full pass.
    /// Called on the loop.
    public void rulesChanged() {
        try {
            pass.run(Scope.RULESET, null, new ArrayList<>());
        } catch (IOException | RuntimeException e) {
            LOG.log(Level.DEBUG, "ruleset not updated", e);
            fullPass(); // repairs or reports it
        }
        grants.poll(host.nanoTime());
        scheduleFullPass(true);
    }

    /// See [PassSchedule#kernelChanged].
    private void scheduleFullPass(boolean routine) {
        schedule.kernelChanged(routine, map.get().local().containers().size(), host.nanoTime());
        reschedule();
    }

    private long onTimer(long nowNanos) throws IOException {
        if (eventsLost.getAndSet(false)) {
            handle(NetworkEvent.Resync.OVERFLOW);
        }
        containers.pollNames(nowNanos);
        if (grantsChanged || !filter.isRulesetLoaded()) {
            grantsChanged = false;
            partialPass(Scope.CONTAINERS);
        }
        boolean firewallChanged = schedule.takePoll(nowNanos) && filter.pollChanges();
        if (firewallChanged || schedule.isFullPassDue(nowNanos) || pass.isDue()) {
            fullPass();
            schedule.checkEnded(paths.isBusy(), 0, host.nanoTime());
        } else if (schedule.isPassDue(nowNanos) || peers.keyRotation().needsPass(nowNanos)) {
            partialPass(Scope.TUNNEL);
            schedule.checkEnded(paths.isBusy(), 0, host.nanoTime());
        } else if (schedule.isCheckDue(nowNanos)) {
            observePeers();
            schedule.checkEnded(paths.isBusy(), host.nanoTime() - nowNanos, host.nanoTime());
        }
        peers.repeatHandshakes(nowNanos);
        grants.poll(host.nanoTime());
        return peers.tunnel().handshakeDueNanos(schedule.dueNanos(nowNanos));
    }

    /// Returns false if a full pass has to do the work instead.
    private boolean tryPartialPass(Scope scope, @Nullable Container attached) {
        try {
            return schedule.allowsPartialPass() && pass.runPartial(scope, attached);
        } catch (IOException | RuntimeException e) { // the full pass repairs or reports it
            LOG.log(Level.DEBUG, "partial pass failed", e);
            return false;
        }
    }

    private void partialPass(Scope scope) {
        if (!tryPartialPass(scope, null)) {
            fullPass();
        } else if (scope == Scope.TUNNEL) {
            schedule.requestServed(host.nanoTime());
            requestFollowUp();
        }
    }

    private void fullPass() {
        if (schedule.takeAudit(host.nanoTime())) {
            pass.requestAudit();
        }
        List<Diagnosis> found = pass.runFull();
        status.report(found);
        schedule.setPeers(map.get().tunnelPeers().size());
        paths.setPortTaken(ProblemCode.TUNNEL_PORT_IN_USE.isIn(found));
        schedule.fullPassEnded(found.isEmpty(), pass.isWaiting(), host.nanoTime());
        if (found.isEmpty()) {
            pass.hostAddressDue().ifPresent(schedule::fullPassBy);

            requestFollowUp();
        }
        reschedule();
    }

    /// Updating the tunnel can change what the ruleset must hold, for example if a peer has moved
    /// to a trusted subnet.
    private void requestFollowUp() {
        if (pass.isRulesetOutdated() || peers.access().mayEndQuarantine()) {
            schedule.requestPass();
        }
    }
}
