// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.cluster.simulation.WireGuardModel;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.port.FixedPorts;
import warren.net.port.Loopback;

/// A node in which only path discovery is real. Its tunnel has a [SimulatedLink] for each peer.
/// Nodes without NAT relay for others.
final class SimulatedPaths {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /// The size of a packet: a small ping.
    private static final int DATAGRAM = 128;

    private final SimulatedInternet internet;
    private final NodeId id;
    private final SimulatedNat nat;
    private final SimulatedNat.Router router;
    private final Endpoint own;
    private PathFinder finder;
    private final Map<NodeId, SimulatedLink> links = new HashMap<>();

    // When each peer's last packet arrived, and its last reply to this node's traffic.
    private final Map<NodeId, Long> heardNanos = new HashMap<>();
    private final Map<NodeId, Long> repliedNanos = new HashMap<>();

    private final Set<NodeId> partners = new HashSet<>();

    /// The members that this node forwards for, and their endpoints.
    private final Map<NodeId, Endpoint> forwarded = new HashMap<>();

    /// The sessions whose handshake this node's relay has seen. It can forward no others.
    private final Set<WireGuardModel.Handshake> sessions = new HashSet<>();

    /// When this node's relay runs; 0 until a member registers.
    private long relayNanos;

    private PathSnapshot snapshot = PathSnapshot.NONE;
    private PeerEndpoints reach;
    private List<PeerEndpoints> known = List.of();
    private long counter;
    private long echoBytes;
    private int packetSize = DATAGRAM;
    private long dueNanos;
    private long observedNanos;
    private long idleObservationNanos;
    private boolean gathering;
    private boolean entryPoint;
    private boolean listening;
    private boolean dropsEchoes;
    private boolean suspects = true;
    private SimulatedGossip gossip;

    SimulatedPaths(SimulatedInternet internet, int number, SimulatedNat nat, IpAddress outside) {
        this.internet = internet;
        this.id = new NodeId(0, number);
        this.nat = nat;
        this.router = nat.new Router(outside, internet::nowNanos);
        IpAddress inside = IpAddress.v4(10 << 24 | number << 8 | 2);
        this.own = Endpoint.of(nat == SimulatedNat.NONE ? outside : inside, 51820);
        this.reach = Topologies.member(id, List.of(own), List.of());
        this.finder = newFinder();
    }

    /// Loses all state but the records of the members.
    void reboot() {
        finder = newFinder();
        links.values().forEach(SimulatedLink::close);
        links.clear();
        forwarded.clear();
        sessions.clear();
        relayNanos = 0;
        known = List.of();
        readRecords();
    }

    private PathFinder newFinder() {
        return new PathFinder(
                this::ask,
                new NoEchoes() {
                    @Override
                    public long echo(NodeId peer, int size, boolean toAgent) {
                        return sendEcho(peer, size);
                    }
                },
                event -> {
                    if (event instanceof PathEvent.TestDue due) {
                        test(due.entryPoint());
                    }
                },
                internet.now());
    }

    SimulatedNat nat() {
        return nat;
    }

    SimulatedNat.Router router() {
        return router;
    }

    NodeId id() {
        return id;
    }

    /// Makes this node an entry point.
    ///
    /// @param working whether it accepts connections now
    void listen(boolean working) {
        entryPoint = true;
        listening = working;
        announce();
    }

    /// The entry points that its WebSocket process connects to.
    Set<NodeId> connections() {
        return finder.webSockets() == null ? Set.of() : finder.webSockets().connected();
    }

    Set<NodeId> closedRelayPorts() {
        return snapshot.closedRelayPorts();
    }

    Set<NodeId> missed() {
        return finder.webSockets().missed();
    }

    SelectedPath path(SimulatedPaths other) {
        return snapshot.paths().get(other.id).selected();
    }

    private void test(NodeId entry) {
        internet.at(
                internet.nowNanos() + SECOND,
                () -> {
                    if (internet.node(entry.low()).listening) {
                        finder.entryPointPassed(entry, internet.now());
                        run();
                    }
                });
    }

    /// Sends over a WebSocket connection, and tells the receiver the source.
    private void carry(
            boolean fromRelay, Endpoint to, BiConsumer<SimulatedPaths, Endpoint> receive) {
        SimulatedPaths other = internet.node(to.address().low() & 0xffff);
        boolean toClient = Loopback.role(to) == Loopback.Role.CLIENT;
        SimulatedPaths entry = toClient ? this : other;
        Loopback.Role role =
                !toClient
                        ? Loopback.Role.CLIENT
                        : fromRelay ? Loopback.Role.RELAY : Loopback.Role.TUNNEL;
        if (entry.listening && (toClient ? other : this).connections().contains(entry.id)) {
            internet.at(
                    internet.nowNanos()
                            + SECOND / 40
                            + internet.extraDelayNanos(router.address(), other.router.address()),
                    () -> receive.accept(other, role.endpoint(id.low())));
        }
    }

    private static boolean isRelay(Endpoint at) {
        return at.port() == FixedPorts.RELAY || Loopback.role(at) == Loopback.Role.RELAY;
    }

    /// Whether the other has replied to a packet within three seconds.
    boolean reaches(SimulatedPaths other) {
        return internet.nowNanos() - repliedNanos.getOrDefault(other.id, 0L) < 3 * SECOND;
    }

    /// Keeps all members alive, as gossip does while a third node passes its pings on.
    void suspectNobody() {
        suspects = false;
    }

    /// Makes this node learn about the others only while packets pass.
    void useGossip(SimulatedGossip next) {
        gossip = next;
    }

    /// Without [#useGossip], records arrive at once, and only a silent entry point is suspected.
    private PeerEndpoints withState(PeerEndpoints it) {
        if (gossip != null) {
            return gossip.view(this, internet.node(it.id().low()));
        }
        return !it.entryPoint()
                        || !suspects
                        || !partners.contains(it.id())
                        || reaches(internet.node(it.id().low()))
                ? it
                : SimulatedGossip.suspected(it);
    }

    void talkTo(SimulatedPaths other) {
        partners.add(other.id);
    }

    boolean isRelayed(SimulatedPaths other) {
        return finder.peer(other.id) != null && finder.peer(other.id).path().isRelayed();
    }

    /// Whether something has come from the other within three seconds.
    boolean hears(SimulatedPaths other) {
        return heardNanos(other) >= 0 && internet.nowNanos() - heardNanos(other) < 3 * SECOND;
    }

    /// When something has come from the other, in nanoseconds; negative if nothing ever has.
    long heardNanos(SimulatedPaths other) {
        return heardNanos.getOrDefault(other.id, -1L);
    }

    private SimulatedLink link(NodeId peer) {
        return links.computeIfAbsent(
                peer,
                _ -> new SimulatedLink(internet, (to, message) -> transmit(peer, to, message)));
    }

    /// What a record says of this node.
    PeerEndpoints reach() {
        return reach;
    }

    private void announce() {
        LocalNat behind = snapshot.nat();
        Endpoint outside = behind == null || !behind.advertised() ? null : behind.outside();
        List<Endpoint> direct = outside == null ? List.of(own) : List.of(own, outside);
        PeerEndpoints now =
                new PeerEndpoints(id, true, direct, List.of(), null, snapshot.relays(), entryPoint);
        reach = reach.equals(now) ? reach : now;
    }

    void start(long atNanos) {
        internet.at(atNanos, this::second);
    }

    /// What happens once a second: records arrive, the tunnel's device is read, and packets leave.
    private void second() {
        long nowNanos = internet.nowNanos();
        if (readRecords() || isObservationDue(nowNanos)) {
            observe();
        }
        run();
        talk();
        internet.at(nowNanos + SECOND / 2, this::talk);
        internet.at(nowNanos + SECOND, this::second);
    }

    /// Reads the counters every five seconds while the tunnel is not busy, as the agent does.
    void readIdleCountersRarely() {
        idleObservationNanos = 5 * SECOND;
    }

    private boolean isObservationDue(long nowNanos) {
        return nowNanos - observedNanos >= idleObservationNanos
                || finder.isAlerted(internet.now())
                || finder.peers().stream()
                        .anyMatch(
                                it -> it.session() == null || it.session().isBusy(internet.now()));
    }

    /// Returns whether a record or a member's state has changed.
    private boolean readRecords() {
        List<PeerEndpoints> members = internet.others(this).stream().map(this::withState).toList();
        if (members.equals(known)) {
            return false;
        }
        known = members;
        finder.updateTopology(
                Topologies.of(id, own.address(), snapshot.relays(), members), internet.now());
        return true;
    }

    private void observe() {
        long nowNanos = internet.nowNanos();
        observedNanos = nowNanos;
        Map<NodeId, PeerState> states = new HashMap<>();
        links.forEach((peer, link) -> states.put(peer, link.state()));
        for (Peer peer : finder.peers()) {
            if (peer.session() == null) { // which measures the traffic
                peer.setSession(new ProbeSession(SimulatedLink.UNUSED_KEY, null, internet.now()));
            }
        }
        finder.observe(states, Instant.EPOCH.plusNanos(nowNanos), internet.now());
    }

    private void talk() {
        partners.forEach(peer -> sendData(peer, true));
    }

    private void run() {
        long nowNanos = internet.nowNanos();
        long nextNanos = finder.run(internet.now()).nanos();
        if (!finder.snapshot().equals(snapshot)
                || snapshot.paths().values().stream().anyMatch(it -> it.switchTo() != null)) {
            observe(); // a pass reads the device before and after it writes
            // Sorted, because the order of an immutable map differs between JVMs.
            new TreeMap<>(finder.snapshot().paths()).forEach(this::choose);
            observe();
        }
        snapshot = finder.snapshot();
        announce();
        if (dueNanos <= nowNanos || nextNanos < dueNanos) {
            dueNanos = nextNanos;
            internet.at(
                    nextNanos,
                    () -> {
                        if (dueNanos <= internet.nowNanos()) {
                            run();
                        }
                    });
        }
    }

    /// Applies a path as `PeerPlan` does.
    private void choose(NodeId peer, PathSnapshot.Path path) {
        PeerState state = link(peer).state();
        Endpoint at = path.switchTo();
        if (at == null || at.equals(state.endpoint())) {
            return;
        }
        boolean restart = path.newSession().appliesTo(state, true);
        if (restart) {
            links.remove(peer).close();
        }
        link(peer).setEndpoint(at);
        if (restart) {
            link(peer).sendKeepalive();
        }
    }

    /// The bytes of all echo requests that this node has sent.
    long echoBytes() {
        return echoBytes;
    }

    /// Makes its traffic consist of full-sized packets.
    void sendLargePackets() {
        packetSize = 1200;
    }

    PathSnapshot.Path describe(SimulatedPaths other) {
        return snapshot.paths().get(other.id);
    }

    /// Whether `warren peers` would show a path.
    boolean isConnectedTo(SimulatedPaths other) {
        return describe(other) != null
                && finder.peer(other.id)
                        .path()
                        .activity()
                        .contact()
                        .isConnected(Instant.EPOCH.plusNanos(internet.nowNanos()));
    }

    /// The endpoint in use and what this node thinks of it, for the journal of a test.
    List<Object> stateOfPath(SimulatedPaths other) {
        Peer peer = finder.peer(other.id);
        if (peer == null || peer.path().current() == null) {
            return List.of();
        }
        PeerPath path = peer.path();
        String state = path.isOnTrial() ? "trial" : path.works() ? "works" : "lost";
        return List.of(path.kind(), path.current(), state, peer.health().health());
    }

    /// Makes its firewall drop what the tunnel delivers to the host itself.
    void dropEchoes() {
        dropsEchoes = true;
    }

    private long sendEcho(NodeId peer, int size) {
        long number = counter++;
        echoBytes += size;
        tunnel(
                peer,
                size,
                node -> {
                    if (!node.dropsEchoes) {
                        node.tunnel(id, size, _ -> echoed(number));
                    }
                });
        return number;
    }

    private void echoed(long number) {
        runIf(!dropsEchoes && finder.echoed(number, List.of(), internet.now()));
    }

    private long ask(Peer peer, Endpoint to, int hops, int length) {
        long number = counter++;
        if (!to.address().isV4()) {
            askInside(peer.id(), number);
            return number;
        }
        if (Loopback.role(to) != null) {
            carry(false, to, (node, from) -> node.asked(this, number, length, from, to));
            return number;
        }
        Endpoint from = router.out(to);
        if (hops == ProbeOutbox.HOPS) { // others only open the NAT
            internet.probe(from, to, length, node -> node.asked(this, number, length, from, to));
        }
        return number;
    }

    private void askInside(NodeId peer, long number) {
        tunnel(
                peer,
                DATAGRAM,
                node -> {
                    node.probed(id, inside(), Probe.LENGTH);
                    node.tunnel(
                            id,
                            DATAGRAM,
                            self ->
                                    self.answered(
                                            node,
                                            new Probe(Probe.LENGTH, number, own),
                                            node.inside()));
                });
    }

    private Endpoint inside() {
        return Endpoint.of(NodeAddress.of(Topologies.CLUSTER, id), 51820);
    }

    /// @param at where the probe arrived
    private void asked(SimulatedPaths by, long number, int length, Endpoint from, Endpoint at) {
        if (isRelay(at)) {
            if (!from.equals(forwarded.get(by.id)) && internet.dropsAtRelayPort(at, from)) {
                return; // a new source must answer the relay's challenge, which does not arrive
            }
            forwarded.put(by.id, from);
            relayNanos = relayNanos == 0 ? internet.nowNanos() + SECOND : relayNanos;
            if (internet.nowNanos() < relayNanos) {
                return; // its process has to start
            }
        } else if (finder.peer(by.id) != null && finder.ignores(finder.peer(by.id), from)) {
            return;
        } else {
            if (!DisguisedProbe.hasLength(length)) {
                probed(by.id, from, length);
            }
            Endpoint _ = router.out(from); // the answer opens the NAT
        }
        Peer peer = finder.peer(by.id);
        int size = peer == null ? length : PathFinder.replyLength(peer, length, internet.now());
        Probe reply = new Probe(size, number, from);
        if (Loopback.role(from) != null) {
            carry(isRelay(at), from, (node, _) -> node.answered(this, reply, at));
        } else {
            int sent = DisguisedProbe.hasLength(length) ? length : Probe.LENGTH;
            internet.probe(at, from, sent, node -> node.answered(this, reply, at));
        }
    }

    private void answered(SimulatedPaths by, Probe reply, Endpoint from) {
        Peer peer = finder.peer(by.id);
        runIf(
                peer != null
                        && !finder.ignores(peer, from)
                        && finder.answered(peer, reply, from, internet.now()));
    }

    private void probed(NodeId by, Endpoint from, int length) {
        Peer peer = finder.peer(by);
        runIf(peer != null && finder.probedBy(peer, from, length, internet.now()));
    }

    /// Once for what arrives at about the same time, as the agent does.
    private void runIf(boolean news) {
        if (news && !gathering) {
            gathering = true;
            internet.at(
                    internet.nowNanos() + GATHER_NANOS,
                    () -> {
                        gathering = false;
                        run();
                    });
        }
    }

    private void sendData(NodeId peer, boolean answer) {
        tunnel(
                peer,
                packetSize,
                node -> {
                    if (answer) {
                        node.sendData(id, false);
                    } else {
                        node.repliedNanos.put(id, internet.nowNanos());
                    }
                });
    }

    /// Sends a packet through the tunnel.
    ///
    /// @param receive takes the peer when the packet arrives
    void tunnel(NodeId peer, int size, Consumer<SimulatedPaths> receive) {
        SimulatedPaths node = internet.node(peer.low());
        link(peer)
                .send(
                        size,
                        () -> {
                            node.heardNanos.put(id, internet.nowNanos());
                            receive.accept(node);
                        });
    }

    private void transmit(NodeId peer, Endpoint to, WireGuardModel.Message message) {
        BiConsumer<SimulatedPaths, Endpoint> arrive =
                (node, from) -> {
                    if (isRelay(to)) {
                        node.forward(id, peer, from, message);
                    } else if (node.id.equals(peer)) {
                        node.link(id).receive(from, message);
                    }
                };
        if (Loopback.role(to) != null) {
            carry(false, to, arrive);
        } else {
            Endpoint from = router.out(to);
            internet.sendTunnelPacket(from, to, message.size(), node -> arrive.accept(node, from));
        }
    }

    private void forward(NodeId sender, NodeId to, Endpoint from, WireGuardModel.Message message) {
        Endpoint target = forwarded.get(to);
        if (target == null || !from.equals(forwarded.get(sender))) {
            return;
        }
        if (message.type() == WireGuardModel.Type.INITIATION) {
            sessions.add(message.handshake());
        } else if (!sessions.contains(message.handshake())) {
            return;
        }
        BiConsumer<SimulatedPaths, Endpoint> arrive =
                (node, relay) -> node.link(sender).receive(relay, message);
        if (Loopback.role(target) != null) {
            carry(true, target, arrive);
        } else {
            Endpoint relay = Endpoint.of(own.address(), FixedPorts.RELAY);
            internet.sendTunnelPacket(
                    relay, target, message.size(), node -> arrive.accept(node, relay));
        }
    }

    @Override
    public String toString() {
        return "node " + id.low() + " (" + nat + ")";
    }
}
