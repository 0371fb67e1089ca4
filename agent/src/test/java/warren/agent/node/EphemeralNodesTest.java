// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.node.Agents.Agent;
import warren.control.Diagnosis;
import warren.control.EndpointRequest;
import warren.control.Finding;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.NodeRequest;
import warren.control.PeerCount;
import warren.control.PeerStatus;
import warren.control.RefusedException;
import warren.control.Remedy;
import warren.control.Routes;
import warren.control.WhyRequest;

/// Ephemeral nodes beside two permanent ones, as whole agents in virtual time.
class EphemeralNodesTest extends TwoPermanentNodes {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ADDRESS = "10.100.0.77";

    private Agent runner(Duration timeout) throws IOException {
        Agent runner = agents.joinEphemeral("runner", a, timeout);
        pass(10);
        runner.attach(ADDRESS);
        pass(10);
        return runner;
    }

    private static List<String> problems(Agent agent) {
        return agent.status().findings().stream().map(Finding::code).toList();
    }

    @Test
    void aNodeThatReachesNoPeerNamesItsOwnFaultFirst() throws IOException {
        agents.destroy(runner(TIMEOUT));
        agents.destroy(b);
        a.host().filter().refuse("nft is broken");
        a.host().filter().flush();
        pass(40);

        String verdict = a.daemon().call(Routes.WHY, new WhyRequest(null, "runner")).verdict();
        assertTrue(verdict.contains("nft is broken"), verdict);
    }

    @Test
    void aVanishedNodeRaisesNoProblemAndItsAddressAndNameAreFreed() throws IOException {
        Agent runner = runner(TIMEOUT);
        assertTrue(a.resolve("runner.warren.internal").contains(ADDRESS));
        agents.destroy(runner);

        for (int second = 0; second < 55; second++) {
            pass(1);
            assertEquals(List.of(), problems(a), "after " + second + " s, seed " + seed);
        }
        assertEquals(Map.of("b", "alive", "runner", "dead"), a.peerStates());
        assertEquals(new PeerCount(2, 1, 0), a.status().peers());
        String verdict = a.daemon().call(Routes.WHY, new WhyRequest(null, "runner")).verdict();
        assertTrue(verdict.contains("it is an ephemeral node"), verdict);
        assertThrows(RefusedException.class, () -> b.attach(ADDRESS));

        pass(25);
        assertEquals(Map.of("b", "alive"), a.peerStates());
        assertFalse(a.resolve("runner.warren.internal").contains(ADDRESS));
        a.attach(ADDRESS);
    }

    @Test
    void aDeadEphemeralNodeIsNotCountedAmongTheDeadMembers() throws IOException {
        agents.destroy(runner(TIMEOUT));
        pass(30);

        String metrics = a.metrics();

        assertTrue(metrics.contains("warren_members{state=\"dead\"} 0"), metrics);
        assertTrue(metrics.contains("warren_members{state=\"expiring\"} 1"), metrics);
    }

    @Test
    void aVanishedNodeDelaysNoRotation() throws IOException {
        a.configure("secret-rotation = 2m");
        agents.destroy(runner(Duration.ofDays(1)));
        pass(20);

        String key = a.key().publicKey();
        a.daemon().call(Routes.ROTATE_KEY);
        pass(3);
        assertNotEquals(key, a.key().publicKey());

        pass(125);
        assertEquals(2, b.daemon().call(Routes.SECRET).epoch());
        assertEquals(List.of(), a.daemon().call(Routes.SECRET).waiting());
        assertEquals(List.of(), a.daemon().call(Routes.LAGGING_NODES));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 600})
    void aNodeWhoseAgentIsStoppedKeepsItsContainersConnected(int timeoutSeconds)
            throws IOException {
        a.attach();
        Agent runner = runner(Duration.ofSeconds(timeoutSeconds));
        runner.kill();

        for (int second = 0; second < 1500; second += 5) {
            pass(5);
            assertEquals(List.of(), agents.unreachable(), "after " + second + " s, seed " + seed);
        }

        agents.destroy(runner);
        pass(Math.max(30, timeoutSeconds) + 10);
        assertEquals(Map.of("b", "alive"), a.peerStates());
    }

    @Test
    void afterALongPartitionTheSurvivorReturnsAndAConflictIsReported() throws IOException {
        Agent runner = runner(TIMEOUT);
        agents.cutOff(runner);
        pass(120);
        assertEquals(Map.of("b", "alive"), a.peerStates());
        b.attach(ADDRESS);

        agents.unite();
        pass(15);

        assertEquals(Map.of("b", "alive", "runner", "alive"), a.peerStates(), "seed " + seed);
        assertEquals(Map.of("a", "alive", "b", "alive"), runner.peerStates(), "seed " + seed);
        pass(15);
        assertEquals(
                List.of("address-conflict"), problems(runner), "its expiry has voided its claims");
        assertEquals(List.of(), problems(b));
    }

    @Test
    @Tag("long")
    void aMemberThatWasOffForHoursDoesNotTakeAReusedAddressAway() throws IOException {
        agents.join("c", a);
        Agent runner = runner(Duration.ofMinutes(10));
        b.powerOff();
        agents.destroy(runner);
        pass(75 * 60);
        a.attach(ADDRESS);
        for (Agent agent : agents.all()) {
            agent.restart();
        }

        for (int second = 0; second < 45; second++) {
            pass(1);
            assertFalse(
                    problems(a).contains("address-conflict"),
                    "after " + second + " s, seed " + seed);
        }
        assertEquals(Map.of("a", "alive", "c", "alive"), b.peerStates(), "seed " + seed);
    }

    @Test
    void aLaterRecordFromAPartitionDoesNotTakeAReusedAddressAway() throws IOException {
        assertReusedAddressSurvivesPartitionOf(600);
    }

    @Test
    @Tag("long")
    void aLaterRecordDoesNotTakeAReusedAddressAwayOnceTheTombstoneIsGone() throws IOException {
        assertReusedAddressSurvivesPartitionOf(4000);
    }

    private void assertReusedAddressSurvivesPartitionOf(int seconds) throws IOException {
        Agent c = agents.join("c", a);
        Agent runner = runner(Duration.ofMinutes(2));
        agents.cutOff(c, runner);
        pass(30);
        runner.restart();
        pass(20);
        agents.destroy(runner);
        pass(seconds);
        b.attach(ADDRESS);

        agents.unite();

        for (int second = 0; second < 160; second++) {
            pass(1);
            assertFalse(
                    problems(b).contains("address-conflict"),
                    "after " + second + " s, seed " + seed);
        }
        assertEquals(Map.of("a", "alive", "b", "alive"), c.peerStates(), "seed " + seed);
    }

    @Test
    @Tag("long")
    void workersReturnAfterThePermanentNodesRotatedDuringALongPartition() throws IOException {
        Agent first = runner(TIMEOUT);
        Agent second = agents.joinEphemeral("second", a, TIMEOUT);
        a.attach();
        second.attach();
        pass(20);
        agents.cutOff(first, second);
        pass(4000);
        a.daemon().call(Routes.ROTATE_SECRET);
        pass(20);

        agents.unite();
        pass(180);

        assertEquals(List.of(), agents.unreachable(), "seed " + seed);
        assertEquals(List.of(), problems(first), "seed " + seed);
        assertEquals(List.of(), problems(second), "seed " + seed);
    }

    @Test
    void anEvictionLocksOutNodesThatExpiredEarlier() throws IOException {
        Agent runner = runner(TIMEOUT);
        agents.cutOff(runner);
        pass(4000);
        a.daemon().call(Routes.EVICT, new NodeRequest("b"));
        agents.destroy(b);

        agents.unite();
        pass(180);

        assertEquals(Map.of(), a.peerStates());
        assertEquals(1, runner.daemon().call(Routes.SECRET).epoch());
    }

    @Test
    @Tag("long")
    void aNodeWhoseTombstoneIsGoneCanBeEvictedByItsId() throws IOException {
        Agent runner = runner(TIMEOUT);
        NodeRequest id = new NodeRequest(runner.status().node().id());
        agents.cutOff(runner);
        pass(4000);

        a.daemon().call(Routes.EVICT, id);
        pass(10);
        agents.unite();
        pass(180);

        assertEquals(Map.of("a", "alive"), b.peerStates());
        assertEquals(1, runner.daemon().call(Routes.SECRET).epoch());
        assertThrows(RefusedException.class, () -> a.daemon().call(Routes.EVICT, id));
    }

    @Test
    void aNodeThatJoinedAfterTheExpiryKeepsAReusedAddress() throws IOException {
        Agent c = agents.join("c", a);
        Agent runner = runner(TIMEOUT);
        agents.cutOff(c, runner);
        pass(30);
        runner.restart();
        pass(20);
        agents.destroy(runner);
        pass(60);
        Agent late = agents.joinEphemeral("late", a, TIMEOUT);
        late.attach(ADDRESS);

        agents.unite();

        for (int second = 0; second < 100; second++) {
            pass(1);
            assertFalse(
                    problems(late).contains("address-conflict"),
                    "after " + second + " s, seed " + seed);
        }
        assertEquals(
                Map.of("a", "alive", "b", "alive", "late", "alive"),
                c.peerStates(),
                "seed " + seed);
    }

    @Test
    void restartsOfAllAgentsDoNotPreventExpiry() throws IOException {
        agents.destroy(runner(Duration.ofMinutes(10)));
        for (int round = 0; round < 2; round++) {
            pass(250);
            a.restart();
            b.restart();
        }

        pass(150);

        assertEquals(Map.of("b", "alive"), a.peerStates());
    }

    @Test
    void rotationsDoNotCutOffANodeWhoseAgentIsStopped() throws IOException {
        a.configure("secret-rotation = 2m");
        a.attach();
        runner(TIMEOUT).kill();

        pass(900);
        String key = a.key().publicKey();
        a.daemon().call(Routes.ROTATE_KEY);
        pass(30);

        assertEquals(key, a.key().publicKey());
        assertEquals(4, a.daemon().call(Routes.SECRET).epoch());
        assertEquals(List.of(), agents.unreachable(), "seed " + seed);
    }

    @Test
    void aRunnerTakesOneAddressOfAnIsolatedNetwork() throws IOException {
        Agent runner = agents.joinEphemeral("runner", a, TIMEOUT);

        runner.attach("10.100.200.0/24");

        assertTrue(runner.status().node().blocks().contains(runner.container() + "/32"));
    }

    @Test
    void aVanishedEntryPointRaisesNoProblem() throws IOException {
        Agent runner = runner(TIMEOUT);
        runner.configure("websocket = 8443");
        pass(10);
        runner.powerOff();
        agents.cutOff(runner);

        for (int second = 10; second < 150; second += 10) {
            pass(10);
            assertEquals(List.of(), problems(a), "after " + second + " s, seed " + seed);
        }
    }

    @Test
    void aRuleThatListsAVanishedClientRaisesNoProblem() throws IOException {
        agents.destroy(runner(Duration.ofMinutes(10)));
        pass(30);

        MemoryContainer.start(a, "db", null, "runner");
        pass(60);

        assertFalse(problems(a).contains("rule-incomplete"));
    }

    @Test
    void aReplacementWithTheSameNameIsFoundByWhyAndSparedByForget() throws IOException {
        agents.destroy(runner(Duration.ofMinutes(10)));
        Agent replacement = agents.new Agent("replacement");
        replacement.join(
                new JoinRequest(
                        a.daemon().call(Routes.TOKEN).token(),
                        "runner",
                        List.of(),
                        false,
                        null,
                        null));
        pass(30);

        assertTrue(a.daemon().call(Routes.WHY, new WhyRequest(null, "runner")).good());
        assertThrows(
                RefusedException.class,
                () -> a.daemon().call(Routes.EVICT, new NodeRequest("runner")));
        replacement.daemon().call(Routes.FORGET, new NodeRequest("runner"));
        pass(5);

        assertEquals(Map.of("b", "alive", "runner", "alive"), a.peerStates());
    }

    @Test
    void aNodeStaysEphemeralAcrossRestartsAndNewRecords() throws IOException {
        Agent runner = runner(TIMEOUT);
        List<String> endpoints = runner.daemon().call(Routes.ENDPOINTS).advertised();
        runner.daemon().call(Routes.SET_ENDPOINTS, new EndpointRequest(endpoints));
        runner.restart();
        runner.daemon().call(Routes.ROTATE_KEY);
        pass(20);

        for (PeerStatus peer : a.daemon().call(Routes.PEERS)) {
            boolean isRunner = peer.name().equals("runner");
            assertEquals(isRunner, peer.ephemeral());
            assertEquals(isRunner ? (Long) 60L : null, peer.forgetAfterSeconds());
        }
    }

    @Test
    void aRepeatedJoinCannotChangeTheTimeout() throws IOException {
        Agent runner = runner(TIMEOUT);
        String invitation =
                a.daemon()
                        .call(Routes.CREATE_INVITATION, new InviteRequest(null, null))
                        .invitation();
        JoinRequest join = new JoinRequest(invitation, null, List.of(), false, null, null);

        assertTrue(
                runner.daemon()
                        .call(Routes.JOIN_EPHEMERAL, Agents.ephemeral(join, 60))
                        .get()
                        .alreadyMember());
        assertTrue(runner.daemon().call(Routes.JOIN, join).get().alreadyMember());
        assertRefused("with --forget-after 60s", runner, Agents.ephemeral(join, 61));
        assertRefused("as a permanent node", b, Agents.ephemeral(join, 60));
        assertRefused("must be from 1", runner, Agents.ephemeral(join, 0));
    }

    private static void assertRefused(String reason, Agent agent, JoinRequest request) {
        String message =
                assertThrows(
                                RefusedException.class,
                                () -> agent.daemon().call(Routes.JOIN_EPHEMERAL, request))
                        .getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void aNodeWhosePeersWereAllReplacedIsToldToJoinAgain() throws IOException {
        Agent runner = runner(TIMEOUT);
        runner.powerOff();
        pass(300);
        Agent c = agents.join("c", a);
        pass(10);
        a.leave(new LeaveRequest(false));
        agents.destroy(b);
        runner.restart();
        pass(70);

        Diagnosis problem = runner.diagnoses().getFirst();
        assertEquals(
                List.of("warren join -"),
                problem.remedies().stream().map(Remedy::command).toList(),
                problem::line);

        String invitation =
                c.daemon()
                        .call(Routes.CREATE_INVITATION, new InviteRequest(null, null))
                        .invitation();
        assertTrue(
                runner.daemon()
                        .call(
                                Routes.JOIN,
                                new JoinRequest(invitation, null, List.of(), false, null, null))
                        .changed());
        c.attach();
        agents.settle();
        assertFalse(runner.diagnoses().contains(problem));
    }
}
