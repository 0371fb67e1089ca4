// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import warren.agent.host.Deadlines;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.websocket.Loopback;

/// Decides which entry points to reach over WebSocket. Pure: time is a parameter.
///
/// When any peer stops answering, the entry points are probed on their current paths. One that
/// stays silent, or whose path fails its [TunnelCheck], is tested over WebSocket, then connected,
/// and used once a probe is answered there. Only replies count, because a firewall may block one
/// direction.
final class EntryPoints {
    /// How many are used: live ones first, then this node's relays, then those already in use, then
    /// in the order of their IDs. The others are [SpareEntryPoints].
    static final int MAX = 8;

    /// The probe interval, and how many unanswered probes make an entry point silent.
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int SILENT = 4;

    /// The interval after that many unanswered probes.
    private static final long SLOW_PROBE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int SLOW = 60;

    /// How long probing continues after a peer has stopped answering.
    private static final long ALERT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The pause after a test. Each further one adds as much, up to six times.
    private static final long TEST_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int MAX_TEST_PAUSES = 6;

    /// While tests fail, the pause grows only in large clusters, by one step for this many
    /// [Entry#livePeers]. A node then notices soon that the entry point is back, and all nodes
    /// together cause about ten tests a second.
    private static final int PEERS_PER_TEST_PAUSE = 50;

    /// A starting agent passes a test a little before it answers probes.
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// How often UDP is tried again, even without traffic: other peers' paths depend on this one.
    private static final long UDP_NANOS = TimeUnit.SECONDS.toNanos(20);

    /// How long an unused connection stays open.
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// How long a former spare has to answer before another may replace it. Its test may have
    /// reached a member that has taken over its URL.
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(10);

    interface Outbox {
        /// Probes the entry point at an endpoint.
        void probe(Peer entryPoint, Endpoint to);

        /// Probes it through the tunnel.
        void call(Peer entryPoint);

        /// See [WebSockets#test]. Success leads to [#passed].
        void test(NodeId entryPoint, boolean rejoin);
    }

    private static final class Entry {
        private final Peer peer;
        private boolean checking = true;
        private int unanswered;
        private long probeNanos;
        private int tests;
        private long testNanos;
        private boolean passed;
        private boolean lastTestPassed;
        private long passedNanos;
        private boolean connected;
        private boolean neededAsRelay;
        private long usedNanos;
        private long udpNanos;
        private long keptUntilNanos;

        /// The most peers that were alive at once since the entry point last worked. Its other
        /// clients look dead while it is down, but they test it too.
        private int livePeers;

        Entry(Peer peer, long nowNanos) {
            this.peer = peer;
            this.probeNanos = nowNanos;
            this.testNanos = nowNanos;
            this.udpNanos = nowNanos;
            this.keptUntilNanos = nowNanos;
        }

        boolean isSilent() {
            TunnelCheck check = peer.health().check();
            return unanswered > SILENT
                    || peer.health().hasFailed()
                    || (check != null && check.isOverdue());
        }

        /// Its own connection is better than another entry point's.
        boolean needsConnection() {
            return isSilent() || peer.path().kind() == PathKind.WEBSOCKET_RELAY || neededAsRelay;
        }

        Endpoint loopback() {
            return Loopback.Role.TUNNEL.endpoint(peer.id().low());
        }
    }

    private final Outbox outbox;
    private final SpareEntryPoints spares;
    private final Map<NodeId, Entry> entries = new TreeMap<>();
    private WebSockets.Needs needs = new WebSockets.Needs(Set.of(), Set.of());
    private List<NodeId> ownRelays = List.of();
    private boolean searching;
    private int livePeers;
    private int failing;
    private long alertUntilNanos;

    EntryPoints(Outbox outbox, long nowNanos) {
        this.outbox = outbox;
        this.spares = new SpareEntryPoints(outbox, nowNanos);
        this.alertUntilNanos = nowNanos;
    }

    /// @param peers in the order of their IDs
    /// @param relays those in this node's record. After a restart, they tell which entry points
    ///     worked last
    void update(Collection<Peer> peers, List<NodeId> relays, long nowNanos) {
        ownRelays = relays;
        livePeers = (int) peers.stream().filter(it -> it.endpoints().alive()).count();
        List<Peer> ranked =
                peers.stream()
                        .filter(it -> it.endpoints().entryPoint())
                        .sorted(
                                Comparator.comparing((Peer it) -> !it.endpoints().alive())
                                        .thenComparing(it -> !relays.contains(it.id()))
                                        .thenComparing(it -> !entries.containsKey(it.id())))
                        .toList();
        List<Peer> chosen = ranked.subList(0, Math.min(MAX, ranked.size()));
        spares.update(ranked.subList(chosen.size(), ranked.size()), nowNanos);
        entries.values().removeIf(it -> !chosen.contains(it.peer));
        chosen.forEach(it -> entries.computeIfAbsent(it.id(), _ -> new Entry(it, nowNanos)));
    }

    /// As of the last [#run].
    WebSockets.Needs needs() {
        return needs;
    }

    /// Checks the tunnels to the entry points, since a filter near this node would affect them too.
    void requestChecks() {
        entries.values().forEach(entry -> entry.peer.health().request());
    }

    /// Whether this node uses WebSocket because UDP to an entry point fails its checks.
    boolean isUdpFiltered() {
        return entries.values().stream()
                .map(entry -> entry.peer.path())
                .filter(path -> !path.failed().isEmpty())
                .anyMatch(path -> path.isOnTrial() || PathKind.isConnection(path.kind()));
    }

    /// Notes a probe reply from any peer.
    void answered(Peer peer, Endpoint at, long nowNanos) {
        Entry entry = entries.get(peer.id());
        if (entry != null) {
            if (entry.needsConnection() && at.equals(entry.loopback())) {
                peer.path().fallBackTo(at, nowNanos);
            }
            // A reply from an endpoint that has failed its check proves nothing.
            if (!peer.path().failed().contains(at)) {
                entry.unanswered = 0;
                entry.checking = false;
            }
        }
    }

    void passed(NodeId entryPoint, long nowNanos) {
        Entry entry = entries.get(entryPoint);
        if (entry != null) {
            entry.passed = true;
            entry.lastTestPassed = true;
            entry.passedNanos = nowNanos;
            entry.probeNanos = nowNanos;
            entry.unanswered = Math.min(entry.unanswered, SILENT + 1);
        } else {
            spares.passed(entryPoint);
        }
    }

    /// Sends the probes and starts the tests that are due.
    void run(Collection<Peer> peers, long nowNanos) {
        Set<NodeId> connected = new HashSet<>();
        Set<NodeId> missed = new HashSet<>();
        if (!entries.isEmpty()) {
            noteFailures(peers, nowNanos);
        }
        searchSpares(peers, nowNanos);
        for (Entry entry : entries.values()) {
            entry.neededAsRelay = isNeededAsRelay(entry.peer, peers);
            connect(entry, peers, nowNanos);
            probe(entry, nowNanos);
            if (entry.connected) {
                connected.add(entry.peer.id());
            }
            // An entry point that is merely down is reported like any other peer.
            if (entry.needsConnection()
                    && (entry.peer.endpoints().alive()
                            || peers.stream().noneMatch(EntryPoints::provesUdp))) {
                missed.add(entry.peer.id());
            }
        }
        needs = new WebSockets.Needs(connected, missed);
    }

    /// Replaces silent entry points with spares that accept connections. That is needed only while
    /// gossip cannot tell which of them are alive.
    private void searchSpares(Collection<Peer> peers, long nowNanos) {
        searching =
                !spares.isEmpty()
                        && entries.values().stream()
                                .allMatch(it -> it.isSilent() && !it.peer.endpoints().alive())
                        && peers.stream().noneMatch(EntryPoints::provesUdp);
        if (!searching) {
            return;
        }
        int testers = entries.values().stream().mapToInt(it -> it.livePeers).max().orElse(0);
        spares.test(testPauses(testers) * TEST_NANOS, nowNanos);
        for (Entry entry : List.copyOf(entries.values())) {
            boolean kept =
                    ownRelays.contains(entry.peer.id()) || entry.keptUntilNanos - nowNanos > 0;
            Peer found = kept ? null : spares.exchange(entry.peer, nowNanos);
            if (found != null) {
                Entry next = new Entry(found, nowNanos);
                next.unanswered = SILENT + 1;
                next.keptUntilNanos = nowNanos + TURN_NANOS;
                next.livePeers = testers;
                entries.remove(entry.peer.id());
                entries.put(found.id(), next);
            }
        }
    }

    private static int testPauses(int livePeers) {
        return Math.clamp(livePeers / PEERS_PER_TEST_PAUSE, 1, MAX_TEST_PAUSES);
    }

    /// Whether this node reaches the entry point only through another relay, and so cannot register
    /// with it, while a member that relies on the entry point is unreachable.
    private static boolean isNeededAsRelay(Peer entryPoint, Collection<Peer> peers) {
        return entryPoint.path().kind() == PathKind.RELAY
                && peers.stream()
                        .filter(it -> it.endpoints().alive() && it.health().health().isFailure())
                        .anyMatch(it -> it.endpoints().relays().contains(entryPoint.id()));
    }

    private void noteFailures(Collection<Peer> peers, long nowNanos) {
        int now = (int) peers.stream().filter(EntryPoints::isFailing).count();
        if (now > failing) {
            alertUntilNanos = nowNanos + ALERT_NANOS;
        }
        failing = now;
    }

    /// If only the direction towards the peer is blocked, its packets still arrive, and gossip may
    /// reach it through other members. Then only the check shows the fault.
    private static boolean isFailing(Peer peer) {
        return !peer.path().works()
                || !peer.endpoints().alive()
                || peer.health().health().isFailure();
    }

    private static boolean provesUdp(Peer peer) {
        return !isFailing(peer)
                && (peer.path().kind() == PathKind.FAR || peer.path().kind() == PathKind.RELAY);
    }

    /// A connection that the tunnel uses, as after a restart of the agent, needs no test.
    private void connect(Entry entry, Collection<Peer> peers, long nowNanos) {
        // The connection takes seconds, so it is prepared while the check runs to its end.
        boolean needed = entry.needsConnection() || entry.peer.health().isFailingCheck();
        boolean confirmed = entry.passed && nowNanos - entry.passedNanos >= CONFIRM_NANOS;
        if ((needed && (entry.connected || confirmed)) || isUsed(entry, peers)) {
            entry.connected = true;
            entry.usedNanos = nowNanos;
        } else if (nowNanos - entry.usedNanos >= LINGER_NANOS) {
            entry.connected = false;
        }
        boolean works = entry.unanswered == 0 && !isFailing(entry.peer);
        entry.livePeers = works ? livePeers : Math.clamp(entry.livePeers, livePeers, peers.size());
        if (!needed) {
            entry.tests = 0;
            entry.passed = false;
            entry.testNanos = nowNanos;
        } else if (entry.testNanos - nowNanos <= 0) {
            outbox.test(entry.peer.id(), entry.isSilent() && entry.passed && entry.connected);
            int limit = entry.lastTestPassed ? MAX_TEST_PAUSES : testPauses(entry.livePeers);
            entry.lastTestPassed = false;
            entry.tests = Math.min(entry.tests + 1, limit);
            entry.testNanos = nowNanos + entry.tests * TEST_NANOS;
        }
    }

    private static boolean isUsed(Entry entry, Collection<Peer> peers) {
        Endpoint relay = Loopback.relayOf(entry.loopback());
        return entry.loopback().equals(entry.peer.path().current())
                || peers.stream().anyMatch(it -> relay.equals(it.path().current()));
    }

    private void probe(Entry entry, long nowNanos) {
        PeerPath path = entry.peer.path();
        Endpoint current = path.current();
        if (entry.loopback().equals(current) && entry.udpNanos - nowNanos <= 0) {
            entry.udpNanos = nowNanos + UDP_NANOS;
            path.moved(nowNanos);
        }
        boolean connecting = entry.connected && entry.needsConnection();
        entry.checking |= connecting || alertUntilNanos - nowNanos > 0 || isFailing(entry.peer);
        entry.checking &= !path.isOnTrial();
        if (!entry.checking || entry.probeNanos - nowNanos > 0) {
            return;
        }
        entry.probeNanos = nowNanos + (entry.unanswered < SLOW ? PROBE_NANOS : SLOW_PROBE_NANOS);
        entry.unanswered = Math.min(entry.unanswered + 1, SLOW);
        if (path.isRelayed()) {
            outbox.call(entry.peer);
        } else if (current != null) {
            outbox.probe(entry.peer, current);
        }
        if (connecting && !entry.loopback().equals(current)) {
            outbox.probe(entry.peer, entry.loopback());
        }
    }

    /// When [#run] has something to do, or `otherwise` if that is earlier.
    long dueNanos(long otherwise) {
        long due = searching ? Deadlines.earlier(otherwise, spares.dueNanos()) : otherwise;
        for (Entry entry : entries.values()) {
            due = entry.checking ? Deadlines.earlier(due, entry.probeNanos) : due;
        }
        return due;
    }
}
