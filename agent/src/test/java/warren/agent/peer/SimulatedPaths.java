// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.agent.host.ProbeSocket;
import warren.agent.map.LocalNat;
import warren.agent.map.PathSnapshot;
import warren.agent.map.SelectedPath;
import warren.agent.store.TestNodes;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;
import warren.tunnel.relay.RelayOptions;
import warren.websocket.Loopback;

/// A node in which only path discovery is real. Its tunnel sends an occasional packet, and roams as
/// WireGuard does. Nodes without NAT relay for others.
final class SimulatedPaths {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final PublicKey UNUSED_KEY = new PublicKey(new byte[32]);

    /// The size of a packet: a small ping.
    private static final int DATAGRAM = 128;

    private static final class Link {
        private @Nullable Endpoint at;

        /// The previous endpoint, to which the userspace device does not roam back for a second.
        private @Nullable Endpoint left;

        private long leftNanos;

        /// When the newest session began. The packets of older ones cannot be decrypted.
        private long sessionNanos;

        private long received;
        private long sent;
        private long heardNanos = -1;

        /// When the peer last replied to a packet.
        private long repliedNanos;
    }

    private final SimulatedInternet internet;
    private final NodeId id;
    private final SimulatedNat nat;
    private final SimulatedNat.Router router;
    private final Endpoint own;
    private final PathFinder finder;
    private final Map<NodeId, Link> links = new HashMap<>();
    private final Set<NodeId> partners = new HashSet<>();

    /// The members that this node forwards for, and their endpoints.
    private final Map<NodeId, Endpoint> forwarded = new HashMap<>();

    /// When this node's relay runs; 0 until a member registers.
    private long relayNanos;

    private PathSnapshot snapshot = PathSnapshot.NONE;
    private PeerEndpoints reach;
    private List<PeerEndpoints> known = List.of();
    private long counter;
    private long echoBytes;
    private int packetSize = DATAGRAM;
    private long dueNanos;
    private boolean gathering;
    private boolean entryPoint;
    private boolean listening;
    private boolean dropsEchoes;
    private boolean suspects = true;

    SimulatedPaths(SimulatedInternet internet, int number, SimulatedNat nat, IpAddress outside) {
        this.internet = internet;
        this.id = new NodeId(0, number);
        this.nat = nat;
        this.router = nat.new Router(outside, internet::nowNanos);
        IpAddress inside = IpAddress.v4(10 << 24 | number << 8 | 2);
        this.own = Endpoint.of(nat == SimulatedNat.NONE ? outside : inside, 51820);
        this.reach = Topologies.member(id, List.of(own), List.of());
        this.finder =
                new PathFinder(
                        this::ask,
                        new NoEchoes() {
                            @Override
                            public long echo(NodeId peer, int size, boolean toAgent) {
                                return sendEcho(peer, size);
                            }
                        },
                        (entry, _) -> test(entry),
                        internet.nowNanos());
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
    }

    /// The entry points that its WebSocket process connects to.
    Set<NodeId> connections() {
        return finder.webSockets() == null ? Set.of() : finder.webSockets().connected();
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
                        finder.entryPointPassed(entry, internet.nowNanos());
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
                    internet.nowNanos() + SECOND / 40,
                    () -> receive.accept(other, role.endpoint(id.low())));
        }
    }

    private static boolean isRelay(Endpoint at) {
        return at.port() == RelayOptions.PORT || Loopback.role(at) == Loopback.Role.RELAY;
    }

    /// Whether the other has replied to a packet within three seconds.
    boolean reaches(SimulatedPaths other) {
        return internet.nowNanos() - link(other.id).repliedNanos < 3 * SECOND;
    }

    /// Keeps all members alive, as gossip does while a third node passes its pings on.
    void suspectNobody() {
        suspects = false;
    }

    /// Like gossip, suspects an entry point that has stopped replying.
    private PeerEndpoints withState(PeerEndpoints it) {
        return !it.entryPoint()
                        || !suspects
                        || !partners.contains(it.id())
                        || reaches(internet.node(it.id().low()))
                ? it
                : new PeerEndpoints(
                        it.id(), false, it.direct(), List.of(), null, it.relays(), true);
    }

    void talkTo(SimulatedPaths other) {
        partners.add(other.id);
    }

    boolean isRelayed(SimulatedPaths other) {
        return finder.peer(other.id) != null && finder.peer(other.id).path().isRelayed();
    }

    /// Whether something has come from the other within three seconds.
    boolean hears(SimulatedPaths other) {
        long heardNanos = link(other.id).heardNanos;
        return heardNanos >= 0 && internet.nowNanos() - heardNanos < 3 * SECOND;
    }

    /// When something has come from the other, in nanoseconds; negative if nothing ever has.
    long heardNanos(SimulatedPaths other) {
        return link(other.id).heardNanos;
    }

    private Link link(NodeId peer) {
        return links.computeIfAbsent(peer, _ -> new Link());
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

    void start() {
        // Nodes do not start all at the same moment.
        internet.at(id.low() * 1_000_000, this::second);
    }

    /// What happens once a second: records arrive, the tunnel's device is read, and packets leave.
    private void second() {
        long nowNanos = internet.nowNanos();
        List<PeerEndpoints> members = internet.others(this).stream().map(this::withState).toList();
        if (!members.equals(known)) {
            known = members;
            finder.updateTopology(
                    Topologies.of(id, own.address(), snapshot.relays(), members), nowNanos);
        }
        observe();
        run();
        talk();
        internet.at(nowNanos + SECOND / 2, this::talk);
        internet.at(nowNanos + SECOND, this::second);
    }

    private void observe() {
        long nowNanos = internet.nowNanos();
        Map<NodeId, PeerState> states = new HashMap<>();
        links.forEach(
                (peer, link) -> {
                    Instant handshake =
                            link.heardNanos < 0 ? null : Instant.EPOCH.plusNanos(link.heardNanos);
                    states.put(
                            peer,
                            new PeerState(
                                    UNUSED_KEY,
                                    PresharedKey.none(),
                                    link.at,
                                    handshake,
                                    link.received,
                                    link.sent,
                                    0,
                                    List.of()));
                });
        for (Peer peer : finder.peers()) {
            if (peer.session() == null) { // which measures the traffic
                peer.setSession(new ProbeSession(UNUSED_KEY, null, nowNanos));
            }
        }
        finder.observe(states, Instant.EPOCH.plusNanos(nowNanos), nowNanos);
    }

    private void talk() {
        partners.forEach(peer -> sendData(peer, true));
    }

    private void run() {
        long nowNanos = internet.nowNanos();
        long nextNanos = finder.run(nowNanos);
        if (finder.snapshot().paths().values().stream().anyMatch(it -> it.switchTo() != null)) {
            observe(); // a pass reads the device before and after it writes
            finder.snapshot().paths().forEach(this::choose);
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

    private void choose(NodeId peer, PathSnapshot.Path path) {
        Link link = link(peer);
        Endpoint at = path.switchTo();
        if (at != null && !at.equals(link.at)) {

            link.left = link.at;
            link.leftNanos = internet.nowNanos();
            link.at = at;
            if (path.newSession()) {
                link.sessionNanos = internet.nowNanos();
                link.left = null;
            }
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

    /// Makes its firewall drop what the tunnel delivers to the host itself.
    void dropEchoes() {
        dropsEchoes = true;
    }

    private long sendEcho(NodeId peer, int size) {
        long number = counter++;
        echoBytes += size;
        link(peer).sent += size;
        tunnel(
                peer,
                size,
                node -> {
                    if (!node.dropsEchoes) {
                        node.link(id).sent += size;
                        node.tunnel(id, size, _ -> echoed(number));
                    }
                });
        return number;
    }

    private void echoed(long number) {
        runIf(!dropsEchoes && finder.echoed(number, List.of(), internet.nowNanos()));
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
        if (hops == ProbeSocket.HOPS) { // others only open the NAT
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
        return Endpoint.of(NodeAddress.of(TestNodes.CLUSTER, id), 51820);
    }

    /// @param at where the probe arrived
    private void asked(SimulatedPaths by, long number, int length, Endpoint from, Endpoint at) {
        if (isRelay(at)) {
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
        int size =
                peer == null ? length : PathFinder.replyLength(peer, length, internet.nowNanos());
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
                        && finder.answered(peer, reply, from, internet.nowNanos()));
    }

    private void probed(NodeId by, Endpoint from, int length) {
        Peer peer = finder.peer(by);
        runIf(peer != null && finder.probedBy(peer, from, length, internet.nowNanos()));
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
        link(peer).sent += packetSize;
        tunnel(
                peer,
                packetSize,
                node -> {
                    if (answer) {
                        node.sendData(id, false);
                    } else {
                        node.link(id).repliedNanos = internet.nowNanos();
                    }
                });
    }

    /// Sends something through the tunnel. The receiver learns its source.
    private void tunnel(NodeId peer, int size, Consumer<SimulatedPaths> receive) {
        Endpoint to = link(peer).at;
        if (to == null) {
            return;
        }
        long session = link(peer).sessionNanos;
        BiConsumer<SimulatedPaths, Endpoint> arrive =
                (node, from) -> {
                    if (isRelay(to)) {
                        node.forward(this, peer, from, session, size, receive);
                    } else if (node.id.equals(peer) && node.hear(id, from, session, size)) {
                        receive.accept(node);
                    }
                };
        if (Loopback.role(to) != null) {
            carry(false, to, arrive);
        } else {
            Endpoint from = router.out(to);
            internet.sendTunnelPacket(from, to, size, node -> arrive.accept(node, from));
        }
    }

    private void forward(
            SimulatedPaths sender,
            NodeId to,
            Endpoint from,
            long session,
            int size,
            Consumer<SimulatedPaths> receive) {
        Endpoint target = forwarded.get(to);
        if (target == null || !from.equals(forwarded.get(sender.id))) {
            return;
        }
        BiConsumer<SimulatedPaths, Endpoint> arrive =
                (node, relay) -> {
                    if (node.hear(sender.id, relay, session, size)) {
                        receive.accept(node);
                    }
                };
        if (Loopback.role(target) != null) {
            carry(true, target, arrive);
        } else {
            Endpoint relay = Endpoint.of(own.address(), RelayOptions.PORT);
            internet.sendTunnelPacket(relay, target, size, node -> arrive.accept(node, relay));
        }
    }

    /// Returns whether the packet is valid. A sender whose session is gone starts another after 15
    /// s.
    private boolean hear(NodeId peer, Endpoint from, long sessionNanos, int size) {
        Link link = link(peer);
        if (sessionNanos < link.sessionNanos
                && internet.nowNanos() - link.sessionNanos < 15 * SECOND) {
            return false;
        }
        link.sessionNanos = Math.max(link.sessionNanos, sessionNanos);
        if (!from.equals(link.left) || internet.nowNanos() - link.leftNanos >= SECOND) {
            link.at = from;
        }
        link.received += Math.max(size, DATAGRAM);
        link.heardNanos = internet.nowNanos();
        return true;
    }

    @Override
    public String toString() {
        return "node " + id.low() + " (" + nat + ")";
    }
}
