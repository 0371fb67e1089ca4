// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.Collection;
import warren.net.Endpoint;
import warren.net.port.Loopback;

/// One entry point that this node may reach over WebSocket. It is probed on its current path while
/// there is trouble. If it stays silent, or its path fails a [TunnelCheck], it is tested over
/// WebSocket, then connected ([EntryState]), and used once a probe is answered there. Only replies
/// count, because a firewall may block one direction.
final class EntryPoint {
    /// How many unanswered probes make an entry point silent.
    private static final int SILENT = 4;

    /// After this many unanswered probes, the interval is [Timings#SLOW_ENTRY_PROBE].
    private static final int SLOW = 60;

    private final Peer peer;
    private final EntryPoints.Outbox outbox;
    private final EntryTests tests;
    private final Relays relays;
    private final RelayPortWatch relayPort;
    private final HandshakeWatch handshakes;

    /// Only [#apply] changes the state.
    private EntryState state = new EntryState.Idle();

    private boolean probing = true;
    private int unanswered;
    private PathTime probeAt;
    private PathTime udpRetryAt;
    private PathTime keptUntil;

    /// Whether this node reaches the entry point only through another relay, and so cannot register
    /// with it, while a member that relies on the entry point is unreachable.
    private boolean neededAsRelay;

    /// The most peers that were alive at once since the entry point last worked. Its other clients
    /// look dead while it is down, but they test it too.
    private int livePeers;

    EntryPoint(Peer peer, EntryPoints.Outbox outbox, Relays relays, PathTime now) {
        this.relays = relays;
        this.relayPort = new RelayPortWatch(peer, outbox, now);
        this.handshakes = new HandshakeWatch(peer, outbox, now);
        this.peer = peer;
        this.outbox = outbox;
        this.tests = new EntryTests(now);
        this.probeAt = now;
        this.udpRetryAt = now;
        this.keptUntil = now;
    }

    /// Treats this entry point as a spare that replaces a silent one, and so needs a connection.
    void startTurn(int testers, PathTime now) {
        unanswered = SILENT + 1;
        keptUntil = now.plus(Timings.SPARE_TURN);
        livePeers = testers;
    }

    private void apply(EntryState.Event event, PathTime now) {
        EntryState next = state.next(event, now);
        if (next.getClass() != state.getClass()) {
            peer.transitions().add(state, next, event);
        }
        state = next;
    }

    Peer peer() {
        return peer;
    }

    int livePeers() {
        return livePeers;
    }

    boolean isConnected() {
        return state.isConnected();
    }

    boolean mayBeReplaced(PathTime now) {
        return now.hasReached(keptUntil);
    }

    boolean isSilent() {
        TunnelCheck check = peer.health().check();
        return unanswered > SILENT
                || peer.health().hasFailed()
                || (check != null && check.isOverdue());
    }

    /// Whether the tunnel to the entry point should use the connection. That is also better than a
    /// path through another entry point.
    boolean needsConnection() {
        return isSilent()
                || peer.path().kind() == PathKind.WEBSOCKET_RELAY
                || neededAsRelay
                || handshakes.isFiltered();
    }

    private Endpoint loopback() {
        return peer.endpoints().overWebSocket();
    }

    /// Notes a probe reply from this endpoint.
    void answered(Endpoint at, PathTime now) {
        if (needsConnection() && at.equals(loopback())) {
            Endpoint left = peer.path().current();
            if (left != null && handshakes.isFiltered()) {
                peer.path().leftFailing(left, TunnelHealth.FILTERED, now);
            }
            peer.path().fallBackTo(at, "the entry point answers over WebSocket", now);
        }
        // A reply from an endpoint that has failed its check proves nothing.
        if (!peer.path().failed().contains(at)) {
            unanswered = 0;
            probing = false;
        }
    }

    /// Notes that the entry point's relay has answered a registration at this endpoint.
    void registered(Endpoint at) {
        if (Loopback.role(at) == null) {
            relayPort.reset();
        }
    }

    void testPassed(PathTime now) {
        apply(EntryState.Event.TEST_PASSED, now);
        tests.passed();
        probeAt = now;
        unanswered = Math.min(unanswered, SILENT + 1);
    }

    /// Sends the probes and starts the test that are due.
    ///
    /// @param alive how many of the peers are alive
    /// @param watched whether some peer has just stopped answering
    void run(Collection<Peer> peers, PeerSurvey survey, int alive, boolean watched, PathTime now) {
        neededAsRelay = peer.path().kind() == PathKind.RELAY && hasUnreachableClient(peers);
        boolean relaying = survey.loopbacks().contains(Loopback.relayOf(loopback()));
        watchRelay(survey.cutOff() > (peer.summary().cutOff() ? 1 : 0), relaying, now);
        // The connection takes seconds, so it is prepared while the check runs to its end.
        boolean needed =
                needsConnection() || relayPort.isSilent() || peer.health().isFailingCheck();
        if (relaying || loopback().equals(peer.path().current())) {
            apply(EntryState.Event.USED, now);
        } else {
            apply(needed ? EntryState.Event.NEEDED : EntryState.Event.UNNEEDED, now);
        }
        Endpoint tunnel = peer.path().current();
        if (relayPort.takeRetry(isConnected(), now) && tunnel != null) {
            outbox.register(peer, RelayEndpoints.of(tunnel));
        }
        peer.setRelayPort(relayPort.port());

        boolean works = unanswered == 0 && !peer.isFailing();
        livePeers = works ? alive : Math.clamp(livePeers, alive, peers.size());
        if (!needed) {
            tests.reset(now);
        } else if (tests.takeTurn(livePeers, now)) {
            outbox.test(peer.id(), isSilent() && tests.hasAnyPassed() && isConnected());
        }
        probe(watched, now);
    }

    /// Looks for the two reasons why the relay may be of no use over UDP although the tunnel works.
    ///
    /// @param stranded whether another member runs, but is unreachable
    /// @param relaying whether traffic uses the relay over WebSocket, as after the tunnel to the
    ///     entry point has regained UDP
    private void watchRelay(boolean stranded, boolean relaying, PathTime now) {
        Endpoint tunnel = peer.path().current();
        if (tunnel == null || !peer.kind(tunnel).isDirectUdp()) {
            relayPort.reset();
            handshakes.reset();
            return;
        }
        boolean works = !peer.isFailing() && !peer.path().isUnproven();
        boolean needed = stranded || relaying;
        if (!needed && !relays.isUsable(peer.id())) {
            relayPort.reset();
        } else if (works && needed && relays.isSilent(peer.id())) {
            relayPort.test(tunnel, now);
        }
        if (!stranded) {
            handshakes.reset();
        } else if (works) {
            handshakes.test(tunnel, now);
        }
    }

    private boolean hasUnreachableClient(Collection<Peer> peers) {
        return peers.stream()
                .filter(it -> it.endpoints().alive() && it.health().health().isFailure())
                .anyMatch(it -> it.endpoints().relays().contains(peer.id()));
    }

    private void probe(boolean watched, PathTime now) {
        PeerPath path = peer.path();
        Endpoint current = path.current();
        if (loopback().equals(current) && now.hasReached(udpRetryAt)) {
            udpRetryAt = now.plus(Timings.UDP_RETRY);
            path.retrySoon(now);
        }

        boolean connecting = isConnected() && needsConnection();
        probing = (probing || connecting || watched || peer.isFailing()) && !path.isOnTrial();
        if (!probing || now.isBefore(probeAt)) {
            return;
        }
        probeAt = now.plus(unanswered < SLOW ? Timings.ENTRY_PROBE : Timings.SLOW_ENTRY_PROBE);
        unanswered = Math.min(unanswered + 1, SLOW);
        if (path.isRelayed()) {
            outbox.call(peer);
        } else if (current != null) {
            outbox.probe(peer, current);
        }
        if (connecting && !loopback().equals(current)) {
            outbox.probe(peer, loopback());
        }
    }

    /// When [#run] has something to do, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise, PathTime now) {
        PathTime due = probing ? PathTime.earlier(otherwise, probeAt) : otherwise;
        if (state instanceof EntryState.Reachable(PathTime since)) {
            due = PathTime.earlier(due, since.plus(Timings.ENTRY_START));
        }
        return handshakes.dueAt(relayPort.dueAt(due), now);
    }
}
