// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// Finds and checks the paths to all peers. The owner passes in events, and calls [#run] at
/// [#dueNanos], which any event may move. Not thread-safe.
///
/// Each `nowNanos` is a reading of the host's monotonic clock. The classes behind this one get
/// readings of the [PathClock] instead.
public final class PathDiscovery {
    /// A peer that the tunnel has.
    ///
    /// @param endpoint where the tunnel sends; null if it has no endpoint for the peer
    public record TunnelPeer(NodeId id, PublicKey key, @Nullable Endpoint endpoint) {}

    /// A probe that was sent for a diagnosis.
    ///
    /// @param reply is set when the reply arrives, and may be read on any thread
    /// @param expectsReply whether a missing reply says anything about the peer's agent
    public record SentProbe(AtomicBoolean reply, boolean expectsReply) {}

    private final ProbeOutbox probes;
    private final Consumer<PathEvent> events;
    private final PathClock clock;
    private final RoundTrips roundTrips;
    private final Prober prober;
    private final PathFinder finder;
    private final DeadPeerSweep sweep;
    private final FinderSchedule schedule;

    private long hostNanos;
    private PathTime dueAt;
    private Map<NodeId, Contact> contacts = Map.of();

    public PathDiscovery(
            ProbeOutbox probes,
            EchoOutbox echoes,
            Consumer<PathEvent> events,
            Instant wallTime,
            long nowNanos) {
        this.probes = probes;
        this.events = events;
        this.hostNanos = nowNanos;
        this.clock = new PathClock(() -> hostNanos);
        this.roundTrips = new RoundTrips(() -> hostNanos);
        this.dueAt = clock.now();
        this.prober = new Prober(probes, wallTime, dueAt, roundTrips::probeSent);
        this.finder = new PathFinder(prober, echoes, events, dueAt);
        this.sweep = new DeadPeerSweep(prober, finder::peer, dueAt);
        this.schedule = new FinderSchedule(dueAt);
    }

    private PathTime advanceTo(long nowNanos) {
        hostNanos = nowNanos;
        return clock.now();
    }

    private void findSoonIf(boolean needed) {
        if (needed) {
            schedule.request(clock.now());
            dueAt = PathTime.earlier(dueAt, schedule.dueAt());
        }
    }

    /// Sends the probes and echo requests that are due.
    public void run(long nowNanos) {
        PathTime now = advanceTo(nowNanos);
        if (clock.adjust(roundTrips.typicalNanos())) {
            events.accept(new PathEvent.Overloaded());
        }
        findSoonIf(finder.clockLags(clock.lagNanos(), now));
        if (now.hasReached(schedule.dueAt())) {
            schedule.ran(finder.run(now), finder.peers().size(), now);
        }
        PathTime next = prober.measure(finder.peers(), () -> findSoonIf(true), now);
        dueAt = sweep.run(now, PathTime.earlier(next, schedule.dueAt()));
    }

    public long dueNanos() {
        return clock.wakeUpNanos(dueAt);
    }

    /// Takes full effect with the next [#observe].
    public void updateTopology(Topology topology, long nowNanos) {
        finder.updateTopology(topology, advanceTo(nowNanos));
    }

    /// Takes the tunnel's peers, and updates [#snapshot] and [#contacts] at once.
    ///
    /// @param key the tunnel's key, which the caller may wipe afterwards; null if it has none yet
    public void observe(
            Map<NodeId, PeerState> states,
            @Nullable PrivateKey key,
            Instant wallTime,
            long nowNanos) {
        PathTime now = advanceTo(nowNanos);
        if (key != null) {
            prober.updateKeys(finder.peers(), states, key, now);
        }
        finder.observe(states, wallTime, now);
        updateContacts(wallTime);
        findSoonIf(true);
    }

    private void updateContacts(Instant wallTime) {
        Map<NodeId, Contact> observed = HashMap.newHashMap(finder.peers().size());
        for (Peer peer : finder.peers()) {
            Contact contact = peer.path().activity().contact();
            Contact before = contacts.getOrDefault(peer.id(), Contact.NONE);
            observed.put(peer.id(), contact);
            if (!peer.endpoints().alive() && contact.hasReceivedSince(before, wallTime)) {
                events.accept(new PathEvent.TunnelReceived(peer.id()));
            }
        }
        contacts = observed;
    }

    /// Notes that the tunnel now has the endpoints of this snapshot.
    ///
    /// @param members the tunnel's peers, sorted by ID
    public void applied(PathSnapshot written, NodeId self, List<Member> members, long nowNanos) {
        finder.applied(written, advanceTo(nowNanos));
        sweep.update(self, members);
    }

    /// Notes to which peers the kernel's routes now use VXLAN.
    public void routed(Predicate<NodeId> usesVxlan, long nowNanos) {
        hostNanos = nowNanos;
        findSoonIf(finder.routed(usesVxlan));
    }

    /// Authenticates the head of a probe or a reply; null unless a peer has sealed it.
    public @Nullable ReceivedProbe read(byte[] head) {
        return prober.read(head);
    }

    /// Handles a probe or a reply that has arrived at the tunnel's port.
    ///
    /// @param disguised whether it came as a [DisguisedProbe]
    public void receive(ReceivedProbe received, Endpoint from, boolean disguised, long nowNanos) {
        PathTime now = advanceTo(nowNanos);
        Peer peer = received.peer();
        Probe probe = received.probe();
        if (finder.ignores(peer, from)) {
            return;
        }
        if (probe.seen() != null) {
            received.session().answered(probe, now);
            dueAt = PathTime.earlier(dueAt, received.session().dueAt());
            if (!finder.isInsideTunnel(peer, from)) {
                roundTrips.probeAnswered(peer.id(), probe.counter());
            }
            if (!peer.endpoints().alive()) {
                events.accept(new PathEvent.ProbeAnswered(peer.id()));
            }
            findSoonIf(finder.answered(peer, probe, from, now));
        } else if (received.acceptRequest()) {
            int length = PathFinder.replyLength(peer, probe.size(), now);
            Probe reply = new Probe(length, probe.counter(), from);
            probes.send(from, Prober.seal(reply, received.session(), disguised));
            findSoonIf(!disguised && finder.probedBy(peer, from, probe.size(), now));
        }
    }

    /// Handles the reply to a request of the [EchoOutbox].
    public void echoed(long number, List<IpAddress> addresses, long nowNanos) {
        findSoonIf(finder.echoed(number, addresses, advanceTo(nowNanos)));
    }

    /// Notes the success of a [PathEvent.TestDue].
    public void entryPointPassed(NodeId id, long nowNanos) {
        finder.entryPointPassed(id, advanceTo(nowNanos));
        findSoonIf(true);
    }

    /// Probes a peer's agent at the tunnel's current or last direct endpoint. Returns null if there
    /// is no such endpoint.
    public @Nullable SentProbe sendTest(NodeId id, long nowNanos) {
        hostNanos = nowNanos;
        Peer peer = finder.peer(id);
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
                session.expectReply(prober.send(peer, at, ProbeOutbox.HOPS, Probe.LENGTH));
        // If the tunnel left the endpoint because it was silent, a lost probe is expected and says
        // nothing about the peer's agent. A reply still proves that UDP passes again.
        return new SentProbe(reply, direct || peer.path().failed().contains(at));
    }

    /// A counter for a probe that the caller sends itself.
    public long nextCounter() {
        return prober.nextCounter();
    }

    public PathSnapshot snapshot() {
        return finder.snapshot();
    }

    /// As of the last [#observe]. The map does not change, so any thread may read it.
    public Map<NodeId, Contact> contacts() {
        return contacts;
    }

    public void forEachTunnelPeer(Consumer<TunnelPeer> action) {
        for (Peer peer : finder.peers()) {
            ProbeSession session = peer.session();
            if (session != null) {
                Endpoint at = session.hasEndpoint() ? session.endpoint() : null;
                action.accept(new TunnelPeer(peer.id(), session.publicKey(), at));
            }
        }
    }

    /// Null until a run has seen the tunnel's endpoints, which may depend on the connections.
    public @Nullable WebSocketNeeds webSockets() {
        return finder.webSockets();
    }

    /// Whether the tunnel sends much to some peer, so that a dead path should be noticed soon.
    public boolean isBusy() {
        return prober.isBusy();
    }

    /// Whether a check at either end of a path needs the tunnel's current counters and endpoints.
    public boolean isAlerted() {
        return finder.isAlerted(clock.now());
    }

    /// Wipes the probe keys.
    public void close() {
        prober.close();
    }
}
