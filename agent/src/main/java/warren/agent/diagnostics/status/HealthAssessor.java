// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.peer.PathLoop;
import warren.agent.membership.websocket.EntryFailure;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.paths.SelectedPath;

/// Runs the local checks, and tests the peers that do not answer. A healthy node sends nothing for
/// this. Thread-safe.
public final class HealthAssessor {
    /// How many silent peers are tested and named. The peers that fell silent last are chosen, so
    /// that long-dead members cannot hide a new fault.
    private static final int TESTED = 4;

    /// A test takes over a second, so its result is reused for a tenth of the time that the peer
    /// has been silent, within these limits.
    private static final long MIN_REUSE_MILLIS = 1000;

    private static final long MAX_REUSE_MILLIS = 30_000;

    /// After a start, a node reaches its live peers within this time.
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Host host;
    private final GossipLoop gossip;
    private final LiveMap map;
    private final PathLoop paths;
    private final HostChecks hostChecks;
    private final PeerTester tester;
    private final Map<NodeId, PeerEvidence> results = new ConcurrentHashMap<>();

    /// When silent peers last passed a test. Gossip takes seconds to notice a recovery, and would
    /// date a second outage from the start of the first.
    private final Map<NodeId, Instant> answered = new ConcurrentHashMap<>();

    private final AtomicBoolean refreshing = new AtomicBoolean();
    private final long startNanos;

    public HealthAssessor(NodeCore core, PathLoop paths, HostChecks hostChecks, PeerTester tester) {
        this.host = core.host();
        this.gossip = core.gossip();
        this.map = core.map();
        this.paths = paths;
        this.hostChecks = hostChecks;
        this.tester = tester;
        this.startNanos = host.nanoTime();
    }

    /// Reuses recent test results.
    public HealthReport assess() {
        return assess(this::isRecent);
    }

    /// Tests the silent peers again.
    public HealthReport reassess() {
        return assess(_ -> false);
    }

    /// Uses the last test results and refreshes them in the background. A silent peer without a
    /// result counts as unreachable.
    public HealthReport assessWithoutWaiting() {
        Connections connections = connections();
        List<SilentPeer> named = select(connections);
        List<PeerEvidence> known = new ArrayList<>();
        for (SilentPeer silentPeer : named) {
            PeerEvidence last = results.get(silentPeer.id());
            if (last != null
                    && (last.hasFailedCheck() || !last.tested().isBefore(silentPeer.since()))) {
                known.add(last);
            }
        }
        if (known.stream().filter(each -> ageMillis(each) < MAX_REUSE_MILLIS).count() < named.size()
                && refreshing.compareAndSet(false, true)) {
            host.start("health", () -> refresh(named));
        }
        known.sort(Comparator.comparing(PeerEvidence::handle));
        return report(connections, known);
    }

    private void refresh(List<SilentPeer> named) {
        try {
            test(named, this::isRecent);
        } finally {
            refreshing.set(false);
        }
    }

    private HealthReport assess(Predicate<PeerEvidence> reusable) {
        Connections connections = connections();
        List<PeerEvidence> tested = test(select(connections), reusable);
        return report(connections, tested);
    }

    private HealthReport report(Connections connections, List<PeerEvidence> tested) {
        List<EntryFailure> failures = hostChecks.entryFailures().get();
        return HealthReport.of(
                hostChecks.results(),
                connections,
                tested,
                relayed(connections),
                failures,
                this::cloneAtEitherEnd,
                mayHaveExpired());
    }

    /// The node cannot know how long it was off, so silence since the start counts too.
    private boolean mayHaveExpired() {
        Duration timeout = map.get().own().forgetAfter();
        if (timeout == null || !gossip.view().isAlone()) {
            return false;
        }
        long uptimeNanos = host.nanoTime() - startNanos;
        return uptimeNanos >= RECONNECT_NANOS
                && !gossip.hasHeardSince(
                        host.nanoTime() - Math.min(uptimeNanos, timeout.toNanos()));
    }

    private Optional<Diagnosis> cloneAtEitherEnd(NodeId peer) {
        return DuplicateNodes.cloneAtEitherEnd(gossip.status().clones(), gossip.view(), peer);
    }

    /// Selects the peers to test, and discards the results of all other peers.
    private List<SilentPeer> select(Connections connections) {
        List<SilentPeer> named = connections.silent().reversed().stream().limit(TESTED).toList();
        results.keySet().retainAll(named.stream().map(SilentPeer::id).toList());
        answered.keySet().retainAll(results.keySet());
        return named;
    }

    private List<PeerEvidence> test(List<SilentPeer> named, Predicate<PeerEvidence> reusable) {
        List<PeerEvidence> tested = new ArrayList<>();
        List<SilentPeer> untested = new ArrayList<>();
        for (SilentPeer silentPeer : named) {
            PeerEvidence known = results.get(silentPeer.id());
            if (known != null && reusable.test(known)) {
                tested.add(known);
            } else {
                untested.add(silentPeer);
            }
        }
        for (PeerEvidence fresh : tester.testAll(untested)) {
            results.put(fresh.id(), fresh);
            noteAnswer(fresh);
            tested.add(fresh);
        }
        tested.sort(Comparator.comparing(PeerEvidence::handle));
        return tested;
    }

    private void noteAnswer(PeerEvidence peer) {
        if (peer.has(PeerEvidence.Fact.AGENT_REPLY)) {
            answered.put(peer.id(), peer.tested());
        }
    }

    /// Assesses this host and at most one peer, which the caller has tested. Later assessments
    /// reuse that test.
    public HealthReport assessWith(@Nullable PeerEvidence peer) {
        if (peer != null) {
            results.replace(peer.id(), peer);
            noteAnswer(peer);
        }
        Connections connections = connections();
        return HealthReport.of(
                hostChecks.results(),
                new Connections(connections.count(), List.of()),
                Stream.ofNullable(peer).toList(),
                relayed(connections),
                hostChecks.entryFailures().get(),
                this::cloneAtEitherEnd,
                false);
    }

    private List<String> relayed(Connections connections) {
        Set<NodeId> silent =
                connections.silent().stream().map(SilentPeer::id).collect(Collectors.toSet());
        NetworkMap now = map.get();
        return now.peers().stream()
                .filter(each -> !now.presence(each.id()).isAbsent())
                .filter(each -> !silent.contains(each.id()) && isRelayed(now, each.id()))
                .map(each -> each.record().name())
                .sorted()
                .toList();
    }

    /// The peers that are dead or have stopped answering. Sends nothing.
    public List<NodeId> silentPeers() {
        return connections().silent().stream().map(SilentPeer::id).toList();
    }

    public SilentPeer silentPeer(Member peer) {
        // A dead ephemeral node is not among the silent peers, but `why` can still ask about it.
        long deadNanos =
                peer.state() == MemberState.DEAD ? host.nanoTime() - peer.stateSinceNanos() : 0;
        return connections().silent().stream()
                .filter(each -> each.id().equals(peer.id()))
                .findFirst()
                .orElse(new SilentPeer(peer, host.instant().minusNanos(deadNanos)));
    }

    private long ageMillis(PeerEvidence known) {
        return Duration.between(known.tested(), host.instant()).abs().toMillis();
    }

    private boolean isRecent(PeerEvidence known) {
        long silentMillis = Duration.between(known.silentPeer().since(), known.tested()).toMillis();
        return ageMillis(known) < Math.clamp(silentMillis / 10, MIN_REUSE_MILLIS, MAX_REUSE_MILLIS);
    }

    private Connections connections() {
        Map<NodeId, Long> unanswered = gossip.status().unanswered();
        return Connections.of(
                        map.get().peers(),
                        paths::contact,
                        unanswered,
                        map.get()::carriesTraffic,
                        host.instant(),
                        host.nanoTime())
                .after(answered);
    }

    /// Requires a working session through the relay: a relay is also selected when no path works.
    private boolean isRelayed(NetworkMap now, NodeId peer) {
        SelectedPath path = now.path(peer);
        return path != null
                && path.isIndirect()
                && paths.contact(peer).isConnectedAt(path.endpoints().getFirst(), host.instant());
    }
}
