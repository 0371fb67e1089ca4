// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.firewall.NftRuleset;
import warren.agent.host.AgentSocket;
import warren.agent.host.Deadlines;
import warren.agent.host.Host;
import warren.agent.host.Loop;
import warren.agent.host.ProbeSocket;
import warren.agent.kernel.HostNetwork;
import warren.agent.map.NetworkMap;
import warren.agent.map.PathSnapshot;
import warren.agent.tunnel.DevicePeers;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireguardKeys;
import warren.cluster.probe.KeyNotice;
import warren.cluster.probe.Probe;
import warren.control.api.Diagnosis;
import warren.net.DeviceState;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PrivateKey;

/// The thread `paths`, which owns all peer state. The reconciler hands it the map and the tunnel's
/// counters, and reads back a [PathSnapshot]. Public methods may be called from any thread.
///
/// Times that go to the finder, the prober and the peers are readings of the [PathClock].
public final class PathLoop {
    private static final Logger LOG = System.getLogger(PathLoop.class.getName());

    /// A flood of probes must not hold up the reconciler for longer.
    private static final Duration OBSERVE_TIMEOUT = Duration.ofSeconds(1);

    private final Host host;
    private final Loop loop;
    private final ClusterId cluster;
    private final boolean relays;
    private final Runnable onChange;
    private final SignsOfLife signs;
    private final EndpointNames names;
    private final Map<NodeId, IpAddress> joinAddresses = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Topology> nextTopology = new AtomicReference<>();

    // Owned by the loop.
    private final PathClock clock;
    private final RoundTrips roundTrips;
    private final Prober prober;
    private final Echoes echoes;
    private final PathFinder finder;
    private final DeadPeerSweep sweep;
    private final RelayRegistrar registrar;
    private final WebSockets webSockets;
    private final KeyNotices notices;
    private final FinderSchedule schedule;

    // Read by any thread.
    private volatile @Nullable RelayServer relay;
    private volatile PathSnapshot snapshot = PathSnapshot.NONE;
    private volatile boolean alerted;
    private volatile boolean portTaken;
    private volatile Map<NodeId, Contact> contacts = Map.of();

    /// @param relayMbit the most to forward for others, in 10⁶ bits a second; 0 to refuse
    /// @param onChange called when the snapshot or the addresses of a DNS name have changed
    public PathLoop(
            Host host,
            ClusterId cluster,
            Path relayDirectory,
            int relayMbit,
            AgentSocket agents,
            WebSockets webSockets,
            KeyNotices notices,
            SignsOfLife signs,
            Runnable onChange) {
        this.host = host;
        this.loop = host.loop("paths", this::onTimer);
        this.cluster = cluster;
        this.relays = relayMbit > 0;
        this.onChange = onChange;
        this.names = new EndpointNames(onChange);
        this.clock = new PathClock(host::nanoTime);
        this.roundTrips = new RoundTrips(host::nanoTime);
        this.prober = new Prober(host.instant(), clock.now(), roundTrips::probeSent);
        this.echoes = new Echoes(host, cluster, agents);
        this.finder = new PathFinder(prober, echoes, this::testEntryPoint, clock.now());
        this.sweep = new DeadPeerSweep(prober, finder::peer, clock.now());
        this.signs = signs;
        this.webSockets = webSockets;
        this.registrar = new RelayRegistrar(host, relayDirectory, relayMbit);
        this.notices = notices;
        this.schedule = new FinderSchedule(clock.now());
    }

    public void start() throws IOException {
        prober.start(host.openProbes((from, datagram) -> enqueue(from, datagram, false)));
        if (relays) {
            registrar.resume();
            ProbeSocket socket = host.openProbes((from, datagram) -> enqueue(from, datagram, true));
            relay = new RelayServer(registrar, prober, notices, socket);
        } else {
            registrar.end();
        }
        echoes.start((number, addresses) -> loop.offer(() -> echoed(number, addresses)));
        loop.start();
    }

    public void stop() {
        loop.stop(Loop.TIMEOUT);
        prober.close();
        echoes.close();
        notices.clear();
        RelayServer server = relay;
        if (server != null) {
            server.socket().close();
        }
    }

    /// Stops the relay, whose process otherwise outlives the agent.
    public void stopRelay() throws IOException {
        Loop.Task end = registrar::end;
        boolean _ = loop.callEvenIfLate(end.asWork(), Loop.TIMEOUT);
    }

    /// The ports between which the ruleset redirects probes.
    public NftRuleset.Ports ports(int tunnel) {
        RelayServer server = relay;
        return new NftRuleset.Ports(
                tunnel, prober.socket().port(), server == null ? 0 : server.socket().port());
    }

    public List<Diagnosis> problems() {
        return Stream.ofNullable(registrar.problem()).toList();
    }

    public PathSnapshot snapshot() {
        return snapshot;
    }

    /// At most a few seconds old.
    public Contact contact(NodeId peer) {
        return contacts.getOrDefault(peer, Contact.NONE);
    }

    /// Whether the tunnel's counters should be observed often: because it sends much to some peer,
    /// so that a dead path should be noticed soon, or because a path is failing its check.
    public boolean isBusy() {
        return prober.isBusy() || alerted;
    }

    /// Adds the address at which a member answered a join exchange to its candidates.
    public void joinedAt(NodeId member, IpAddress address) {
        joinAddresses.put(member, address);
    }

    /// Takes effect with the next [#observe].
    public void setMembers(NetworkMap map, HostNetwork underlay) {
        setTopology(Topology.of(map, underlay, names, joinAddresses, host.nanoTime()));
    }

    void setTopology(Topology topology) {
        nextTopology.set(topology);
    }

    /// Takes the device's state, which the caller may wipe afterwards. Waits up to a second for the
    /// snapshot to reflect it, so that a new peer is added together with its endpoint.
    public void observe(DeviceState device) {
        Map<NodeId, PeerState> states = DevicePeers.byNode(cluster, device);
        PrivateKey key = copy(device.privateKey());
        if (!loop.offer(() -> observe(states, key)) && key != null) {
            key.destroy();
        }
        try {
            loop.run(() -> {}, OBSERVE_TIMEOUT);
        } catch (IOException e) { // the next observation catches up
            LOG.log(Level.DEBUG, "paths are late reason={0}", e.getMessage());
        }
    }

    private static @Nullable PrivateKey copy(@Nullable PrivateKey key) {
        if (key == null) {
            return null;
        }
        byte[] bytes = key.toBytes();
        PrivateKey copy = new PrivateKey(bytes);
        Arrays.fill(bytes, (byte) 0);
        return copy;
    }

    private void observe(Map<NodeId, PeerState> states, @Nullable PrivateKey key) {
        Topology topology = nextTopology.getAndSet(null);
        if (topology != null) {
            finder.updateTopology(topology, clock.now());
        }
        if (key != null) {
            prober.updateKeys(finder.peers(), states, key, clock.now());
            key.destroy();
        }
        finder.observe(states, host.instant(), clock.now());
        publishContacts();
        if (key != null) { // a new device has no peers yet, and the relay must keep its members
            sessionsChanged();
        }
        publish();
        findSoon();
    }

    /// Also tells gossip which of the members that it does not hear still have a working tunnel.
    private void publishContacts() {
        Instant now = host.instant();
        Map<NodeId, Contact> observed = HashMap.newHashMap(finder.peers().size());
        for (Peer peer : finder.peers()) {
            Contact contact = peer.path().activity().contact();
            observed.put(peer.id(), contact);
            if (!peer.endpoints().alive() && contact.hasReceivedSince(contact(peer.id()), now)) {
                signs.tunnelReceived().accept(peer.id());
            }
        }
        contacts = observed;
    }

    /// While another program holds the tunnel's port, probes to that port are ignored. A reply
    /// would make peers conclude that something between the nodes filters WireGuard.
    public void setPortTaken(boolean taken) {
        portTaken = taken;
    }

    /// Takes the map whose keys and endpoints the tunnel now has.
    ///
    /// @param own this node's newest record
    public void applied(NetworkMap map, NodeRecord own) {
        loop.offer(
                () -> {
                    finder.applied(map.paths(), clock.now());
                    sweep.update(own.id(), map.tunnelPeers());
                    notices.update(own, map.tunnelPeers(), prober.socket()::send, host.nanoTime());
                    sessionsChanged();
                    loop.dueBy(host.nanoTime());
                });
    }

    /// Takes the map whose routes the kernel now has.
    public void routed(NetworkMap map) {
        loop.offer(
                () -> {
                    if (finder.routed(map::usesVxlan)) {
                        findSoon();
                    }
                });
    }

    private void sessionsChanged() {
        Map<NodeId, WireguardKeys> keys = new HashMap<>();
        for (Peer peer : finder.peers()) {
            ProbeSession session = peer.session();
            if (session != null) {
                keys.put(
                        peer.id(),
                        new WireguardKeys(session.publicKey(), notices.nextKey(peer.id())));
                if (session.hasEndpoint()) {
                    notices.locate(peer.id(), session.endpoint(), host.nanoTime());
                }
            }
        }
        registrar.update(keys);
    }

    /// Probes a peer's agent at the tunnel's current or last direct endpoint, without waiting.
    ///
    /// @return tells later whether the reply has arrived; null if the test proves nothing
    public Supplier<@Nullable Boolean> test(NodeId id) {
        AtomicReference<@Nullable SentProbe> sent = new AtomicReference<>();
        loop.offer(() -> sent.set(sendTest(finder.peer(id))));
        return () ->
                Optional.ofNullable(sent.get())
                        .filter(it -> it.expectsReply() || it.reply().get())
                        .map(it -> it.reply().get())
                        .orElse(null);
    }

    /// See [ReplyTimes#allowance]. Also starts a new measurement, without waiting.
    public Duration replyAllowance(NodeId id, boolean silent) {
        if (echoes.times().startMeasurement(id, host.nanoTime())) {
            loop.offer(() -> echoes.measure(id));
        }
        return echoes.times().allowance(id, silent, host.nanoTime());
    }

    /// See [ReplyTimes#roundTrip].
    public Duration roundTrip(NodeId id) {
        return echoes.times().roundTrip(id, host.nanoTime());
    }

    private record SentProbe(AtomicBoolean reply, boolean expectsReply) {}

    private @Nullable SentProbe sendTest(@Nullable Peer peer) {
        ProbeSession session = peer == null ? null : peer.session();
        if (peer == null || session == null || !session.hasEndpoint()) {
            return null;
        }
        boolean direct = peer.kind(session.endpoint().withoutSource()).isDirectUdp();
        Endpoint at = direct ? session.endpoint() : peer.path().lastDirect();
        if (at == null) {
            return null;
        }
        AtomicBoolean reply =
                session.expectReply(prober.send(peer, at, ProbeSocket.HOPS, Probe.LENGTH));
        // If the tunnel left the endpoint because it was silent, a lost probe is expected and says
        // nothing about the peer's agent. A reply still proves that UDP passes again.
        return new SentProbe(reply, direct || peer.path().failed().contains(at));
    }

    /// Keeps only the head of a probe: thousands of 64 KiB may wait.
    private void enqueue(Endpoint from, byte[] datagram, boolean atRelay) {
        RelayServer server = atRelay ? relay : null;
        if (atRelay && server == null) {
            return; // still starting
        }
        byte[] disguised = atRelay ? null : DisguisedProbe.head(datagram);
        byte[] head = disguised == null ? Probe.head(datagram) : disguised;
        if (head != null) {
            loop.offer(() -> receive(from, head, disguised != null, server));
        }
        KeyNotice.Header header = KeyNotice.Header.of(datagram);
        if (header != null && server != null) {
            loop.offer(() -> server.forward(from, header, datagram));
        } else if (header != null) {
            loop.offer(
                    () ->
                            notices.receive(
                                    header,
                                    datagram,
                                    from,
                                    prober.socket()::send,
                                    host.nanoTime()));
        }
    }

    private void receive(
            Endpoint from, byte[] head, boolean disguised, @Nullable RelayServer server) {
        Prober.Received received = prober.read(head);
        if (received == null
                || (server == null && (portTaken || finder.ignores(received.peer(), from)))) {
            return;
        }
        Probe probe = received.probe();
        ProbeSession session = received.session();
        Peer peer = received.peer();
        if (server != null) {
            server.receive(from, received);
            loop.dueBy(registrar.check(host.nanoTime())); // its process may have to start
        } else if (probe.seen() != null) {
            session.answered(probe, clock.now());
            loop.dueBy(clock.toHostNanos(session.dueAt()));
            if (!finder.isInsideTunnel(peer, from)) {
                roundTrips.probeAnswered(peer.id(), probe.counter());
            }
            if (!peer.endpoints().alive()) {
                signs.probeAnswered().accept(peer.id());
            }
            if (finder.answered(peer, probe, from, clock.now())) {
                findSoon();
            }
        } else if (session.isNew(probe)) {
            int length = PathFinder.replyLength(peer, probe.size(), clock.now());
            Probe reply = new Probe(length, probe.counter(), from);
            prober.socket().send(from, Prober.seal(reply, session, disguised));
            if (!disguised && finder.probedBy(peer, from, probe.size(), clock.now())) {
                findSoon();
            }
        }
    }

    private void echoed(long number, List<IpAddress> addresses) {
        if (finder.echoed(number, addresses, clock.now())) {
            findSoon();
        }
    }

    private void testEntryPoint(NodeId id, boolean rejoin) {
        Loop.Task passed =
                () -> {
                    finder.entryPointPassed(id, clock.now());
                    findSoon();
                };
        webSockets.test(id, rejoin, () -> loop.offer(passed));
    }

    private void findSoon() {
        schedule.request(clock.now());
        loop.dueBy(clock.toHostNanos(schedule.dueAt()));
    }

    /// Runs what follows the [PathClock], and returns the host's time at which to call again.
    private long discoverPaths() {
        clock.adjust(roundTrips.typicalNanos());
        PathTime now = clock.now();
        if (finder.clockLags(clock.lagNanos(), now)) {
            schedule.request(now);
        }
        if (now.hasReached(schedule.dueAt())) {
            schedule.ran(finder.run(now), finder.peers().size(), now);
            publish();
        }
        PathTime next = prober.measure(finder.peers(), this::findSoon, now);
        return clock.wakeUpNanos(sweep.run(now, PathTime.earlier(next, schedule.dueAt())));
    }

    private long onTimer(long nowNanos) {
        long next = Deadlines.earlier(discoverPaths(), registrar.check(nowNanos));
        WebSockets.Needs needs = finder.webSockets();
        if (needs != null) {
            next = Deadlines.earlier(next, webSockets.update(needs, nowNanos));
        }
        return Deadlines.earlier(next, notices.send(prober.socket()::send, nowNanos));
    }

    private void publish() {
        boolean wasAlerted = alerted;
        alerted = finder.isAlerted(clock.now());
        PathSnapshot before = snapshot;
        snapshot = finder.snapshot(); // even if it is equal, so that the next comparison is cheap
        if (!snapshot.equals(before) || (alerted && !wasAlerted)) {
            onChange.run();
        }
    }
}
