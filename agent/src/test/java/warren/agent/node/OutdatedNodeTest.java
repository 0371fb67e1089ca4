// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.Agent;
import warren.cluster.node.FastCurves;
import warren.control.Finding;
import warren.control.InitRequest;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.LaggingNode;
import warren.control.LeaveRequest;
import warren.control.NodeRequest;
import warren.control.RefusedException;
import warren.control.Routes;

/// Which node is told to rejoin when two nodes share no cluster secret.
@ExtendWith(FastCurves.class)
final class OutdatedNodeTest {
    private static final Duration SETTLE = Duration.ofSeconds(90);

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;

    @BeforeEach
    void start() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        agents.pass(Duration.ofSeconds(5));
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    @Test
    void onlyTheNodeThatMissedFourRotationsIsToldToRejoin() throws IOException {
        b.powerOff();
        rotate(a, 4);
        b.restart();
        agents.pass(SETTLE);

        assertProblem(a, "secret-mismatch", "b missed too many secret rotations");
        assertOutdated(b);
        assertAdmits(a);
    }

    @Test
    void theAdviceEndsOnceTheNodeHasRejoined() throws IOException {
        b.powerOff();
        rotate(a, 4);
        b.restart();
        agents.pass(SETTLE);
        b.leave(new LeaveRequest(true));
        b.join(new JoinRequest(invite(a), "b", List.of(), false, null, null));

        String problems = a.status().problems().toString();
        assertFalse(problems.contains("must rejoin"), problems);
    }

    @Test
    void aNodeThatMissedThreeRotationsReturns() throws IOException {
        b.powerOff();
        rotate(a, 3);
        b.restart();
        agents.pass(SETTLE);

        assertEquals(List.of(), a.status().problems());
        assertEquals(4, b.daemon().call(Routes.SECRET).epoch());
    }

    @Test
    void countsDownTheRotationsThatAnOfflineNodeCanMiss() throws IOException {
        assertEquals(List.of(), a.daemon().call(Routes.LAGGING_NODES));
        String id = b.saved().identity().id().toString();
        b.powerOff();
        for (int left : new int[] {2, 1, 0, -1, -1}) {
            rotate(a, 1);
            assertEquals(
                    List.of(new LaggingNode("b", id, left)), a.daemon().call(Routes.LAGGING_NODES));
        }
    }

    @Test
    void aNodeLearnsThatItIsOutdatedAfterAPartition() throws IOException {
        agents.divide();
        rotate(a, 9);
        agents.pass(SETTLE);
        agents.unite();
        agents.pass(SETTLE);

        assertOutdated(b);
        assertAdmits(a);
    }

    @Test
    void anOutdatedNodeCanCarryOnAloneByForgettingItsPeer() throws IOException {
        b.powerOff();
        rotate(a, 4);
        b.restart();
        agents.pass(SETTLE);
        assertOutdated(b);

        b.daemon().call(Routes.FORGET, new NodeRequest("a"));
        agents.pass(SETTLE);
        assertAdmits(b);
    }

    @Test
    void connectedNodesAreNotExcludedByOneThatRotatedAlone() throws IOException {
        Agents.Agent c = agents.join("c", a);
        agents.pass(Duration.ofSeconds(5));
        agents.divide();
        rotate(b, 4);
        agents.pass(SETTLE);
        agents.unite();
        agents.pass(SETTLE);

        assertProblem(c, "secret-mismatch", "b is too many secret rotations ahead");
        assertAdmits(a);
    }

    @Test
    void theEpochOfANodeThatHasSinceRejoinedExcludesNoOne() throws IOException {
        Agents.Agent c = agents.join("c", a);
        agents.pass(Duration.ofSeconds(5));
        agents.divide();
        rotate(b, 4);
        agents.pass(SETTLE);
        agents.unite();
        agents.pass(SETTLE);
        b.leave(new LeaveRequest(true));
        b.join(new JoinRequest(invite(a), "b2", List.of(), false, null, null));
        agents.pass(Duration.ofMinutes(6));

        b.powerOff();
        c.powerOff();
        agents.pass(Duration.ofMinutes(1));
        assertAdmits(a);
    }

    @Test
    void anEvictedNodeThatRotatedOftenIsNotToldToWipeItsEvictor() throws IOException {
        agents.divide();
        a.daemon().call(Routes.EVICT, new NodeRequest("b"));
        rotate(b, 6);
        agents.unite();
        agents.pass(SETTLE);

        assertProblem(b, "secret-mismatch", "rejoin the side that was cut off");
        assertAdmits(a);
    }

    @Test
    void neitherNodeIsExcludedIfBothRotatedEquallyOften() throws IOException {
        agents.divide();
        rotate(a, 4);
        rotate(b, 4);
        agents.unite();
        agents.pass(SETTLE);

        assertProblem(a, "secret-mismatch", "b and this node have incompatible cluster secrets");
        assertProblem(b, "secret-mismatch", "a and this node have incompatible cluster secrets");
        assertEquals(5, b.daemon().call(Routes.SECRET).epoch());
        invite(a);
        invite(b);
    }

    @Test
    void aSeedThatFoundedAnotherClusterIsNoProblem() throws IOException {
        a.leave(new LeaveRequest(false));
        a.daemon().init(new InitRequest("a", null, List.of(), false));
        agents.pass(SETTLE);

        assertEquals(List.of(), b.status().problems());
        assertAdmits(b);
    }

    /// An earlier release that is ahead of this node answers in the same way.
    @Test
    void unauthenticatedRefusalIsReportedUntilItStops() throws IOException {
        agents.divide();
        a.leave(new LeaveRequest(false));
        a.daemon().init(new InitRequest("a", null, List.of(), false));
        agents.unite();
        agents.pass(SETTLE);

        assertProblem(b, "secret-mismatch", "rejects this node's cluster secrets");
        invite(b);

        a.leave(new LeaveRequest(false));
        agents.pass(SETTLE);
        String problems = b.status().problems().toString();
        assertFalse(problems.contains("secret"), problems);
        assertAdmits(b);
    }

    @Test
    void anEvictedNodeCannotMakeItsEvictorLeave() throws IOException {
        agents.divide();
        b.daemon().call(Routes.EVICT, new NodeRequest("a"));
        a.daemon().call(Routes.EVICT, new NodeRequest("b"));
        agents.unite();
        agents.pass(SETTLE);

        assertAdmits(b);
    }

    @Test
    void memberThatMissedThisNodesJoinCannotMakeItLeave() throws IOException {
        b.powerOff();
        Agents.Agent late = agents.join("late", a);
        rotate(a, 1);
        agents.pass(Duration.ofSeconds(10));
        a.powerOff();
        agents.network().connect((_, _) -> false);
        b.restart();
        rotate(b, 1);
        agents.unite();
        agents.pass(Duration.ofMinutes(3));

        assertEquals(2, late.daemon().call(Routes.SECRET).epoch());
        invite(late);
    }

    private void rotate(Agents.Agent agent, int times) throws IOException {
        for (int i = 0; i < times; i++) {
            agent.daemon().call(Routes.ROTATE_SECRET);
            agents.pass(Duration.ofSeconds(1));
        }
    }

    private static String invite(Agents.Agent agent) throws IOException {
        return agent.daemon()
                .call(Routes.CREATE_INVITATION, new InviteRequest(null, null))
                .invitation();
    }

    private void assertAdmits(Agents.Agent sound) throws IOException {
        String problems = sound.status().problems().toString();
        assertFalse(problems.contains("leave --force"), problems);
        String cluster =
                agents.new Agent("new")
                        .join(new JoinRequest(invite(sound), "new", List.of(), false, null, null))
                        .cluster();
        assertEquals(sound.status().cluster(), cluster);
    }

    private static void assertOutdated(Agents.Agent agent) {
        Finding finding = assertProblem(agent, "secret-outdated", "this node missed too many");
        assertTrue(finding.remedy().contains("warren leave --force"), finding::line);
        assertThrows(RefusedException.class, () -> invite(agent));
    }

    private static Finding assertProblem(Agents.Agent agent, String code, String text) {
        List<Finding> findings = agent.status().findings();
        assertEquals(
                List.of(code), findings.stream().map(Finding::code).toList(), findings::toString);
        assertTrue(findings.getFirst().line().contains(text), findings::toString);
        return findings.getFirst();
    }
}
