// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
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
import warren.agent.kernel.Forwarding;
import warren.agent.kernel.HostNetwork;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.Snapshot;
import warren.agent.loop.Loop;
import warren.agent.member.GossipLoop;
import warren.agent.member.Ownership;
import warren.agent.names.Names;
import warren.agent.path.PathNews;
import warren.agent.path.Paths;
import warren.agent.path.Reach;
import warren.agent.path.Way;
import warren.agent.path.Ways;
import warren.agent.probe.Prober;
import warren.agent.store.SavedNode;
import warren.agent.tunnel.PeerWatch;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.Claim;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordBudget;
import warren.control.TrustRequest;
import warren.linux.route.Link;
import warren.net.DeviceState;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The thread `reconcile`: owns the containers and everything that is set in the kernel and the
/// tunnel. Each pass compares all that should be with all that is, and applies the differences; it
/// runs when something changed, and twice a minute in any case, so nothing depends on an event.
public final class Reconciler {
    private static final Logger LOG = System.getLogger(Reconciler.class.getName());

    /// How late a change is mended whose event was lost, or never sent, as of a setting in
    /// `/proc/sys`. A pass over 49 peers costs some 10 ms: most of what an idle agent does.
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// How often it is asked whether what was tried works, and who does not answer.
    private static final long TRIAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long BUSY_LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// How often it is asked whether the guard stands: one question to the kernel, below 0.1 ms.
    private static final long GUARD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// News in a burst cause one pass, not hundreds.
    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// A pass may have to start the tunnel's process.
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    /// Two handshakes, 5 s apart, and the first packet after a join.
    private static final Duration TUNNEL_PATIENCE = Duration.ofSeconds(8);

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// What the reconciler works with.
    public record Parts(
            Host host,
            AgentConfig config,
            SavedNode node,
            Kernel kernel,
            PacketFilter filter,
            Containers containers,
            TrustedSubnets trusted,
            Paths paths,
            Prober prober,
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
    private final List<IpPrefix> overlay;

    // Owned by the loop.
    private long lastPassNanos;
    private long nextPassNanos;
    private long nextTrialNanos;

    // Published to all.
    private volatile List<String> problems = List.of();
    private volatile Ways ways = Ways.NONE;
    private volatile boolean reachable = true;
    private volatile List<Container> attached;
    private volatile AddressUse use = AddressUse.NONE;

    public Reconciler(Parts parts, TunnelStep tunnel, GossipLoop gossip) {
        this.parts = parts;
        this.host = parts.host();
        this.loop = host.loop("reconcile", this::duty);
        this.nextPassNanos = host.nanoTime();
        this.nextTrialNanos = nextPassNanos;
        this.lastPassNanos = nextPassNanos - GAP_NANOS;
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
        this.overlay = NodeAddress.inside(parts.node().cluster());
    }

    public void start() {
        containers.limitClaims(claims -> recordExcess(claims, vxlan.trusted()));
        loop.start();
    }

    public void stop() throws InterruptedException {
        loop.stop(PATIENCE);
        filter.close();
    }

    /// Asks for a pass soon. Called from any thread.
    public void wake() {
        loop.offer(
                () -> {
                    long soon = laterOf(host.nanoTime(), lastPassNanos + GAP_NANOS);
                    nextPassNanos = earlierOf(nextPassNanos, soon);
                    loop.dueBy(soon);
                });
    }

    private static long earlierOf(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private static long laterOf(long one, long other) {
        return one - other > 0 ? one : other;
    }

    /// What the last pass could not get done.
    List<String> lastProblems() {
        return problems;
    }

    /// What the agent cannot get done now, one sentence each.
    public List<String> problems() {
        List<String> now = new ArrayList<>(problems);
        if (now.isEmpty() && tunnel.isStarting()) {
            now.add("the tunnel is starting, and traffic waits for it");
        }
        String complaint = filter.complaint(overlay);
        if (complaint != null) {
            now.add(complaint);
        }
        return now;
    }

    /// Whether this node has an address to tell others.
    public boolean isReachable() {
        return reachable;
    }

    /// How each peer is reached, as the last pass found it.
    public Ways ways() {
        return ways;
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
        loop.call(() -> pass(host.nanoTime()), PATIENCE);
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
                                            subnets -> recordExcess(containers.claims(), subnets));
                    return secure(now, host.nanoTime());
                },
                PATIENCE);
    }

    private int recordExcess(List<Claim> claims, List<IpPrefix> trusted) {
        return RecordBudget.excess(gossip.wanted().withClaims(claims).withTrusted(trusted));
    }

    /// Asks something of what the loop owns.
    public <T> T ask(Loop.Work<T> work) throws IOException {
        return loop.call(work, PATIENCE);
    }

    /// Changes something of what the loop owns.
    public void change(Loop.Task work) throws IOException {
        loop.run(work, PATIENCE);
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
        long deadlineNanos = host.nanoTime() + TUNNEL_PATIENCE.toNanos();
        while (host.nanoTime() - deadlineNanos < 0) {
            change(() -> tunnel.look(host.instant()));
            var contact = contacts().get(member.id());
            Instant now = host.instant();
            if (contact != null && (contact.isConnected(now) || contact.isSilent(now))) {
                return;
            }
            pause(host.nanoTime() + LOOK_NANOS);
        }
    }

    public DeviceState device() throws IOException {
        return ask(tunnel::state);
    }

    private long duty(long nowNanos) throws IOException {
        if (nextPassNanos - nowNanos <= 0 || !filter.isGuarded() || tunnel.isReplacing()) {
            pass(nowNanos);
            nextTrialNanos = host.nanoTime() + lookNanos(0);
        } else if (nextTrialNanos - nowNanos <= 0) {
            if (!filter.isOpen() || paths.hasNews()) {
                pass(nowNanos);
            } else if (tunnel.isTrying(host.instant())) {
                tunnel.again(host.instant());
            } else {
                tunnel.look(host.instant());
            }
            nextTrialNanos = host.nanoTime() + lookNanos(host.nanoTime() - nowNanos);
        }
        return earlierOf(nextPassNanos, nowNanos + GUARD_NANOS);
    }

    /// The pause between looks at the peers: short while packets flow, so that a dead path is
    /// noticed soon, but never so short that looking takes more than a fiftieth of the time.
    private long lookNanos(long tookNanos) {
        return parts.prober().isBusy()
                ? Math.clamp(50 * tookNanos, BUSY_LOOK_NANOS, TRIAL_NANOS)
                : TRIAL_NANOS;
    }

    /// How long everything may stay as it is. The node's own address is waited for: a claim has to
    /// become known first. So is whose a disputed key is.
    private long pauseNanos() {
        boolean waiting = containers.hostAddress() == null || tunnel.isUndecided();
        return waiting ? TRIAL_NANOS : PERIOD_NANOS;
    }

    /// One pass; whether everything is as it should be now.
    private boolean pass(long nowNanos) {
        lastPassNanos = nowNanos;
        List<String> found = new ArrayList<>();
        try {
            reconcile(nowNanos, found);
        } catch (IOException e) {
            found.add(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) { // the next pass begins anew; until then it must be seen
            LOG.log(Level.ERROR, "pass failed", e);
            found.add("this is a bug: reconciliation failed with " + e);
        }
        attached = List.copyOf(containers.all());
        parts.names().update(attached, containers.hostAddress());
        lastPassNanos = host.nanoTime();
        boolean wasFine = problems.isEmpty();
        report(found);
        boolean done = found.isEmpty();
        // What fails for the first time often helps itself at once, as a process that is ending.
        nextPassNanos = lastPassNanos + (done ? pauseNanos() : wasFine ? GAP_NANOS : RETRY_NANOS);
        loop.dueBy(nextPassNanos);
        return done;
    }

    private void report(List<String> found) {
        List<String> before = problems;
        problems = List.copyOf(found);
        for (String problem : found) {
            if (!before.contains(problem)) {
                LOG.log(Level.WARNING, "problem detected: {0}", problem);
            }
        }
        if (found.isEmpty() && !before.isEmpty()) {
            LOG.log(Level.INFO, "all problems are resolved");
        }
    }

    private void reconcile(long nowNanos, List<String> found) throws IOException {
        Snapshot before = kernel.snapshot();
        Ownership facts = secure(before, nowNanos);
        Stream.ofNullable(filter.rejection()).forEach(found::add);
        network.openFirewall(before, found);
        if (!containers.all().isEmpty()) {
            // The links that the guard knows of.
            network.apply(Forwarding.on(before, kernel), found);
        }
        if (vxlan.prepare(before, nowNanos, found)) {
            network.setGuard();
        }
        Link link = tunnel.ensure(before);
        // A link of that very snapshot: nothing was made.
        Snapshot snapshot = before.links().contains(link) ? before : kernel.snapshot();
        HostNetwork underlay = new HostNetwork(snapshot);
        settle(nowNanos, found);
        announce(underlay);
        findWays(facts, underlay, nowNanos);
        tunnel.useSecrets(gossip.standing().secrets());
        tunnel.apply(tunnel.wishes(facts, ways.all(), nowNanos), host.instant());
        containers.sweep(snapshot.links().stream().map(Link::name).toList(), ways.mtu());
        network.apply(facts, ways, link.index(), found);
    }

    /// Sees to it that nothing arrives or leaves unencrypted except what may.
    private Ownership secure(Snapshot before, long nowNanos) throws IOException {
        Ownership facts = Ownership.of(parts.node().cluster(), gossip.view());
        vxlan.look(facts, before, endpoints(new HostNetwork(before)), nowNanos);
        network.guard(before);
        return facts;
    }

    /// Has the guard know all containers now. Called on the loop.
    void setGuard() throws IOException {
        network.setGuard();
    }

    private void settle(long nowNanos, List<String> found) throws IOException {
        List<Member> members = gossip.view().members();
        List<AddressPlan.Conflict> conflicts = containers.settle(members, nowNanos);
        Set<String> losers = new HashSet<>();
        for (AddressPlan.Conflict conflict : conflicts) {
            losers.add(conflict.container());
            found.add(containers.titled(AddressUse.describe(conflict, members)));
        }
        for (IpAddress address : containers.unpublished()) {
            found.add(
                    "address "
                            + address
                            + " does not fit this node's record, so no other node reaches it;"
                            + " detach some containers");
        }
        network.isolate(losers);
        use = new AddressUse(containers.allocations(), containers.hostAddress(), conflicts);
    }

    /// Who has which address on this node, as the last pass left it.
    public AddressUse addressUse() {
        return use;
    }

    /// Publishes what our record should say now, where it says something else.
    private void announce(HostNetwork underlay) {
        List<HostPort> endpoints = endpoints(underlay);
        List<IpPrefix> trusted = vxlan.trusted();
        reachable = !endpoints.isEmpty();
        var claims = containers.claims();
        PathNews found = parts.prober().news();
        gossip.publish(
                content -> {
                    NodeContent next = content.withClaims(claims).withTrusted(trusted);
                    if (!found.equals(PathNews.NONE)) { // nobody was asked yet
                        next = next.withRelays(found.relays());
                    }
                    // Without any address for a moment, as while a link flaps, the old ones stay.
                    return endpoints.isEmpty() ? next : next.withEndpoints(endpoints);
                });
    }

    /// What is known of the paths. Called from any thread.
    public PathNews paths() {
        return parts.prober().news();
    }

    private List<HostPort> endpoints(HostNetwork underlay) {
        List<HostPort> said = parts.node().settings().endpoints();
        return paths.withOutside(
                said, Paths.announced(said, underlay, overlay, parts.config().tunnelPort()));
    }

    /// The same between passes. Called on the loop.
    void announce() throws IOException {
        announce(new HostNetwork(kernel.snapshot()));
    }

    /// Containers may send what the widest way takes; routes say where less is taken.
    private void findWays(Ownership facts, HostNetwork underlay, long nowNanos) {
        Map<NodeId, Way> found = new HashMap<>();
        List<Reach> reaches = new ArrayList<>();
        Map<NodeId, IpAddress> near = new HashMap<>();
        for (Member member : facts.expected()) {
            Reach reach = paths.reach(member, underlay, nowNanos);
            reaches.add(reach);
            IpAddress address = paths.near(member.record());
            if (address != null) {
                near.put(reach.id(), address);
            }
            found.put(member.id(), paths.to(member, reach, underlay, nowNanos));
        }
        NodeRecord own = gossip.view().own();
        parts.prober().know(own.id(), own.content().relays(), reaches, near, underlay);
        Ways next = Ways.of(found, HostNetwork.tunnelMtu(underlay.mtuOfLinks()));
        if (next.mtu() != ways.mtu()) {
            LOG.log(Level.INFO, "mtu chosen mtu={0}", next.mtu());
            containers.resize(next.mtu());
        }
        ways = next;
    }
}
