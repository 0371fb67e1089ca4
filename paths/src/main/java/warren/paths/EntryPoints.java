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

    interface Outbox {
        /// Probes the entry point at an endpoint.
        void probe(Peer entryPoint, Endpoint to);

        /// Probes it through the tunnel.
        void call(Peer entryPoint);

        /// See [PathEvent.TestDue]. Success leads to [#passed].
        void test(NodeId entryPoint, boolean rejoin);
    }

    private final Outbox outbox;
    private final SpareEntryPoints spares;
    private final Map<NodeId, EntryPoint> entries = new TreeMap<>();
    private WebSocketNeeds needs = new WebSocketNeeds(Set.of(), Set.of());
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
        entries.values().removeIf(it -> !chosen.contains(it.peer()));
        chosen.forEach(
                it -> entries.computeIfAbsent(it.id(), _ -> new EntryPoint(it, outbox, now)));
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
            entry.run(peers, livePeers, now.isBefore(alertUntil), now);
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
                entries.remove(entry.peer().id());
                entries.put(found.id(), EntryPoint.ofSpare(found, outbox, testers, now));
            }
        }
    }

    private void noteFailures(Collection<Peer> peers, PathTime now) {
        int count = (int) peers.stream().filter(Peer::isFailing).count();
        if (count > failing) {
            alertUntil = now.plus(Timings.ENTRY_WATCH);
        }
        failing = count;
    }

    private static boolean provesUdp(Peer peer) {
        return !peer.isFailing()
                && (peer.path().kind() == PathKind.FAR || peer.path().kind() == PathKind.RELAY);
    }

    /// When [#run] has something to do, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise) {
        PathTime due = searching ? PathTime.earlier(otherwise, spares.dueAt()) : otherwise;
        for (EntryPoint entry : entries.values()) {
            due = entry.dueAt(due);
        }
        return due;
    }
}
