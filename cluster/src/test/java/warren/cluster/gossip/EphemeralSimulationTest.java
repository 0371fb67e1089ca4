// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.node.FastCurves;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;

/// When ephemeral nodes expire, and when they must not.
@ExtendWith(FastCurves.class)
final class EphemeralSimulationTest {
    private static final long SECOND = MemoryCluster.SECOND;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final MemoryCluster cluster = new MemoryCluster(Long.getLong("warren.seed", 1));
    private List<MemoryNode> permanent;
    private final List<MemoryNode> ephemeral = new ArrayList<>();

    private void form(int permanentNodes, int ephemeralNodes, Duration timeout) {
        cluster.form(permanentNodes);
        permanent = List.copyOf(cluster.nodes());
        while (ephemeral.size() < ephemeralNodes) {
            ephemeral.add(cluster.joinEphemeral(permanent.getFirst(), timeout));
            cluster.run(SECOND);
        }
        awaitAgreement(30);
        pass(20);
    }

    private void pass(int seconds) {
        cluster.run(seconds * SECOND);
    }

    private void awaitAgreement(int seconds) {
        assertTrue(
                cluster.runUntilTrue(seconds * SECOND, cluster::allAgree) >= 0, cluster::explain);
    }

    private void assertSeen(MemberState state, MemoryNode node, List<MemoryNode> observers) {
        for (MemoryNode observer : observers) {
            assertEquals(
                    state,
                    observer.stateOf(node),
                    () -> observer + "'s view of " + node + ", " + cluster.trace(observer, node));
        }
    }

    private void cutOff(MemoryNode... nodes) {
        Set<MemoryNode> side = Set.of(nodes);
        cluster.connect((one, other) -> side.contains(one) == side.contains(other));
    }

    private void heal() {
        cluster.connect((_, _) -> true);
    }

    /// The nodes that `observer` has ever forgotten.
    private static List<String> everForgotten(MemoryNode observer) {
        List<String> names = new ArrayList<>();
        for (GossipEvent event : observer.events()) {
            if (event instanceof GossipEvent.MemberChanged(var member)
                    && member.state() == MemberState.FORGOTTEN) {
                names.add(member.record().name());
            }
        }
        return names;
    }

    @Test
    void aVanishedNodeIsForgottenAfterItsTimeoutAndDroppedAnHourLater() {
        form(3, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        runner.lose();

        pass(120);
        assertSeen(MemberState.DEAD, runner, permanent);
        pass(20);
        assertSeen(MemberState.FORGOTTEN, runner, permanent);
        pass(3500);
        assertSeen(MemberState.FORGOTTEN, runner, permanent);
        pass(200);
        assertSeen(null, runner, permanent);
    }

    @Test
    void aPermanentNodeNeverExpires() {
        form(3, 1, TIMEOUT);
        MemoryNode gone = permanent.getLast();
        gone.lose();

        pass(2 * 3600);

        assertSeen(MemberState.DEAD, gone, List.of(permanent.getFirst(), ephemeral.getFirst()));
    }

    @Test
    void theOnlyPermanentNodeForgetsItsLastWorker() {
        form(1, 1, TIMEOUT);
        ephemeral.getFirst().lose();

        pass(140);

        assertSeen(MemberState.FORGOTTEN, ephemeral.getFirst(), permanent);
    }

    @Test
    void aNodeThatReturnsInTimeGetsAFullTimeoutAgain() {
        form(2, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        for (int outage = 0; outage < 3; outage++) {
            cutOff(runner);
            pass(90);
            heal();
            awaitAgreement(15);
        }

        assertEquals(List.of(), everForgotten(permanent.getFirst()), cluster::trace);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 120})
    void aNodeWithAStoppedAgentExpiresOnlyOnceItsTunnelIsGone(int timeoutSeconds) {
        form(20, 1, Duration.ofSeconds(timeoutSeconds));
        MemoryNode runner = ephemeral.getFirst();
        runner.crash();

        pass(900);
        permanent.forEach(node -> assertEquals(List.of(), everForgotten(node), cluster::trace));

        cutOff(runner);
        pass(Math.max(30, timeoutSeconds) + 15);
        assertSeen(MemberState.FORGOTTEN, runner, permanent);
    }

    @Test
    void oneMemberThatReachesTheTunnelKeepsTheNodeListedEverywhere() {
        form(4, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        MemoryNode neighbour = permanent.getLast();
        runner.crash();
        cluster.connect(
                (one, other) ->
                        (one != runner && other != runner)
                                || one == neighbour
                                || other == neighbour);

        pass(900);

        permanent.forEach(node -> assertEquals(List.of(), everForgotten(node), cluster::trace));
    }

    @Test
    void anOperatorCanForgetANodeWhoseTunnelWorks() {
        form(3, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        runner.crash();
        pass(200);

        // A postponement that crosses the command lists the node again, so the operator repeats it.
        assertTrue(permanent.getFirst().forget(runner));
        pass(15);
        permanent.getFirst().forget(runner);
        pass(300);

        assertSeen(MemberState.FORGOTTEN, runner, permanent);
    }

    @Test
    void aNodeThatIsCutOffAloneExpiresNoPeer() {
        form(3, 3, TIMEOUT);
        cutOff(permanent.getLast());

        pass(600);
        heal();
        awaitAgreement(15);

        permanent.forEach(node -> assertEquals(List.of(), everForgotten(node), cluster::trace));
    }

    @Test
    void aGroupThatWasCutOffDisconnectsNoNodeWhenItReturns() {
        form(4, 30, TIMEOUT);
        MemoryNode agentless = ephemeral.getFirst();
        agentless.crash();
        cutOff(permanent.get(2), permanent.get(3));
        pass(400);
        ephemeral.forEach(node -> assertSeen(MemberState.FORGOTTEN, node, permanent.subList(2, 4)));

        heal();
        pass(60);

        assertTrue(cluster.allAgree(), cluster::explain);
        assertSeen(MemberState.DEAD, agentless, permanent);
        assertEquals(List.of(), everForgotten(permanent.get(0)), cluster::trace);
        assertEquals(List.of(), everForgotten(permanent.get(1)), cluster::trace);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void anExpiredNodeWithAStoppedAgentIsListedAgainWhenItsTunnelAnswers(int permanentNodes) {
        form(permanentNodes, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        runner.crash();
        pass(200);
        cutOff(runner);
        pass(300);
        assertSeen(MemberState.FORGOTTEN, runner, permanent);

        heal();
        pass(40);

        assertSeen(MemberState.DEAD, runner, permanent);
    }

    /// The returning group's FORGOTTEN rumour may arrive before the first postponement.
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 6})
    void aNodeWhoseAgentStopsAsAPartitionHealsStaysAMember(int secondsBefore) {
        form(4, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        cutOff(permanent.get(2), permanent.get(3));
        pass(200);
        runner.crash();
        pass(secondsBefore);

        heal();
        pass(45);

        assertSeen(MemberState.DEAD, runner, permanent);
    }

    @Test
    void aForgottenRumourDoesNotExpireANodeWhoseAgentHasJustStopped() {
        form(2, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        MemoryNode observer = permanent.getFirst();
        permanent.getLast().lose();
        runner.crash();
        cluster.runUntilTrue(30 * SECOND, () -> observer.stateOf(runner) == MemberState.SUSPECT);
        KnownNode known =
                observer.gossip().known().stream()
                        .filter(it -> it.record().id().equals(runner.id()))
                        .findFirst()
                        .orElseThrow();

        observer.gossip()
                .learn(
                        List.of(
                                new KnownNode(
                                        known.record(),
                                        MemberState.FORGOTTEN,
                                        known.incarnation())),
                        cluster.now());
        pass(20);

        assertSeen(MemberState.DEAD, runner, List.of(observer));
    }

    @Test
    void ephemeralNodesThatForgotEachOtherReconnect() {
        form(1, 4, TIMEOUT);
        permanent.getFirst().leave();
        pass(3);
        permanent.getFirst().stop();
        cutOff(ephemeral.get(0), ephemeral.get(1));
        pass(400);
        assertSeen(MemberState.FORGOTTEN, ephemeral.getLast(), ephemeral.subList(0, 2));

        heal();

        awaitAgreement(60);
    }

    @Test
    void aNodeReturnsAfterItsTombstoneIsGone() {
        form(2, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        runner.lose();
        pass(4000);
        assertSeen(null, runner, permanent);

        runner.start();
        pass(120);

        assertSeen(MemberState.ALIVE, runner, permanent);
    }

    /// The old claims of the expired node would take the addresses from their new users.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatWasAwayForLongDoesNotBringBackAnExpiredNode(boolean poweredOff) {
        form(3, 1, Duration.ofMinutes(10));
        MemoryNode runner = ephemeral.getFirst();
        MemoryNode away = permanent.getLast();
        List<MemoryNode> others = permanent.subList(0, 2);
        cutOff(away);
        if (poweredOff) {
            away.lose();
        }
        runner.lose();
        pass(75 * 60);
        assertSeen(null, runner, others);

        heal();
        if (poweredOff) {
            away.start();
        }

        for (int second = 0; second < 45; second++) {
            pass(1);
            for (MemoryNode node : others) {
                MemberState state = node.stateOf(runner);
                assertTrue(state == null || !state.isListed(), () -> cluster.trace(node, away));
            }
        }
        assertSeen(MemberState.FORGOTTEN, runner, List.of(away));
    }

    @Test
    void aNodeThatKeptRunningReturnsAfterItsTombstoneIsGone() {
        form(2, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        cutOff(runner);
        pass(4000);
        assertSeen(null, runner, permanent);

        heal();
        pass(120);

        assertSeen(MemberState.ALIVE, runner, permanent);
    }

    @Test
    void aJoinExchangeDoesNotBringBackAnExpiredNode() {
        form(2, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        runner.lose();
        pass(140);

        MemoryNode late = cluster.boot();
        late.join(permanent.getFirst());

        assertNull(late.stateOf(runner), cluster::trace);
    }

    @Test
    void anEphemeralNodeThatLeftIsDroppedAfterAnHour() {
        form(2, 1, TIMEOUT);
        MemoryNode runner = ephemeral.getFirst();
        runner.leave();
        pass(3);
        runner.stop();

        assertSeen(MemberState.LEFT, runner, permanent);
        pass(3700);
        assertSeen(null, runner, permanent);
    }
}
