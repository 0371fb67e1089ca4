// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.Deadlines;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.machine.host.ProbeSocket;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.tunnel.InterfacePeers;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireguardKeys;
import warren.cluster.probe.KeyNotice;
import warren.cluster.probe.Probe;
import warren.control.Diagnosis;
import warren.net.Endpoint;
import warren.net.InterfaceState;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PrivateKey;
import warren.paths.Contact;
import warren.paths.DisguisedProbe;
import warren.paths.PathDiscovery;
import warren.paths.PathDiscovery.SentProbe;
import warren.paths.PathEvent;
import warren.paths.PathSnapshot;
import warren.paths.ProbeOutbox;
import warren.paths.ReceivedProbe;
import warren.paths.Topology;
import warren.paths.WebSocketNeeds;

/// The thread `paths`, which runs [PathDiscovery]. The reconciler hands it the map and the tunnel's
/// counters, and reads back a [PathSnapshot]. Public methods may be called from any thread.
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
    private final Echoes echoes;
    private final PathDiscovery discovery;
    private final RelayRegistrar registrar;
    private final WebSockets webSockets;
    private final KeyNotices notices;
    private final PathLog log = new PathLog();

    // Read by any thread.
    private volatile @Nullable ProbeSocket socket;
    private volatile @Nullable RelayServer relay;
    private volatile boolean busy;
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
        this.echoes = new Echoes(host, cluster, agents);
        this.discovery =
                new PathDiscovery(new Probes(), echoes, this::on, host.instant(), host.nanoTime());
        this.signs = signs;
        this.webSockets = webSockets;
        this.registrar = new RelayRegistrar(host, relayDirectory, relayMbit);
        this.notices = notices;
    }

    public void start() throws IOException {
        socket = host.openProbes((from, datagram) -> enqueue(from, datagram, false));
        if (relays) {
            registrar.resume();
            ProbeSocket atRelay =
                    host.openProbes((from, datagram) -> enqueue(from, datagram, true));
            relay = new RelayServer(registrar, discovery, notices, atRelay);
        } else {
            registrar.end();
        }
        echoes.start(
                (number, addresses) ->
                        offer(nowNanos -> discovery.echoed(number, addresses, nowNanos)));
        loop.start();
    }

    public void stop() {
        loop.stop(Loop.TIMEOUT);
        discovery.close();
        if (socket != null) {
            socket().close();
        }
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
                tunnel, socket().port(), server == null ? 0 : server.socket().port());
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
        return busy || alerted;
    }

    /// Adds the address at which a member answered a join exchange to its candidates.
    ///
    /// @return whether that address is new
    @CanIgnoreReturnValue
    public boolean joinedAt(NodeId member, IpAddress address) {
        return !Objects.equals(address, joinAddresses.put(member, address));
    }

    /// Takes effect with the next [#observe].
    public void setMembers(NetworkMap map, HostNetwork underlay) {
        setTopology(MapTopology.of(map, underlay, names, joinAddresses, host.nanoTime()));
    }

    void setTopology(Topology topology) {
        nextTopology.set(topology);
    }

    /// Takes the device's state, which the caller may wipe afterwards. Waits up to a second for the
    /// snapshot to reflect it, so that a new peer is added together with its endpoint.
    public void observe(InterfaceState device) {
        Map<NodeId, PeerState> states = InterfacePeers.byNode(cluster, device);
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
            discovery.updateTopology(topology, host.nanoTime());
        }
        try {
            discovery.observe(states, key, host.instant(), host.nanoTime());
        } finally {
            if (key != null) {
                key.destroy();
            }
        }
        contacts = discovery.contacts();
        if (key != null) { // a new device has no peers yet, and the relay must keep its members
            sessionsChanged();
        }
        publish();
        loop.dueBy(discovery.dueNanos());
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
                    discovery.applied(map.paths(), own.id(), map.tunnelPeers(), host.nanoTime());
                    notices.update(own, map.tunnelPeers(), socket()::send, host.nanoTime());
                    sessionsChanged();
                    loop.dueBy(host.nanoTime());
                });
    }

    /// Takes the map whose routes the kernel now has.
    public void routed(NetworkMap map) {
        offer(nowNanos -> discovery.routed(map::usesVxlan, nowNanos));
    }

    private void sessionsChanged() {
        Map<NodeId, WireguardKeys> keys = new HashMap<>();
        discovery.forEachTunnelPeer(
                peer -> {
                    keys.put(peer.id(), new WireguardKeys(peer.key(), notices.nextKey(peer.id())));
                    if (peer.endpoint() != null) {
                        notices.locate(peer.id(), peer.endpoint(), host.nanoTime());
                    }
                });
        registrar.update(keys);
    }

    /// Probes a peer's agent at the tunnel's current or last direct endpoint, without waiting.
    ///
    /// @return tells later whether the reply has arrived; null if the test proves nothing
    public Supplier<@Nullable Boolean> test(NodeId id) {
        AtomicReference<@Nullable SentProbe> sent = new AtomicReference<>();
        loop.offer(() -> sent.set(discovery.sendTest(id, host.nanoTime())));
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
                    () -> notices.receive(header, datagram, from, socket()::send, host.nanoTime()));
        }
    }

    private void receive(
            Endpoint from, byte[] head, boolean disguised, @Nullable RelayServer server) {
        ReceivedProbe received = discovery.read(head);
        if (received != null && server != null) {
            server.receive(from, received);
            loop.dueBy(registrar.check(host.nanoTime())); // its process may have to start
        } else if (received != null && !portTaken) {
            discovery.receive(received, from, disguised, host.nanoTime());
            loop.dueBy(discovery.dueNanos());
        }
    }

    /// Passes an event to path discovery on the loop, with the time.
    private void offer(LongConsumer event) {
        loop.offer(
                () -> {
                    event.accept(host.nanoTime());
                    loop.dueBy(discovery.dueNanos());
                });
    }

    private void on(PathEvent event) {
        switch (event) {
            case PathEvent.TestDue(NodeId id, boolean rejoin) ->
                    webSockets.test(
                            id,
                            rejoin,
                            () -> offer(nowNanos -> discovery.entryPointPassed(id, nowNanos)));
            case PathEvent.ProbeAnswered it -> signs.probeAnswered().accept(it.peer());
            case PathEvent.TunnelReceived it -> signs.tunnelReceived().accept(it.peer());
            case PathEvent.Transition it -> log.transition(it);
            case PathEvent.Changed it -> log.changed(it);
            case PathEvent.Overloaded _ -> log.overloaded(host.nanoTime());
        }
    }

    private long onTimer(long nowNanos) {
        discovery.run(host.nanoTime());
        publish();
        long next = Deadlines.earlier(discovery.dueNanos(), registrar.check(nowNanos));
        WebSocketNeeds needs = discovery.webSockets();
        if (needs != null) {
            next = Deadlines.earlier(next, webSockets.update(needs, nowNanos));
        }
        return Deadlines.earlier(next, notices.send(socket()::send, nowNanos));
    }

    private void publish() {
        boolean wasAlerted = alerted;
        alerted = discovery.isAlerted();
        busy = discovery.isBusy();
        PathSnapshot before = snapshot;
        snapshot =
                discovery.snapshot(); // even if it is equal, so that the next comparison is cheap
        if (!snapshot.equals(before) || (alerted && !wasAlerted)) {
            onChange.run();
        }
    }

    private ProbeSocket socket() {
        return Objects.requireNonNull(socket);
    }

    /// Forwards to the socket, which opens only in [#start].
    private final class Probes implements ProbeOutbox {
        @Override
        public void send(Endpoint to, byte[] payload, int hops) {
            socket().send(to, payload, hops);
        }

        @Override
        public void fragment(IpAddress to, int mtu) {
            socket().fragment(to, mtu);
        }
    }
}
