// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;

/// Chooses the [EntryPoint]s that this node uses, and runs them.
final class EntryPoints {
    /// How many are used: live ones first, then this node's relays, then those already in use, then
    /// in the order of their IDs. The others are [SpareEntryPoints].
    static final int MAX = 8;

    interface Outbox extends PathRequests.Sender {
        /// Probes the entry point at an endpoint.
        void probe(Peer entryPoint, Endpoint to);

        /// Registers with the entry point's relay. A reply leads to [#registered].
        void register(Peer entryPoint, Endpoint relay);

        /// Probes the entry point through the tunnel.
        void call(Peer entryPoint);

        /// See [PathEvent.TestDue]. Success leads to [#passed].
        void test(NodeId entryPoint, boolean rejoin);
    }

    private final Outbox outbox;
    private final Relays relays;
    private final SpareEntryPoints spares;
    private final Map<NodeId, EntryPoint> entries = new TreeMap<>();
    private WebSocketNeeds needs = new WebSocketNeeds(Set.of(), Set.of());
    private List<NodeId> ownRelays = List.of();
    private boolean searching;
    private int livePeers;
    private PeerSurvey survey = PeerSurvey.NONE;
    private PathTime alertUntil;

    EntryPoints(Outbox outbox, Relays relays, PathTime now) {
        this.relays = relays;
        this.outbox = outbox;
        this.spares = new SpareEntryPoints(outbox, now);
        this.alertUntil = now;
    }

    /// @param peers in the order of their IDs
    /// @param announced the relays in this node's record. After a restart, they tell which entry
    ///     points worked last
    void update(Collection<Peer> peers, List<NodeId> announced, PathTime now) {
        ownRelays = announced;
        livePeers = (int) peers.stream().filter(it -> it.endpoints().alive()).count();
        List<Peer> ranked =
                peers.stream()
                        .filter(it -> it.endpoints().entryPoint())
                        .sorted(
                                Comparator.comparing((Peer it) -> !it.endpoints().alive())
                                        .thenComparing(it -> !announced.contains(it.id()))
                                        .thenComparing(it -> !entries.containsKey(it.id())))
                        .toList();
        List<Peer> chosen = ranked.subList(0, Math.min(MAX, ranked.size()));
        spares.update(ranked.subList(chosen.size(), ranked.size()), now);
        for (EntryPoint entry : List.copyOf(entries.values())) {
            if (!chosen.contains(entry.peer())) {
                remove(entry);
            }
        }
        chosen.forEach(
                it ->
                        entries.computeIfAbsent(
                                it.id(), _ -> new EntryPoint(it, outbox, relays, now)));
    }

    private void remove(EntryPoint entry) {
        entries.remove(entry.peer().id());
        entry.peer().setRelayPort(RelayPort.OPEN);
    }

    /// As of the last [#run].
    WebSocketNeeds needs() {
        return needs;
    }

    /// Checks the tunnels to the entry points, since a filter near this node would affect them too.
    void requestChecks() {
        entries.values().forEach(entry -> entry.peer().health().request());
    }

    /// Whether this node uses WebSocket because UDP to an entry point fails its checks.
    boolean isUdpFiltered() {
        return entries.values().stream()
                .map(entry -> entry.peer().path())
                .filter(path -> !path.failed().isEmpty())
                .anyMatch(path -> path.isOnTrial() || PathKind.isConnection(path.kind()));
    }

    /// Notes a probe reply from any peer.
    void answered(Peer peer, Endpoint at, PathTime now) {
        EntryPoint entry = entries.get(peer.id());
        if (entry != null) {
            entry.answered(at, now);
        }
    }

    /// Notes that any relay has answered a registration at this endpoint.
    void registered(NodeId relay, Endpoint at) {
        EntryPoint entry = entries.get(relay);
        if (entry != null) {
            entry.registered(at);
        }
    }

    void passed(NodeId entryPoint, PathTime now) {
        EntryPoint entry = entries.get(entryPoint);
        if (entry != null) {
            entry.testPassed(now);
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
        for (EntryPoint entry : entries.values()) {
            entry.run(peers, survey, livePeers, now.isBefore(alertUntil), now);
            if (entry.isConnected()) {
                connected.add(entry.peer().id());
            }
            // An entry point that is merely down is reported like any other peer.
            if (entry.needsConnection()
                    && (entry.peer().endpoints().alive()
                            || peers.stream().noneMatch(EntryPoints::provesUdp))) {
                missed.add(entry.peer().id());
            }
        }
        needs = new WebSocketNeeds(connected, missed);
    }

    /// Replaces silent entry points with spares that accept connections. That is needed only while
    /// gossip cannot tell which of them are alive.
    private void searchSpares(Collection<Peer> peers, PathTime now) {
        searching =
                !spares.isEmpty()
                        && entries.values().stream()
                                .allMatch(it -> it.isSilent() && !it.peer().endpoints().alive())
                        && peers.stream().noneMatch(EntryPoints::provesUdp);
        if (!searching) {
            return;
        }
        int testers = entries.values().stream().mapToInt(EntryPoint::livePeers).max().orElse(0);
        spares.test(EntryTests.longestPauseNanos(testers), now);
        for (EntryPoint entry : List.copyOf(entries.values())) {
            boolean kept = ownRelays.contains(entry.peer().id()) || !entry.mayBeReplaced(now);
            Peer found = kept ? null : spares.exchange(entry.peer(), now);
            if (found != null) {
                remove(entry);
                EntryPoint next = new EntryPoint(found, outbox, relays, now);
                next.startTurn(testers, now);
                entries.put(found.id(), next);
            }
        }
    }

    private void noteFailures(Collection<Peer> peers, PathTime now) {
        PeerSurvey next = PeerSurvey.of(peers);
        if (next.failing() > survey.failing()) {
            alertUntil = now.plus(Timings.ENTRY_WATCH);
        }
        survey = next;
    }

    private static boolean provesUdp(Peer peer) {
        return !peer.isFailing()
                && (peer.path().kind() == PathKind.FAR || peer.path().kind() == PathKind.RELAY);
    }

    /// When [#run] has something to do, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise, PathTime now) {
        PathTime due = searching ? PathTime.earlier(otherwise, spares.dueAt()) : otherwise;
        for (EntryPoint entry : entries.values()) {
            due = entry.dueAt(due, now);
        }
        return due;
    }
}
