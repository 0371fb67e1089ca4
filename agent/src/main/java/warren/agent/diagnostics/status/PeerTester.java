// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import static warren.agent.diagnostics.remote.DiagnosticClient.PING_TIMEOUT;
import static warren.agent.diagnostics.remote.DiagnosticClient.REQUEST_TIMEOUT;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.AsyncResult;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.diagnostics.status.PeerEvidence.Fact;
import warren.agent.machine.host.JoinConnection;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.join.Rejoiner;
import warren.agent.membership.join.SharedAddresses;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.peer.PathLoop;
import warren.agent.membership.peer.PublicAddresses;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Epoch;
import warren.control.Diagnosis;
import warren.control.PathSide;
import warren.net.IpAddress;
import warren.paths.Contact;
import warren.paths.SelectedPath;

/// Gathers [PeerEvidence]. Thread-safe; blocks for 1.5 to 3 s if a peer is known to be silent,
/// and longer if its path may be slow (see [DiagnosticClient#timeout]).
///
/// @param started when this agent began to watch the tunnel's counters
public record PeerTester(NodeCore core, PathLoop paths, DiagnosticClient client, Instant started) {
    /// If the peer's agent answers within this time, the other tests are skipped.
    private static final Duration QUICK = Duration.ofMillis(200);

    /// The timeout of the tests outside the tunnel. A silent tunnel gives no round trip to derive
    /// a timeout from, so this allows for a slow path.
    private static final Duration UNDERLAY_TIMEOUT = Duration.ofSeconds(3);

    /// A running agent closes an unused connection to its join port within this time.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /// Longer than the timeouts of the requests, which normally end a test.
    private static final Duration TEST_TIMEOUT = Duration.ofSeconds(12);

    /// How many members are asked to forward a request.
    private static final int FORWARDERS = 3;

    /// The tunnel's counters are at most this old.
    private static final Duration COUNTER_DELAY = Duration.ofSeconds(6);

    /// A running peer sends a gossip ping or a handshake within this time.
    private static final Duration SEND_INTERVAL = Duration.ofSeconds(15);

    private static final int SHORT_ID = 8;

    List<PeerEvidence> testAll(List<SilentPeer> silentPeers) {
        List<AsyncResult<PeerEvidence>> all =
                silentPeers.stream().map(each -> client.async(() -> test(each, null))).toList();
        return AsyncResult.collect(core.host(), all, TEST_TIMEOUT);
    }

    /// @param target a container that the peer should check too
    public PeerEvidence test(SilentPeer silentPeer, @Nullable IpAddress target) {
        PeerEvidence evidence = testOnce(silentPeer, target, Set.of());
        // A busy agent looks firewalled too, if it resumes just after the requests time out.
        return evidence.looksFirewalled() && client.echoes(silentPeer.member(), 0, REQUEST_TIMEOUT)
                ? testOnce(silentPeer, target, Set.of(Fact.AGENT_REPLY))
                : evidence;
    }

    private PeerEvidence testOnce(
            SilentPeer silentPeer, @Nullable IpAddress target, Set<Fact> known) {
        Member peer = silentPeer.member();
        long startNanos = core.host().nanoTime();
        Tests tests = new Tests();
        Set<Fact> facts = tests.facts;
        facts.addAll(known);
        if (!facts.contains(Fact.AGENT_REPLY)) {
            start(tests, () -> client.echoes(peer, 0, PING_TIMEOUT) && facts.add(Fact.AGENT_REPLY));
            AsyncResult.await(core.host(), tests.running, QUICK);
        }
        AsyncResult<PathSide> direct = client.async(() -> askSide(peer, target, facts));
        addKnownFacts(silentPeer, facts);
        if (!facts.contains(Fact.AGENT_REPLY)) {
            startPathTests(peer, tests);
        }
        tests.running.add(direct);
        Duration base = REQUEST_TIMEOUT.plus(QUICK);
        AsyncResult.await(
                core.host(),
                tests.running,
                () -> direct.value() == null ? client.timeout(peer, base) : base);
        AsyncResult.await(core.host(), List.of(direct), TEST_TIMEOUT);
        PathSide remote = direct.value();
        if (remote != null) {
            facts.add(Fact.AGENT_REPLY);
        } else if (tests.forwarded != null) {
            AsyncResult.await(core.host(), List.of(tests.forwarded), TEST_TIMEOUT);
            remote = tests.forwarded.value();
            if (remote != null) {
                facts.add(Fact.REPORT_FORWARDED);
            }
        }
        boolean othersReach = remote != null;
        core.host()
                .await(
                        () -> !tests.expectLateResult(othersReach),
                        QUICK.toNanos(),
                        startNanos + UNDERLAY_TIMEOUT.toNanos() - core.host().nanoTime());
        return evidence(silentPeer, tests, remote);
    }

    /// The tests of one peer, and their results so far. Other threads change only the sets.
    private static final class Tests {
        final Set<Fact> facts = ConcurrentHashMap.newKeySet();
        final Set<String> unresolved = new ConcurrentSkipListSet<>();
        final Set<HostPort> closing = ConcurrentHashMap.newKeySet();
        final List<AsyncResult<?>> running = new ArrayList<>();
        Supplier<@Nullable Boolean> probe = () -> null;
        @Nullable AsyncResult<PathSide> forwarded;
        @Nullable Diagnosis route;
        @Nullable Diagnosis detour;

        /// Whether the peer's tunnel is silent, and a test outside the tunnel may still say why.
        boolean expectLateResult(boolean othersReach) {
            if (hasAny(Fact.AGENT_REPLY, Fact.PING_REPLY)) {
                return false;
            }
            boolean runs = othersReach || hasAny(Fact.STILL_SENDING, Fact.FILTERED);
            // The probe was sent first, so its reply would have arrived before the reply over TCP.
            boolean overtaken = hasAny(Fact.JOIN_PORT_OPEN, Fact.JOIN_PORT_REFUSED);
            return !closing.isEmpty() || (runs && !overtaken && Boolean.FALSE.equals(probe.get()));
        }

        private boolean hasAny(Fact... wanted) {
            return !Collections.disjoint(facts, List.of(wanted));
        }
    }

    private void start(Tests tests, BooleanSupplier test) {
        tests.running.add(client.async(test::getAsBoolean));
    }

    private void startPathTests(Member peer, Tests tests) {
        start(
                tests,
                () ->
                        client.answersPing(peer, peer.address(), PING_TIMEOUT)
                                && tests.facts.add(Fact.PING_REPLY));
        tests.forwarded = client.async(() -> askThroughOthers(peer));
        tests.probe = paths.test(peer.id());
        try (Kernel kernel = core.host().openKernel()) {
            Snapshot snapshot = kernel.snapshot();
            tests.route = route(kernel, snapshot, peer);
            tests.detour = UnderlayRoutes.detour(kernel, snapshot, peer);
            tests.facts.addAll(
                    UnderlayRoutes.versionMismatch(
                            kernel,
                            core.map().get().own().content().endpoints(),
                            peer.record().content().endpoints()));
            HostNetwork here = new HostNetwork(snapshot);
            if (EntryPointCause.needsEntryPoint(peer, answering(peer), core.map().get(), here)) {
                tests.facts.add(Fact.NEEDS_ENTRY_POINT);
            }
            startJoinPortTests(peer, here, tests);
        } catch (IOException _) {
            // Fewer facts leave the cause unknown.
        }
        for (HostPort at : peer.record().content().endpoints()) {
            // A name whose lookup does not finish in time stays in the set.
            if (!at.isLiteral() && tests.unresolved.add(at.host())) {
                start(tests, () -> resolves(at.host()) && tests.unresolved.remove(at.host()));
            }
        }
    }

    private void startJoinPortTests(Member peer, HostNetwork here, Tests tests) {
        NetworkMap now = core.map().get();
        SharedAddresses shared = new SharedAddresses(now.view(), peer);
        for (HostPort at : joinAddresses(peer, here)) {
            boolean firewalled =
                    RestrictedNetworks.usesEntryPoint(now) && !here.isNear(at.address());
            boolean viaRouter =
                    !at.address().equals(peer.address())
                            && RestrictedNetworks.mayRouterRefuse(
                                    peer.record().content(), at.address(), firewalled);
            if (!shared.isAnothers(at)) {
                start(tests, () -> testJoinPort(at, viaRouter, tests));
            }
        }
    }

    private PeerEvidence evidence(SilentPeer silentPeer, Tests tests, @Nullable PathSide remote) {
        Member peer = silentPeer.member();
        Boolean replied = tests.probe.get();
        if (replied != null) {
            tests.facts.add(replied ? Fact.PROBE_REPLY : Fact.PROBE_LOST);
        }
        Set<Fact> replies = Set.of(Fact.PROBE_REPLY, Fact.JOIN_PORT_OPEN, Fact.JOIN_PORT_REFUSED);
        boolean noSign = remote == null && Collections.disjoint(tests.facts, replies);
        List<HostPort> endpoints = peer.record().content().endpoints();
        return new PeerEvidence(
                silentPeer,
                core.host().instant(),
                handle(peer),
                endpoints.isEmpty() ? core.config().tunnelPort() : endpoints.getFirst().port(),
                tests.facts,
                tests.route == null && noSign ? tests.detour : tests.route,
                core.rejoiner().explain(peer.id()),
                List.copyOf(tests.unresolved),
                silentRelays(peer),
                answering(peer).stream()
                        .filter(it -> couldRelay(it, peer, tests.facts))
                        .map(it -> it.record().name())
                        .toList(),
                new SharedAddresses(core.map().get().view(), peer).successor(),
                remote);
    }

    private boolean couldRelay(Member relay, Member peer, Set<Fact> facts) {
        if (facts.contains(Fact.USES_ENTRY_POINT)) {
            return RestrictedNetworks.isEntryPointInUse(core.map().get(), relay);
        }
        return (facts.contains(Fact.ONLY_IPV4) || facts.contains(Fact.ONLY_IPV6))
                ? UnderlayRoutes.hasBothVersions(relay.record().content().endpoints())
                : peer.record().content().relays().contains(relay.id());
    }

    private List<String> silentRelays(Member peer) {
        NetworkMap now = core.map().get();
        List<NodeId> relays = peer.record().content().relays();
        return relays.stream().anyMatch(now::carriesTraffic)
                ? List.of()
                : relays.stream().map(now::name).toList();
    }

    /// The members other than `peer` that answer this node.
    private List<Member> answering(Member peer) {
        Set<NodeId> silent = core.gossip().status().unanswered().keySet();
        return client.connected().stream()
                .filter(it -> !silent.contains(it.id()) && !it.id().equals(peer.id()))
                .toList();
    }

    private @Nullable PathSide askSide(Member peer, @Nullable IpAddress target, Set<Fact> facts) {
        var request = new Request.Side(core.self(), target, null);
        if (target == null) {
            return client.request(peer, request, REQUEST_TIMEOUT);
        }
        // Only the peer can test a target, so that report is worth a longer wait.
        boolean hasAnswered = facts.contains(Fact.AGENT_REPLY);
        return client.requestAllowingForLoad(peer, request, REQUEST_TIMEOUT, hasAnswered);
    }

    private @Nullable PathSide askThroughOthers(Member peer) {
        List<Member> others = answering(peer).stream().limit(FORWARDERS).toList();
        var answers =
                client.requestAll(
                        others, new Request.Side(core.self(), null, peer.id()), REQUEST_TIMEOUT);
        return answers.isEmpty() ? null : answers.getFirst().body();
    }

    private void addKnownFacts(SilentPeer silentPeer, Set<Fact> facts) {
        NodeRecord peer = silentPeer.member().record();
        Contact contact = paths.contact(peer.id());
        boolean receiving =
                contact.hasReceived()
                        && contact.lastReceived()
                                .isAfter(core.host().instant().minus(SEND_INTERVAL));
        // The first reading of a counter looks like a change, however old its packets are.
        Instant since = Collections.max(List.of(silentPeer.since(), started));
        if (receiving && contact.lastReceived().isAfter(since.plus(COUNTER_DELAY))) {
            facts.add(Fact.STILL_SENDING);
        }
        switch (core.map().get().tunnelHealth(peer.id())) {
            case ECHOES_DROPPED -> facts.add(Fact.ECHOES_DROPPED);
            case FILTERED -> facts.add(Fact.FILTERED);
            case SMALL_ONLY -> facts.add(Fact.SMALL_ONLY);
            case LOSSY -> facts.add(Fact.LOSSY);
            case PRESUMED, WITHOUT_AGENT, SILENT -> {}
        }
        if (core.map().get().path(peer.id()) instanceof SelectedPath.WebSocket path
                && path.by() == null) {
            facts.add(Fact.OVER_WEBSOCKET);
        }
        if (!core.map().get().view().hasEntryPoint()) {
            facts.add(Fact.NO_ENTRY_POINT);
        }
        if (answering(silentPeer.member()).stream()
                .anyMatch(it -> RestrictedNetworks.isEntryPointInUse(core.map().get(), it))) {
            facts.add(Fact.USES_ENTRY_POINT);
        }

        if (core.map().get().paths().nat() != null && isBehindNat(peer)) {
            facts.add(Fact.BOTH_BEHIND_NAT);
        }
        if (core.map().get().own().isWorker()
                && core.map().get().peers().stream()
                        .map(Member::record)
                        .allMatch(it -> it.isWorker() || isBehindNat(it))) {
            facts.add(Fact.NO_PUBLIC_ADMIN);
        }
        if (Collections.disjoint(
                core.gossip().keyring().epochs().stream().map(Epoch::tag).toList(),
                peer.content().epochs())) {
            facts.add(Fact.NO_COMMON_SECRET);
        }
    }

    private @Nullable Diagnosis route(Kernel kernel, Snapshot snapshot, Member peer)
            throws IOException {
        List<HostPort> endpoints = peer.record().content().endpoints();
        SelectedPath path = core.map().get().path(peer.id());
        Diagnosis underlay = UnderlayRoutes.problem(kernel, peer.record().name(), endpoints, path);
        if (underlay != null) {
            return underlay;
        }
        String tunnel = core.host().tunnel().interfaceName();
        return RouteLookup.of(kernel, snapshot, peer.address(), tunnel).finding();
    }

    /// Behind NAT, the peer's addresses may belong to a router or to another host here, whose reply
    /// would prove nothing.
    private static List<HostPort> joinAddresses(Member peer, HostNetwork here) {
        NodeContent content = peer.record().content();
        List<HostPort> all =
                new ArrayList<>(List.of(HostPort.of(peer.address(), content.joinPort())));
        Rejoiner.addresses(peer.record()).stream()
                .filter(at -> at.isLiteral() && !here.has(at.address()))
                .filter(at -> !HostNetwork.isLocal(at.address().toInetAddress()))
                .filter(at -> content.relays().isEmpty() || here.isNear(at.address()))
                .forEach(all::add);
        return all;
    }

    private static boolean resolves(String name) {
        try {
            return InetAddress.getAllByName(name).length > 0;
        } catch (UnknownHostException _) {
            return false;
        }
    }

    /// Returns whether the test has added a fact about a refused or unattended port.
    private boolean testJoinPort(HostPort at, boolean viaRouter, Tests tests) {
        long startNanos = core.host().nanoTime();
        try (JoinConnection connection =
                core.host().dial(at.address().toInetAddress(), at.port())) {
            tests.closing.add(at);
            tests.facts.add(Fact.JOIN_PORT_OPEN);
            long roundTripNanos = core.host().nanoTime() - startNanos;
            return connection.isUnattended(CLOSE_TIMEOUT.plusNanos(roundTripNanos))
                    && tests.facts.add(Fact.JOIN_PORT_UNATTENDED);
        } catch (ConnectException _) {
            return !viaRouter && tests.facts.add(Fact.JOIN_PORT_REFUSED);
        } catch (IOException _) {
            return false;
        } finally {
            tests.closing.remove(at);
        }
    }

    private String handle(Member peer) {
        NetworkMap now = core.map().get();
        String name = peer.record().name();
        boolean shared =
                now.own().name().equals(name)
                        || now.peers().stream()
                                .filter(each -> !each.id().equals(peer.id()))
                                .anyMatch(each -> each.record().name().equals(name));
        return shared ? shortId(peer.id()) : name;
    }

    static String shortId(NodeId id) {
        return id.toString().substring(0, SHORT_ID);
    }

    /// A node behind NAT advertises a private address first, and then the NAT's address.
    private static boolean isBehindNat(NodeRecord node) {
        return node.content().endpoints().stream().limit(1).noneMatch(PublicAddresses::isPublic);
    }
}
