// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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

    /// How many unanswered probes make an entry point silent.
    private static final int SILENT = 4;

    /// After this many unanswered probes, the interval is [Timings#SLOW_ENTRY_PROBE].
    private static final int SLOW = 60;

    /// The longest pause between two tests, in multiples of [Timings#ENTRY_TEST_PAUSE].
    private static final int MAX_TEST_PAUSES = 6;

    /// While tests fail, the pause grows only in large clusters, by one step for this many
    /// [Entry#livePeers]. A node then notices soon that the entry point is back, and all nodes
    /// together cause about ten tests a second.
    private static final int PEERS_PER_TEST_PAUSE = 50;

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
        private PathTime probeAt;
        private int tests;
        private PathTime testAt;
        private boolean passed;
        private boolean lastTestPassed;
        private PathTime passedAt;
        private boolean connected;
        private boolean neededAsRelay;
        private PathTime usedAt;
        private PathTime udpAt;
        private PathTime keptUntil;

        /// The most peers that were alive at once since the entry point last worked. Its other
        /// clients look dead while it is down, but they test it too.
        private int livePeers;

        Entry(Peer peer, PathTime now) {
            this.peer = peer;
            this.probeAt = now;
            this.testAt = now;
            this.udpAt = now;
            this.passedAt = now;
            this.usedAt = now;
            this.keptUntil = now;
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
    private PathTime alertUntil;

    EntryPoints(Outbox outbox, PathTime now) {
        this.outbox = outbox;
        this.spares = new SpareEntryPoints(outbox, now);
        this.alertUntil = now;
    }

    /// @param peers in the order of their IDs
    /// @param relays those in this node's record. After a restart, they tell which entry points
    ///     worked last
    void update(Collection<Peer> peers, List<NodeId> relays, PathTime now) {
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
        spares.update(ranked.subList(chosen.size(), ranked.size()), now);
        entries.values().removeIf(it -> !chosen.contains(it.peer));
        chosen.forEach(it -> entries.computeIfAbsent(it.id(), _ -> new Entry(it, now)));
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
    void answered(Peer peer, Endpoint at, PathTime now) {
        Entry entry = entries.get(peer.id());
        if (entry != null) {
            if (entry.needsConnection() && at.equals(entry.loopback())) {
                peer.path().fallBackTo(at, now);
            }
            // A reply from an endpoint that has failed its check proves nothing.
            if (!peer.path().failed().contains(at)) {
                entry.unanswered = 0;
                entry.checking = false;
            }
        }
    }

    void passed(NodeId entryPoint, PathTime now) {
        Entry entry = entries.get(entryPoint);
        if (entry != null) {
            entry.passed = true;
            entry.lastTestPassed = true;
            entry.passedAt = now;
            entry.probeAt = now;
            entry.unanswered = Math.min(entry.unanswered, SILENT + 1);
        } else {
            spares.passed(entryPoint);
        }
    }

    /// Sends the probes and starts the tests that are due.
    void run(Collection<Peer> peers, PathTime now) {
        Set<NodeId> connected = new HashSet<>();
        Set<NodeId> missed = new HashSet<>();
        if (!entries.isEmpty()) {
            noteFailures(peers, now);
        }
        searchSpares(peers, now);
        for (Entry entry : entries.values()) {
            entry.neededAsRelay = isNeededAsRelay(entry.peer, peers);
            connect(entry, peers, now);
            probe(entry, now);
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
    private void searchSpares(Collection<Peer> peers, PathTime now) {
        searching =
                !spares.isEmpty()
                        && entries.values().stream()
                                .allMatch(it -> it.isSilent() && !it.peer.endpoints().alive())
                        && peers.stream().noneMatch(EntryPoints::provesUdp);
        if (!searching) {
            return;
        }
        int testers = entries.values().stream().mapToInt(it -> it.livePeers).max().orElse(0);
        spares.test(testPauses(testers) * Timings.ENTRY_TEST_PAUSE, now);
        for (Entry entry : List.copyOf(entries.values())) {
            boolean kept = ownRelays.contains(entry.peer.id()) || now.isBefore(entry.keptUntil);
            Peer found = kept ? null : spares.exchange(entry.peer, now);
            if (found != null) {
                Entry next = new Entry(found, now);
                next.unanswered = SILENT + 1;
                next.keptUntil = now.plus(Timings.SPARE_TURN);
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

    private void noteFailures(Collection<Peer> peers, PathTime now) {
        int count = (int) peers.stream().filter(EntryPoints::isFailing).count();
        if (count > failing) {
            alertUntil = now.plus(Timings.ENTRY_WATCH);
        }
        failing = count;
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
    private void connect(Entry entry, Collection<Peer> peers, PathTime now) {
        // The connection takes seconds, so it is prepared while the check runs to its end.
        boolean needed = entry.needsConnection() || entry.peer.health().isFailingCheck();
        boolean confirmed = entry.passed && now.since(entry.passedAt) >= Timings.ENTRY_START;
        if ((needed && (entry.connected || confirmed)) || isUsed(entry, peers)) {
            entry.connected = true;
            entry.usedAt = now;
        } else if (now.since(entry.usedAt) >= Timings.CONNECTION_LINGER) {
            entry.connected = false;
        }
        boolean works = entry.unanswered == 0 && !isFailing(entry.peer);
        entry.livePeers = works ? livePeers : Math.clamp(entry.livePeers, livePeers, peers.size());
        if (!needed) {
            entry.tests = 0;
            entry.passed = false;
            entry.testAt = now;
        } else if (now.hasReached(entry.testAt)) {
            outbox.test(entry.peer.id(), entry.isSilent() && entry.passed && entry.connected);
            int limit = entry.lastTestPassed ? MAX_TEST_PAUSES : testPauses(entry.livePeers);
            entry.lastTestPassed = false;
            entry.tests = Math.min(entry.tests + 1, limit);
            entry.testAt = now.plus(entry.tests * Timings.ENTRY_TEST_PAUSE);
        }
    }

    private static boolean isUsed(Entry entry, Collection<Peer> peers) {
        Endpoint relay = Loopback.relayOf(entry.loopback());
        return entry.loopback().equals(entry.peer.path().current())
                || peers.stream().anyMatch(it -> relay.equals(it.path().current()));
    }

    private void probe(Entry entry, PathTime now) {
        PeerPath path = entry.peer.path();
        Endpoint current = path.current();
        if (entry.loopback().equals(current) && now.hasReached(entry.udpAt)) {
            entry.udpAt = now.plus(Timings.UDP_RETRY);
            path.moved(now);
        }
        boolean connecting = entry.connected && entry.needsConnection();
        entry.checking |= connecting || now.isBefore(alertUntil) || isFailing(entry.peer);
        entry.checking &= !path.isOnTrial();
        if (!entry.checking || now.isBefore(entry.probeAt)) {
            return;
        }
        entry.probeAt =
                now.plus(entry.unanswered < SLOW ? Timings.ENTRY_PROBE : Timings.SLOW_ENTRY_PROBE);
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
    PathTime dueAt(PathTime otherwise) {
        PathTime due = searching ? PathTime.earlier(otherwise, spares.dueAt()) : otherwise;
        for (Entry entry : entries.values()) {
            due = entry.checking ? PathTime.earlier(due, entry.probeAt) : due;
        }
        return due;
    }
}
