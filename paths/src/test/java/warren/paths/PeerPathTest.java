// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

/// Simulates one peer in steps of a second. Endpoints marked as answering reply to probes at once.
/// One packet is sent every second, and one returns if the endpoint in use works.
class PeerPathTest {
    private static final Endpoint NEAR = endpoint("10.1.0.3", 51820);
    private static final Endpoint FAR = endpoint("192.0.2.1", 51820);
    private static final Endpoint RELAY = endpoint("198.51.100.1", 51822);
    private static final Endpoint OTHER = endpoint("198.51.100.2", 51822);

    private static final Endpoint CLIENT = endpoint("127.1.2.3", 293);

    private PeerPath path = path(true);
    private long nowNanos;
    private long sent;
    private long received;
    private @Nullable Endpoint inUse;
    private Set<Endpoint> working = Set.of();
    private List<Endpoint> direct = List.of(NEAR, FAR);
    private boolean hidden;
    private boolean alive = true;
    private List<Endpoint> relays = List.of(RELAY, OTHER);

    private static PeerPath path(boolean upgrades) {
        return new PeerPath(upgrades, PeerPathTest::kind, (_, _, _) -> {}, ZERO);
    }

    private static PathKind kind(Endpoint at) {
        if (at.equals(CLIENT)) {
            return PathKind.WEBSOCKET_CLIENT;
        }
        if (at.port() == 51822) {
            return PathKind.RELAY;
        }
        return at.equals(NEAR) ? PathKind.NEAR : PathKind.FAR;
    }

    private static Endpoint endpoint(String address, int port) {
        return Endpoint.of(IpAddress.parse(address), port);
    }

    private PeerEndpoints reach() {
        List<NodeId> named = hidden ? List.of(new NodeId(0, 9)) : List.of();
        return new PeerEndpoints(new NodeId(0, 1), alive, direct, List.of(), null, named, false);
    }

    /// Returns how many seconds pass until the endpoint is in use; -1 if it never is.
    private int secondsUntil(Endpoint wanted) {
        for (int seconds = 0; seconds < 300; seconds++) {
            if (wanted.equals(inUse)) {
                return seconds;
            }
            second();
        }
        return -1;
    }

    private void observe(Endpoint at, long rx, long tx) {
        PeerState state =
                new PeerState(
                        new PublicKey(new byte[32]),
                        PresharedKey.none(),
                        at,
                        null,
                        rx,
                        tx,
                        0,
                        List.of());
        path.observe(state, at, Instant.EPOCH.plusNanos(nowNanos), new PathTime(nowNanos));
    }

    private void second() {
        sent += 100;
        received += inUse != null && working.contains(inUse) ? 100 : 0;
        observe(inUse, received, sent);
        for (int tick = 0; tick < 10; tick++) {
            path.update(reach(), relays, new PathTime(nowNanos));
            for (Endpoint asked : path.next(new PathTime(nowNanos)).direct()) {
                if (working.contains(asked)) {
                    path.answered(asked, new PathTime(nowNanos));
                }
            }
            Endpoint choice = path.pending();
            inUse = choice == null ? inUse : choice;
            nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
        }
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            second();
        }
    }

    @Test
    void usesAReplyingDirectEndpointAtOnce() {
        working = Set.of(FAR, RELAY);
        assertEquals(1, secondsUntil(FAR));
        pass(100);
        assertEquals(FAR, inUse);
    }

    @Test
    void undoesThePeersReturnToAFailedEndpointLikeATrial() {
        working = Set.of(RELAY);
        pass(10);
        path.leftFailing(FAR, TunnelHealth.SMALL_ONLY, new PathTime(nowNanos));

        observe(FAR, ++received, sent);
        assertTrue(path.isOnTrial());
        path.checkFailed(TunnelHealth.SMALL_ONLY, true, new PathTime(nowNanos));

        assertEquals(RELAY, path.pending());
        assertEquals(TunnelHealth.SMALL_ONLY, path.failed().confirmed(new PathTime(nowNanos)));
    }

    @Test
    void aWebSocketClientsAlertEndsOnlyTheRetryOfAFailedEndpoint() {
        working = Set.of(FAR);
        pass(10);
        assertFalse(path.alertedFrom(CLIENT, new PathTime(nowNanos)));
        assertEquals(FAR, path.current());

        path.leftFailing(NEAR, TunnelHealth.FILTERED, new PathTime(nowNanos));
        path.fallBackTo(NEAR, "test", new PathTime(nowNanos));
        assertTrue(path.alertedFrom(CLIENT, new PathTime(nowNanos)));
        assertEquals(CLIENT, path.pending());
        assertEquals(NewSession.ALWAYS, path.newSession());
    }

    private void passATrial() {
        working = Set.of(RELAY);
        pass(10);
        path.leftFailing(FAR, TunnelHealth.SMALL_ONLY, new PathTime(nowNanos));
        observe(FAR, ++received, sent);
        path.checkPassed(new PathTime(nowNanos));
        assertTrue(path.isOnTrial());
    }

    @Test
    void aTrialAfterAFailureMustPassTwiceWithTheTunnelAtTheEndpoint() {
        passATrial();
        observe(FAR, ++received, sent);
        assertTrue(path.isOnTrial());
        assertFalse(path.awaitsObservation());
        path.checkPassed(new PathTime(nowNanos));
        observe(FAR, ++received, sent);
        assertFalse(path.isUnproven());
    }

    @Test
    void repliesAfterTheTunnelHasRoamedBackProveNothing() {
        passATrial();
        observe(RELAY, ++received, sent);
        assertTrue(path.failed().contains(FAR));
    }

    @Test
    void aSwitchRepeatsAHandshakeOnlyIfItIsOverdue() {
        observe(FAR, 0, 148);
        path.fallBackTo(RELAY, "test", new PathTime(TimeUnit.SECONDS.toNanos(1)));
        assertEquals(NewSession.IF_BEGUN, path.newSession());
        path.fallBackTo(OTHER, "test", new PathTime(TimeUnit.MILLISECONDS.toNanos(1100)));
        assertEquals(NewSession.IF_ESTABLISHED, path.newSession());
    }

    @Test
    void oneUnansweredHandshakeLosesThePathButNotAtOnce() {
        observe(FAR, 5000, 0);
        nowNanos = TimeUnit.MINUTES.toNanos(1);
        observe(FAR, 0, 148);
        assertTrue(path.works());
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        observe(FAR, 0, 148);
        assertFalse(path.works());
    }

    @Test
    void aTrialConfirmsNoFilterWhileThePeerFailsOnEveryPath() {
        working = Set.of(RELAY);
        pass(10);
        path.leftFailing(FAR, TunnelHealth.FILTERED, new PathTime(nowNanos));

        observe(FAR, ++received, sent);
        path.checkFailed(TunnelHealth.FILTERED, false, new PathTime(nowNanos));

        assertNull(path.failed().confirmed(new PathTime(nowNanos)));
    }

    @Test
    void fallsBackToARelayWithinASecond() {
        working = Set.of(RELAY, OTHER);
        assertEquals(1, secondsUntil(RELAY));
        pass(600);
        assertEquals(RELAY, inUse);
    }

    @Test
    void usesARelayAsSoonAsOneExists() {
        relays = List.of();
        pass(20);
        assertNull(inUse);
        relays = List.of(RELAY);
        assertTrue(secondsUntil(RELAY) <= 2);
    }

    @Test
    void upgradesFromRelayToDirect() {
        working = Set.of(RELAY);
        secondsUntil(RELAY);
        pass(30);
        working = Set.of(RELAY, NEAR);
        int seconds = secondsUntil(NEAR);
        assertTrue(0 < seconds && seconds <= 121, seconds + " s");
    }

    @Test
    void onlyOneEndLeavesTheRelay() {
        path = path(false);
        working = Set.of(RELAY);
        secondsUntil(RELAY);
        working = Set.of(RELAY, NEAR);
        assertEquals(-1, secondsUntil(NEAR));
    }

    @Test
    void replacesADeadDirectPathWithinSevenSeconds() {
        working = Set.of(FAR);
        secondsUntil(FAR);
        pass(60);
        working = Set.of(RELAY);
        int seconds = secondsUntil(RELAY);
        assertTrue(0 < seconds && seconds <= 7, seconds + " s");
    }

    @Test
    void waitsLongerForAPeerWithoutAnAgent() {
        working = Set.of(FAR);
        secondsUntil(FAR);
        pass(60);
        alive = false;
        working = Set.of(RELAY);
        int seconds = secondsUntil(RELAY);
        assertTrue(12 <= seconds && seconds <= 15, seconds + " s");
    }

    @Test
    void aDeadRelayIsReplacedByTheNext() {
        working = Set.of(RELAY);
        secondsUntil(RELAY);
        pass(60);
        working = Set.of(OTHER);
        relays = List.of(OTHER); // the first does not answer any more
        int seconds = secondsUntil(OTHER);
        assertTrue(0 < seconds && seconds <= 7, seconds + " s");
    }

    @Test
    void replacesARelayThatDoesNotReachThePeer() {
        working = Set.of(OTHER);
        secondsUntil(RELAY);
        int seconds = secondsUntil(OTHER);
        assertTrue(6 <= seconds && seconds <= 10, seconds + " s");
    }

    @Test
    void keepsAWorkingEndpoint() {
        Endpoint roamed = endpoint("203.0.113.9", 4000);
        inUse = roamed;
        working = Set.of(roamed, FAR, RELAY);
        received = 1;
        pass(200);
        assertEquals(roamed, inUse);
        working = Set.of(roamed, NEAR, FAR, RELAY);
        assertTrue(secondsUntil(NEAR) > 0, "but one on the same link is better");
    }

    @Test
    void aTunnelThatLeftABetterEndpointReturnsSoon() {
        working = Set.of(NEAR, FAR);
        assertTrue(secondsUntil(NEAR) >= 0);
        pass(10);
        inUse = FAR;
        int seconds = secondsUntil(NEAR);
        assertTrue(seconds >= 0 && seconds < 8, () -> seconds + " s");
    }

    @Test
    void aCallTriggersProbes() {
        path = path(false);
        working = Set.of(RELAY);
        secondsUntil(RELAY);
        pass(30);
        assertEquals(List.of(), path.next(new PathTime(nowNanos)).direct());
        assertEquals(direct, path.called(new PathTime(nowNanos)));
        assertEquals(direct, path.next(new PathTime(nowNanos)).direct());
    }

    @Test
    void probesHaveALowTtlUntilTheCallIsAnswered() {
        hidden = true;
        working = Set.of(RELAY);
        secondsUntil(RELAY);
        EndpointSearch.Round first = EndpointSearch.Round.NONE;
        while (first.direct().isEmpty()) {
            observe(RELAY, ++received, sent += 100);
            first = path.next(new PathTime(nowNanos));
            nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
        }
        assertTrue(first.call() && first.hops() > 0, first.toString());
        nowNanos += TimeUnit.MILLISECONDS.toNanos(300);
        assertTrue(path.next(new PathTime(nowNanos)).hops() > 0);
        path.callReplied(new PathTime(nowNanos));
        nowNanos += TimeUnit.MILLISECONDS.toNanos(300);
        assertEquals(0, path.next(new PathTime(nowNanos)).hops());
    }

    @Test
    void probesAPeerBehindNatOnlyOnLinkAtFirst() {
        hidden = true;
        path.update(reach(), relays, new PathTime(nowNanos));
        assertEquals(List.of(NEAR), path.next(new PathTime(nowNanos)).direct());
    }

    @Test
    void aCallOpensTheNatEvenIfTheRelayedSessionHasNotBeenObserved() {
        hidden = true;
        path.update(reach(), relays, new PathTime(nowNanos));
        assertEquals(direct, path.called(new PathTime(nowNanos)));
        assertEquals(List.of(), path.called(new PathTime(nowNanos)), "rate limit");
    }

    @Test
    void aPendingSwitchToARelayGivesWayToAPeerThatConnectsOverWebSocket() {
        working = Set.of(FAR);
        secondsUntil(FAR);
        pass(10);
        path.fallBackTo(RELAY, "a test", new PathTime(nowNanos));

        observe(CLIENT, received + 100, sent);

        assertNull(path.pending());
        assertEquals(CLIENT, path.current());
    }

    @Test
    void probesTheSourceOfThePeersProbe() {
        Endpoint mapped = endpoint("192.0.2.1", 40_112);
        working = Set.of(RELAY, mapped);
        secondsUntil(RELAY);
        assertTrue(path.probedFrom(mapped, new PathTime(nowNanos)));
        assertTrue(secondsUntil(mapped) <= 1);
    }

    @Test
    void endpointChangesAreRateLimited() {
        int questions = 0;
        for (int tick = 0; tick < 1000; tick++) {
            direct = List.of(endpoint("203.0.113.1", 1 + tick));
            path.update(reach(), List.of(), new PathTime(nowNanos));
            questions += path.next(new PathTime(nowNanos)).direct().size();
            nowNanos += TimeUnit.MILLISECONDS.toNanos(10);
        }
        assertTrue(questions <= 41, questions + " in 10 s");
    }

    /// A call through the tunnel is rate-limited like an update of the peer's endpoints.
    @Test
    void callsAreRateLimited() {
        working = Set.of(RELAY);
        secondsUntil(RELAY);
        int rounds = 0;
        for (int tick = 0; tick < 1000; tick++) {
            path.called(new PathTime(nowNanos));
            path.probedFrom(endpoint("203.0.113.1", 1 + tick), new PathTime(nowNanos));
            rounds += path.next(new PathTime(nowNanos)).direct().isEmpty() ? 0 : 1;
            nowNanos += TimeUnit.MILLISECONDS.toNanos(10);
        }
        assertTrue(rounds <= 41, rounds + " in 10 s");
    }

    @Test
    void probesThePublicEndpointIfRelaysFail() {
        hidden = true;
        direct = List.of(FAR);
        int full = 0;
        for (int tick = 0; tick < 600; tick++) {
            observe(inUse, 0, sent += 10);
            path.update(reach(), relays, new PathTime(nowNanos));
            EndpointSearch.Round round = path.next(new PathTime(nowNanos));
            full += round.hops() == 0 && round.direct().contains(FAR) ? 1 : 0;
            Endpoint choice = path.pending();
            inUse = choice == null ? inUse : choice;
            nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
        }
        assertTrue(full > 0);
    }

    @Test
    void aChoiceWaitsUntilItIsWrittenAndThenYieldsToRoaming() {
        observe(null, 0, 0);
        path.tryCandidates(List.of(FAR), Instant.EPOCH, new PathTime(nowNanos));
        for (int i = 0; i < 5; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            observe(NEAR, 0, 0);
        }
        assertEquals(FAR, path.pending());
        path.written(FAR, new PathTime(nowNanos));
        nowNanos += TimeUnit.SECONDS.toNanos(2);
        observe(NEAR, 0, 0);
        assertNull(path.pending());
    }

    /// A handshake may have gone to the previous endpoint since the last observation.
    @Test
    void theFirstConnectionToAnEntryPointStartsAHandshakeAtOnce() {
        path =
                new PeerPath(
                        true,
                        at -> at.equals(FAR) ? PathKind.FAR : PathKind.WEBSOCKET,
                        (_, _, _) -> {},
                        ZERO);
        observe(FAR, 0, 0);

        path.fallBackTo(endpoint("127.64.0.1", 293), "test", ZERO);

        assertEquals(NewSession.ALWAYS, path.newSession());
    }

    /// Gossip pings a peer as soon as it is alive, and the counters may not show that yet.
    @Test
    void theFirstTurnOfARelayRepeatsAHandshakeThatHasJustBegun() {
        observe(FAR, 0, 0);
        path.update(reach(), relays, ZERO);

        var _ = path.next(ZERO.plus(Timings.SEARCH));

        assertEquals(RELAY, path.pending());
        assertEquals(NewSession.IF_BEGUN, path.newSession());
    }

    @Test
    void aTrialRepeatsAHandshakeThatTheRelayHasNotAnswered() {
        path.fallBackTo(RELAY, "test", ZERO);
        observe(RELAY, 0, 148);
        path.update(reach(), relays, ZERO);

        var _ = path.next(ZERO);
        path.answered(NEAR, ZERO);
        var _ = path.next(ZERO);

        assertTrue(path.isOnTrial());
        assertEquals(NewSession.IF_BEGUN, path.newSession());
    }

    @Test
    void eachTransitionIsReportedWithItsReason() {
        List<List<Object>> reported = new ArrayList<>();
        path =
                new PeerPath(
                        true,
                        PeerPathTest::kind,
                        (from, to, reason) -> reported.add(List.of(from, to, reason)),
                        ZERO);

        path.fallBackTo(RELAY, "the test says so", ZERO);
        path.checkPassed(ZERO); // which keeps the state

        assertEquals(
                List.of(
                        List.of(
                                new PathState.Searching(null, ZERO),
                                new PathState.Working(RELAY),
                                new PathState.Replaced(RELAY, "the test says so"))),
                reported);
    }
}
