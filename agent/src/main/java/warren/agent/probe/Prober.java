// SPDX-License-Identifier: Apache-2.0
package warren.agent.probe;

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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import warren.agent.firewall.NftRuleset;
import warren.agent.host.Host;
import warren.agent.host.Loop;
import warren.agent.host.ProbeSocket;
import warren.agent.kernel.HostNetwork;
import warren.agent.path.PathSnapshot;
import warren.agent.path.PathSource;
import warren.agent.path.PeerEndpoints;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireguardKeys;
import warren.cluster.probe.KeyNotice;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.control.Finding;
import warren.net.DeviceState;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.tunnel.relay.RelayOptions;
import warren.wireguard.X25519;

/// Runs the `paths` loop: it answers the probes of peers, finds the path to each, and measures the
/// MTU of those with traffic. Any thread may call the public methods.
public final class Prober implements PathSource {
    private static final Logger LOG = System.getLogger(Prober.class.getName());

    /// How long a measured MTU is relied on before it is confirmed.
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// With many busy peers, each adds this much to the pause: at most 50 rounds start per second.
    private static final long SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// How many rounds start at once, and the gap before the next. The socket's buffer holds them.
    private static final int BURST = 8;

    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// Below this, the smallest MTU that IPv6 allows inside the tunnel does not fit the path.
    private static final int WIDE_MTU = HostNetwork.MIN_MTU + HostNetwork.OVERHEAD;

    private final Host host;
    private final Loop loop;
    private final Runnable onChange;
    private final Map<NodeId, Integer> mtus = new ConcurrentHashMap<>();
    private final Map<NodeId, Endpoint> choices = new ConcurrentHashMap<>();
    private volatile PathSnapshot snapshot = PathSnapshot.NONE;
    private volatile @Nullable ProbeSocket socket;

    /// Receives what peers send to the relay's port; null if this node does not forward.
    private volatile @Nullable ProbeSocket relaySocket;

    private volatile @Nullable HostNetwork underlay;

    // Owned by the loop.
    private final X25519 curve = new X25519();
    private final Map<NodeId, ProbedPeer> peers = new HashMap<>();
    private final Map<Long, ProbedPeer> byTag = new HashMap<>();
    private @Nullable PublicKey ownKey;
    private Set<NodeId> uncounted = Set.of();
    private final VxlanProbes vxlan = new VxlanProbes();
    private volatile Set<NodeId> vxlanReachable = Set.of();
    private volatile Set<NodeId> vxlanBlocked = Set.of();
    private final PathFinder finder;
    private long findNanos;
    private final RelayRegistrar registrar;
    private final KeyNotices notices;
    private final boolean forwards;
    private volatile boolean busy;
    private volatile @Nullable Finding relayProblem;

    /// The next question's counter. It starts with the current time, so that it does not repeat
    /// after a restart.
    private long counter;

    /// @param cluster this node's
    /// @param relay the directory of the relay's process
    /// @param relayMbit the most to forward for others, in 10⁶ bits a second; 0 to refuse
    /// @param onChange called on the loop when a path or its measured MTU has changed
    public Prober(
            Host host,
            ClusterId cluster,
            Path relay,
            int relayMbit,
            KeyNotices notices,
            Runnable onChange) {
        this.notices = notices;
        this.host = host;
        this.finder = new PathFinder(cluster, this::ask, host.nanoTime());
        this.registrar = new RelayRegistrar(host, relay, relayMbit);
        this.forwards = relayMbit > 0;
        this.onChange = onChange;
        this.loop = host.loop("paths", this::onTimer);
        this.counter = host.instant().toEpochMilli();
    }

    public void start() throws IOException {
        socket =
                host.openProbes(
                        (from, datagram) ->
                                queue(from, datagram, this::receive, this::receiveNotice));
        if (forwards) {
            registrar.resume();
            relaySocket =
                    host.openProbes(
                            (from, data) -> queue(from, data, this::register, this::forwardNotice));
        } else {
            registrar.end();
        }
        loop.start();
    }

    private interface NoticeHandler {
        void accept(Endpoint from, KeyNotice.Header header, byte[] datagram);
    }

    /// Hands a probe to the loop. Keeps only what says something: thousands of 64 KiB may wait.
    private void queue(
            Endpoint from,
            byte[] datagram,
            BiConsumer<Endpoint, byte[]> handler,
            NoticeHandler noticeHandler) {
        byte[] head = Probe.head(datagram);
        if (head != null) {
            loop.offer(() -> handler.accept(from, head));
        }
        KeyNotice.Header header = KeyNotice.Header.of(datagram);
        if (header != null) {
            loop.offer(() -> noticeHandler.accept(from, header, datagram));
        }
    }

    public void stop() throws InterruptedException {
        loop.stop(TIMEOUT);
        retain(Set.of());
        notices.clear();
        for (ProbeSocket each : new @Nullable ProbeSocket[] {socket, relaySocket}) {
            if (each != null) {
                each.close();
            }
        }
    }

    /// Forwards for nobody any more. Otherwise the relay's process outlives the agent.
    public void endRelay() throws IOException {
        loop.call(
                () -> {
                    registrar.end();
                    return true;
                },
                TIMEOUT);
    }

    /// The ports between which the guard redirects probes.
    public NftRuleset.Ports ports(int tunnel) {
        ProbeSocket relay = relaySocket;
        return new NftRuleset.Ports(
                tunnel, Objects.requireNonNull(socket).port(), relay == null ? 0 : relay.port());
    }

    /// Why this node does not forward for others although it should, in a sentence; or null.
    public @Nullable Finding relayProblem() {
        return relayProblem;
    }

    @Override
    public int mtu(NodeId peer) {
        return mtus.getOrDefault(peer, 0);
    }

    @Override
    public boolean isVxlanReachable(NodeId peer) {
        return vxlanReachable.contains(peer);
    }

    /// The peers on trusted subnets that VXLAN does not reach.
    public Set<NodeId> vxlanBlocked() {
        return vxlanBlocked;
    }

    @Override
    public PathSnapshot snapshot() {
        return snapshot;
    }

    @Override
    public @Nullable Endpoint takeChoice(NodeId peer) {
        return choices.remove(peer);
    }

    /// Updates what is known of the members, and the host's links and routes.
    ///
    /// @param named the relays in this node's record
    /// @param near addresses of peers that may be reached by VXLAN. The tunnel does not count what
    ///     goes there
    public void know(
            NodeId self,
            List<NodeId> named,
            List<PeerEndpoints> members,
            Map<NodeId, IpAddress> near,
            HostNetwork now) {
        HostNetwork before = underlay;
        underlay = now;
        boolean moved = before != null && !before.ownAddresses().equals(now.ownAddresses());
        PathFinder.Topology known =
                new PathFinder.Topology(self, named, now::has, now::isNear, members);
        loop.offer(
                () -> {
                    uncounted = Set.copyOf(near.keySet());
                    vxlan.know(near, host.nanoTime());
                    finder.updateTopology(known, host.nanoTime());
                    if (moved) {
                        finder.moved(host.nanoTime());
                    }
                    find();
                });
    }

    /// Probes a peer's agent at the tunnel's endpoint.
    ///
    /// @return whether the reply has arrived; null if there is no direct path to probe
    public @Nullable BooleanSupplier test(NodeId id) throws IOException {
        AtomicBoolean reply =
                loop.call(
                                () ->
                                        Optional.ofNullable(peers.get(id))
                                                .filter(
                                                        peer ->
                                                                peer.hasEndpoint()
                                                                        && peer.endpoint().port()
                                                                                != RelayOptions
                                                                                        .PORT)
                                                .map(
                                                        peer ->
                                                                peer.expectReply(
                                                                        ask(
                                                                                id,
                                                                                peer.endpoint(),
                                                                                ProbeSocket.HOPS))),
                                TIMEOUT)
                        .orElse(null);
        return reply == null ? null : reply::get;
    }

    /// Whether the tunnel sends much to some peer. A path that dies then is to be noticed soon.
    public boolean isBusy() {
        return busy;
    }

    /// Has one of the next duties look for paths, once for what arrives at about the same time.
    private void find() {
        long soon = host.nanoTime() + GATHER_NANOS;
        findNanos = soon - findNanos < 0 ? soon : findNanos;
        loop.dueBy(findNanos);
    }

    /// Updates the peers from the state of the tunnel's device, which the caller may wipe then.
    ///
    /// @param states the device's peers
    public void observe(DeviceState device, Map<NodeId, PeerState> states) {
        PrivateKey key = device.privateKey();
        HostNetwork from = underlay;
        if (key != null && from != null) {
            byte[] bytes = key.toBytes();
            PrivateKey copy = new PrivateKey(bytes);
            Arrays.fill(bytes, (byte) 0);
            if (!loop.offer(() -> take(copy, states, from))) {
                copy.destroy();
            }
        }
    }

    private void take(PrivateKey key, Map<NodeId, PeerState> states, HostNetwork from) {
        PublicKey own = curve.publicKey(key);
        retain(states.keySet());
        states.forEach(
                (id, state) -> {
                    updateKeys(id, state.publicKey(), key, own);
                    ProbedPeer peer = peers.get(id);
                    Endpoint at = state.endpoint();
                    if (peer != null && at != null) {
                        peer.observe(
                                at, state.txBytes(), uncounted.contains(id), from, host.nanoTime());
                        publish(id, peer.mtu());
                        notices.locate(id, at, host.nanoTime());
                    }
                    finder.observe(id, state, host.nanoTime());
                });
        ownKey = own;
        updateRelay();
        key.destroy();
        find();
    }

    /// Takes the records whose keys the tunnel now uses.
    public void keysApplied(NodeRecord own, List<Member> members) {
        loop.offer(
                () -> {
                    notices.update(own, members, this::sendNotice, host.nanoTime());
                    peers.values().stream()
                            .filter(ProbedPeer::hasEndpoint)
                            .forEach(
                                    peer ->
                                            notices.locate(
                                                    peer.id(), peer.endpoint(), host.nanoTime()));
                    updateRelay();
                    loop.dueBy(host.nanoTime());
                });
    }

    private void updateRelay() {
        Map<NodeId, WireguardKeys> keys = new HashMap<>();
        peers.forEach(
                (id, peer) ->
                        keys.put(id, new WireguardKeys(peer.publicKey(), notices.nextKey(id))));
        registrar.update(keys);
    }

    private void sendNotice(Endpoint to, byte[] datagram) {
        Objects.requireNonNull(socket).send(to, datagram);
    }

    private void receiveNotice(Endpoint from, KeyNotice.Header header, byte[] datagram) {
        notices.receive(header, datagram, from, this::sendNotice, host.nanoTime());
    }

    /// Forwards a notice between two members that this node relays for.
    private void forwardNotice(Endpoint from, KeyNotice.Header header, byte[] datagram) {
        NodeId sender = notices.withAlias(header.sender());
        NodeId recipient = notices.withAlias(header.recipient());
        Endpoint to = recipient == null ? null : registrar.endpoint(recipient);
        if (to != null && sender != null && registrar.isListed(sender, from)) {
            Objects.requireNonNull(relaySocket).send(to, datagram);
        }
    }

    /// Derives the probe key for a new peer, and again when either WireGuard key has changed.
    private void updateKeys(NodeId id, PublicKey remote, PrivateKey key, PublicKey own) {
        ProbedPeer peer = peers.get(id);
        if (peer != null && Objects.equals(own, ownKey) && remote.equals(peer.publicKey())) {
            return;
        }
        ProbeKey shared = ProbeKey.derive(key, own, remote);
        if (shared == null) {
            forget(id);
            return;
        }
        if (peer == null) {
            peer = new ProbedPeer(id, remote, shared, host.nanoTime());
            peers.put(id, peer);
        } else {
            byTag.remove(peer.key().peerTag(), peer);

            peer.rekey(remote, shared);
        }
        byTag.put(shared.peerTag(), peer);
    }

    private void retain(Set<NodeId> present) {
        for (NodeId id : List.copyOf(peers.keySet())) {
            if (!present.contains(id)) {
                forget(id);
            }
        }
    }

    private void forget(NodeId id) {
        ProbedPeer peer = peers.remove(id);
        if (peer != null) {
            byTag.remove(peer.key().peerTag(), peer);
            peer.key().destroy();
            mtus.remove(id);
        }
    }

    private void publish(NodeId peer, int mtu) {
        if (mtu(peer) != mtu) {
            mtus.put(peer, mtu);
            LOG.log(Level.DEBUG, "path measured peer={0} mtu={1}", peer, mtu);
            onChange.run();
        }
    }

    private void receive(Endpoint from, byte[] head) {
        ProbedPeer peer = byTag.get(Probe.tag(head));
        Probe probe = peer == null ? null : Probe.read(head, peer.key());
        if (peer == null || probe == null) {
            return;
        }
        Endpoint seen = probe.seen();
        if (seen != null) {
            peer.answered(probe, host.nanoTime());
            HostNetwork own = underlay;
            // Nobody in between passed the question on.
            if (own != null && own.has(seen.address())) {
                vxlan.answered(peer.id(), probe.counter(), host.nanoTime());
                publishVxlan(host.nanoTime());
            }
            loop.dueBy(peer.dueNanos());
            if (finder.answered(peer.id(), probe.counter(), from, seen, host.nanoTime())) {
                find();
            }
        } else if (peer.isNew(probe)) {
            send(from, new Probe(probe.size(), probe.counter(), from), peer);
            if (finder.askedBy(peer.id(), from, host.nanoTime())) {
                find();
            }
        }
    }

    /// Handles what arrived at the relay's port: a member wants to be reached there. Where it is
    /// not listed yet, it is asked first.
    private void register(Endpoint from, byte[] head) {
        ProbedPeer peer = byTag.get(Probe.tag(head));
        Probe probe = peer == null ? null : Probe.read(head, peer.key());
        if (peer == null || probe == null) {
            return;
        }
        if (probe.seen() != null) {
            Probe request = registrar.proven(peer.id(), from, probe.counter());
            if (request != null) {
                admit(peer, from, request);
            }
        } else if (peer.isNew(probe)) {
            if (registrar.isListed(peer.id(), from)) {
                admit(peer, from, probe);
            } else if (registrar.challenge(peer.id(), from, probe, counter)) {
                sendFromRelay(from, new Probe(Probe.LENGTH, counter++, null), peer);
            }
        }
    }

    /// Answers a member's question once it is forwarded for.
    private void admit(ProbedPeer peer, Endpoint from, Probe request) {
        if (registrar.admit(peer.id(), from)) {
            sendFromRelay(from, new Probe(request.size(), request.counter(), from), peer);
        } else {
            loop.dueBy(host.nanoTime()); // its process has to start
        }
    }

    private void sendFromRelay(Endpoint to, Probe probe, ProbedPeer peer) {
        Objects.requireNonNull(relaySocket).send(to, probe.seal(peer.key()));
    }

    /// Sends a small question, and returns its counter; -1 if the tunnel does not have the peer.
    private long ask(NodeId id, Endpoint to, int hops) {
        ProbedPeer peer = peers.get(id);
        if (peer == null) {
            return -1;
        }
        byte[] request = new Probe(Probe.LENGTH, counter, null).seal(peer.key());
        Objects.requireNonNull(socket).send(to, request, hops);
        return counter++;
    }

    private void send(Endpoint to, Probe probe, ProbedPeer peer) {
        Objects.requireNonNull(socket).send(to, probe.seal(peer.key()));
    }

    private long onTimer(long nowNanos) {
        if (findNanos - nowNanos <= 0) {
            findNanos = finder.run(nowNanos);
            Map<NodeId, Endpoint> chosen = finder.takeChoices();
            choices.putAll(chosen);
            chosen.forEach(
                    (peer, at) ->
                            LOG.log(Level.DEBUG, "path chosen peer={0} endpoint={1}", peer, at));
            PathSnapshot before = snapshot;
            snapshot = finder.snapshot();
            if (!snapshot.equals(before) || !chosen.isEmpty()) {
                onChange.run();
            }
        }
        long checkNanos = registrar.check(nowNanos);
        relayProblem = registrar.problem();
        return earliest(
                findNanos,
                measure(nowNanos),
                checkNanos,
                tryVxlan(nowNanos),
                notices.send(this::sendNotice, nowNanos));
    }

    private long tryVxlan(long nowNanos) {
        long next = vxlan.run((peer, to) -> ask(peer, to, ProbeSocket.HOPS), nowNanos);
        publishVxlan(nowNanos);
        return next;
    }

    private void publishVxlan(long nowNanos) {
        vxlanBlocked = vxlan.blocked(nowNanos);
        Set<NodeId> open = vxlan.open();
        if (!open.equals(vxlanReachable)) {
            vxlanReachable = open;
            onChange.run();
        }
    }

    private static long earliest(long first, long... others) {
        long result = first;
        for (long each : others) {
            result = each - result < 0 ? each : result;
        }
        return result;
    }

    private long measure(long nowNanos) {
        long count = peers.values().stream().filter(peer -> peer.isBusy(nowNanos)).count();
        busy = count > 0;
        long pauseNanos = Math.max(PAUSE_NANOS, count * SHARE_NANOS);
        long dueNanos = nowNanos + IDLE_NANOS;
        int rounds = 0;
        for (ProbedPeer peer : peers.values()) {
            if (!peer.isBusy(nowNanos) || finder.isRelayed(peer.id())) {
                continue;
            }
            if (rounds == BURST) {
                return nowNanos + GAP_NANOS;
            }
            rounds += ask(peer, nowNanos, pauseNanos) ? 1 : 0;
            publish(peer.id(), peer.mtu());
            dueNanos = earliest(dueNanos, peer.dueNanos());
        }
        return dueNanos;
    }

    /// Sends a peer's questions. Returns false if none are due.
    private boolean ask(ProbedPeer peer, long nowNanos, long pauseNanos) {
        List<Probe> requests = peer.requests(counter, nowNanos, pauseNanos);
        counter += requests.size();
        requests.forEach(request -> send(peer.endpoint(), request, peer));
        IpAddress to = peer.endpoint().address();
        boolean isNarrow = !to.isV4() && peer.mtu() > 0 && peer.mtu() < WIDE_MTU;
        if (isNarrow && (!requests.isEmpty() || mtu(peer.id()) != peer.mtu())) {
            Objects.requireNonNull(socket).fragment(to, peer.mtu());
        }
        return !requests.isEmpty();
    }
}
