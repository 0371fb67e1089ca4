// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.access.GrantExchange;
import warren.agent.access.GrantMessage;
import warren.agent.container.Container;
import warren.agent.firewall.PacketFilter;
import warren.agent.host.Host;
import warren.agent.host.Loop;
import warren.agent.kernel.HostNetwork;
import warren.agent.kernel.Snapshot;
import warren.agent.map.LiveMap;
import warren.agent.map.NetworkMap;
import warren.agent.peer.Contact;
import warren.agent.peer.PathLoop;
import warren.agent.problem.ProblemCode;
import warren.cluster.node.NodeRecord;
import warren.control.FastPathStatus;
import warren.control.Finding;
import warren.control.TrustRequest;
import warren.linux.route.Link;
import warren.linux.route.NetworkEvent;
import warren.net.DeviceState;
import warren.net.IpAddress;

/// The thread `reconcile`, which applies the [NetworkMap] to the kernel and the tunnel.
///
/// A full pass compares everything. It runs after kernel events and twice a minute, so nothing
/// depends on an event. A partial pass updates only the tunnel, the ruleset or one container,
/// and turns into a full one if it fails or if other routes or rules must change.
public final class Reconciler {
    private static final Logger LOG = System.getLogger(Reconciler.class.getName());

    /// A pass may have to start the tunnel's process.
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    /// Two handshakes, 5 s apart, and the first packet after a join.
    private static final Duration TUNNEL_TIMEOUT = Duration.ofSeconds(8);

    /// The same if the path may have to fall back to WebSocket.
    private static final Duration FALLBACK_TIMEOUT = Duration.ofSeconds(20);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Host host;
    private final Loop loop;
    private final PassSchedule schedule;
    private final ReconcileStatus status;
    private final LiveMap map;

    private final PathLoop paths;
    private final KeyRotation keyRotation;
    private final RecordPublisher publisher;
    private final ContainerStep containers;
    private final FirewallStep firewall;
    private final TunnelStep tunnel;
    private final GatewayStep gateway;
    private final KernelStep kernel;
    private final FastPathStep fastPath;
    private final GrantExchange grants;

    /// Whether grants have changed since the timer last ran.
    private boolean grantsChanged;

    /// As of the last full pass; null until the tunnel has run.
    private @Nullable HostNetwork underlay;

    public Reconciler(
            Host host,
            LiveMap map,
            PathLoop paths,
            KeyRotation keyRotation,
            RecordPublisher publisher,
            ContainerStep containers,
            FirewallStep firewall,
            TunnelStep tunnel,
            GatewayStep gateway,
            KernelStep kernel,
            FastPathStep fastPath,
            GrantExchange grants) {
        this.host = host;
        this.loop = host.loop("reconcile", this::onTimer);
        this.schedule = new PassSchedule(host.nanoTime());
        this.status = new ReconcileStatus(host.tunnel());
        this.map = map;

        this.paths = paths;
        this.keyRotation = keyRotation;
        this.publisher = publisher;
        this.containers = containers;
        this.firewall = firewall;
        this.tunnel = tunnel;
        this.gateway = gateway;
        this.kernel = kernel;
        this.fastPath = fastPath;
        this.grants = grants;
    }

    public void start() {
        loop.start();
    }

    public void stop() {
        loop.stop(TIMEOUT);
        firewall.filter().close();
        fastPath.close();
    }

    /// Requests a pass after a change of the members, paths or containers. Called from any thread.
    public void wake() {
        loop.offer(
                () -> {
                    schedule.requestPass();
                    reschedule();
                });
    }

    /// Requests a full pass. Called from any thread.
    public void kernelChanged(NetworkEvent event) {
        loop.offer(
                () -> {
                    schedule.kernelChanged(
                            kernel.changed(event), map.get().local().containers().size());
                    reschedule();
                });
    }

    /// Takes a datagram from another agent. Called from any thread.
    public void receive(IpAddress from, byte[] datagram) {
        GrantMessage message = GrantMessage.parse(datagram);
        if (message != null) {
            loop.offer(
                    () -> {
                        grantsChanged |= grants.receive(from, message);
                        loop.dueBy(host.nanoTime());
                    });
        }
    }

    /// Looks for new clients of this node's access rules. Called from any thread.
    public void namesChanged() {
        if (map.get().local().containers().stream().anyMatch(it -> it.rule() != null)) {
            loop.offer(
                    () -> {
                        grants.namesChanged();
                        loop.dueBy(host.nanoTime());
                    });
        }
    }

    private void reschedule() {
        loop.dueBy(schedule.dueNanos(host.nanoTime()));
    }

    /// The problems of the last pass, or that the tunnel is still starting.
    public List<Finding> problems() {
        return status.problems();
    }

    public FastPathStatus fastPath() {
        return fastPath.status();
    }

    /// Runs a full pass now and waits for it.
    public void passNow() throws IOException {
        runEvenIfLate(this::fullPass);
    }

    /// Changes which subnets are trusted.
    ///
    /// @throws IOException if the change is refused, or if the kernel refuses to follow it
    public void trust(TrustRequest change) throws IOException {
        run(
                () -> {
                    Snapshot now = kernel.snapshot();
                    publisher.trust(change, new HostNetwork(now));
                    fastPath.withdrawInherited();
                    firewall.secure(map, now, publisher.trusted(new HostNetwork(now)));
                });
    }

    /// Removes a device and runs a full pass, even if the caller stops waiting.
    public <T> T removeDevice(Loop.Work<T> removal) throws IOException {
        return callEvenIfLate(
                () -> {
                    T result = removal.run();
                    fullPass();
                    return result;
                });
    }

    /// Runs work on the loop and waits for its result.
    public <T> T call(Loop.Work<T> work) throws IOException {
        return loop.call(work, TIMEOUT);
    }

    public void run(Loop.Task work) throws IOException {
        loop.run(work, TIMEOUT);
    }

    /// See [Loop#callEvenIfLate].
    private <T> T callEvenIfLate(Loop.Work<T> work) throws IOException {
        return loop.callEvenIfLate(work, TIMEOUT);
    }

    public void runEvenIfLate(Loop.Task work) throws IOException {
        boolean _ = callEvenIfLate(work.asWork());
    }

    /// Reads the tunnel's counters now, so that [PathLoop#contact] is current.
    public void observePeers() throws IOException {
        run(
                () -> {
                    DeviceState state = host.tunnel().state();
                    paths.observe(state);
                    state.destroy();
                    gateway.observe();
                });
    }

    /// Reads the devices' handshakes and traffic now.
    public void observeDevices() throws IOException {
        run(gateway::observe);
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
            host.sleep(POLL_NANOS);
        }
    }

    /// Publishes this node's record between passes. Called on the loop.
    void announce() {
        publisher.publish(Objects.requireNonNull(underlay));
    }

    /// Configures a container that has just got its link. Called on the loop.
    ///
    /// @throws IOException if the ruleset does not cover it, so that it must be detached
    void attached(Container container) throws IOException {
        containers.publish();
        fastPath.relinked(container);
        firewall.load(map.get());
        pass(
                now -> {
                    firewall.reload(map.get(), now);
                    kernel.add(map.get(), container);
                });
        grants.poll(host.nanoTime());
    }

    /// Updates the ruleset after containers have lost their links. Called on the loop.
    void detached() {
        containers.publish();
        pass(now -> firewall.reload(map.get(), now));
        grants.poll(host.nanoTime());
    }

    private long onTimer(long nowNanos) throws IOException {
        PacketFilter filter = firewall.filter();
        if (grantsChanged || !filter.isRulesetLoaded()) {
            grantsChanged = false;
            pass(now -> firewall.reload(map.get(), now));
        }
        boolean check = schedule.isCheckDue(nowNanos);
        if (schedule.isFullPassDue(nowNanos)
                || host.tunnel().isReplacing()
                || gateway.isDue()
                || (check && !filter.isOpen())) {
            fullPass();
            schedule.checkEnded(paths.isBusy(), 0, host.nanoTime());
        } else if (schedule.isPassDue(nowNanos) || keyRotation.needsPass(nowNanos)) {
            pass(
                    now -> {
                        firewall.reload(map.get(), now);
                        updateTunnel(now);
                    });
            schedule.checkEnded(paths.isBusy(), 0, host.nanoTime());
        } else if (check) {
            observePeers();
            schedule.checkEnded(paths.isBusy(), host.nanoTime() - nowNanos, host.nanoTime());
        }
        if (tunnel.handshakeDueNanos(nowNanos + 1) - nowNanos <= 0) {
            applyPeers();
        }
        grants.poll(host.nanoTime());
        return tunnel.handshakeDueNanos(schedule.dueNanos(nowNanos));
    }

    private interface PartialStep {
        void run(HostNetwork underlay) throws IOException;
    }

    private void pass(PartialStep step) {
        HostNetwork known = underlay;
        List<Finding> found = new ArrayList<>();
        try {
            if (known != null && schedule.allowsPartialPass() && !isKernelOutdated()) {
                containers.settle(host.nanoTime(), found);
                publisher.publish(known);
                step.run(known);
                if (found.isEmpty() && !isKernelOutdated() && !isWaiting()) {
                    containers.serveDns();
                    return;
                }
            }
        } catch (IOException | RuntimeException e) { // the full pass repairs or reports it
            LOG.log(Level.DEBUG, "partial pass failed", e);
        }
        fullPass();
    }

    private boolean isKernelOutdated() {
        return firewall.isOutdated(map.get())
                || kernel.isOutdated(map.get())
                || fastPath.isOutdated();
    }

    /// Whether to look again soon without an event: this node's first claim has yet to spread, or a
    /// disputed key needs a handshake.
    private boolean isWaiting() {
        return map.get().local().addresses().host() == null || tunnel.isUndecided();
    }

    private void fullPass() {
        List<Finding> found = new ArrayList<>();
        boolean complete = false;
        try {
            reconcile(found);
            complete = true;
        } catch (IOException e) {
            found.add(ReconcileStatus.failure(e));
        } catch (RuntimeException e) { // the next pass starts over; until then it must be visible
            LOG.log(Level.ERROR, "pass failed", e);
            found.add(
                    ProblemCode.RECONCILE_FAILED.of(
                            "this is a bug: reconciliation failed with " + e,
                            "report it with the agent's log"));
        }
        if (!complete) {
            fastPath.passFailed(map.get(), firewall.filter());
        }
        gateway.afterPass();
        containers.serveDns();
        status.report(found);
        paths.setPortTaken(ProblemCode.TUNNEL_PORT_IN_USE.isIn(found));
        schedule.fullPassEnded(
                found.isEmpty(),
                isWaiting() || fastPath.isWaiting() || gateway.isWaiting(),
                host.nanoTime());
        if (found.isEmpty() && firewall.isOutdated(map.get())) {
            schedule.requestPass();
        }
        reschedule();
    }

    private void reconcile(List<Finding> found) throws IOException {
        gateway.publish();
        Snapshot before = kernel.snapshot();
        containers.publish();
        firewall.secure(map, before, publisher.trusted(new HostNetwork(before)));
        firewall.open(map.get(), before, host.nanoTime(), found);
        Link link = tunnel.ensure(before);
        Snapshot snapshot = before.links().contains(link) ? before : kernel.snapshot();
        HostNetwork now = new HostNetwork(snapshot);
        underlay = now;
        map.update(local -> local.withLinkMtu(HostNetwork.tunnelMtu(now.mtuOfLinks())));
        containers.settle(host.nanoTime(), found);
        publisher.publish(now);
        updateTunnel(now);
        containers.sweep(snapshot, found);
        gateway.apply(snapshot);

        NetworkMap applied = map.get();
        fastPath.apply(applied, kernel.apply(applied, link.index(), before, found), link.index());
        paths.routed(applied);
    }

    private void updateTunnel(HostNetwork now) throws IOException {
        paths.setMembers(map.get(), now);

        keyRotation.advance(paths::contact, tunnel::useKey);
        paths.applied(applyPeers());
        publisher.publish(now); // with the relays and the NAT that the paths have found
        schedule.requestServed(host.nanoTime());
    }

    /// Hands the device's state to path discovery, and applies the resulting map to the device.
    @CanIgnoreReturnValue
    private NetworkMap applyPeers() throws IOException {
        DeviceState state = host.tunnel().state();
        try {
            paths.observe(state);
            NetworkMap next = map.setPaths(paths.snapshot());
            containers.resize(next.mtu());
            Loop.Work<Boolean> apply =
                    () ->
                            tunnel.apply(
                                    next, paths::contact, state, host.instant(), host.nanoTime());
            if (grants.access().route(next, () -> firewall.load(next), apply, this::wake)) {
                observePeers(); // so that new peers are probed at once
            }
            return next;
        } finally {
            state.destroy();
        }
    }
}
