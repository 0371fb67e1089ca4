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
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.problem.ProblemCode;
import warren.cluster.node.FastCurves;
import warren.control.NodeRequest;
import warren.control.RefusedException;
import warren.control.Routes;

/// A member tells `a` that it no longer belongs to the cluster.
@ExtendWith(FastCurves.class)
final class FalseDenialTest {
    private static final Duration SETTLE = Duration.ofSeconds(90);

    @AutoClose private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;
    private Agents.Agent bad;
    private MaliciousMember liar;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        long seed = Long.getLong("warren.seed", 1);
        agents = new Agents(directory, seed);
        a = agents.init("a");
        b = agents.join("b", a);
        bad = agents.join("bad", a);
        agents.pass(Duration.ofSeconds(10));
        liar = new MaliciousMember(bad, new Random(~seed));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeWithLivePeersStillAdmitsRotatesAndEvicts(boolean asEvicted) throws IOException {
        denyThroughTheTunnel(asEvicted);
        agents.join("new", a);
        assertProblem(a, "warren evict " + liar.request().node());
        assertFalse(ProblemCode.EVICTED.isIn(a.diagnoses()));
        agents.pass(Duration.ofSeconds(10));
        a.daemon().call(Routes.ROTATE_SECRET);
        a.daemon().call(Routes.EVICT, liar.request());
        bad.powerOff();
        agents.pass(SETTLE);
        assertEquals(List.of(), a.status().problems());
        assertEquals(Map.of("a", "alive", "new", "alive"), b.peerStates());
    }

    @Test
    void anOldLieDoesNotCountWhenTheNodeLosesItsPeersLater() throws IOException {
        denyThroughTheTunnel(true);
        agents.pass(Duration.ofMinutes(5));
        agents.cutOff(a);
        agents.pass(SETTLE);
        assertFalse(ProblemCode.EVICTED.isIn(a.diagnoses()));
    }

    @Test
    void aLieFromAnEarlierOutageDoesNotCountInTheNext() throws IOException {
        b.powerOff();
        bad.powerOff();
        liar.denyEveryone(true);
        agents.pass(Duration.ofMinutes(5));
        agents.network().blockTcp(); // so that b returns without a join exchange
        agents.pass(Duration.ofMinutes(6));
        assertTrue(ProblemCode.EVICTED.isIn(a.diagnoses()));

        b.restart();
        agents.pass(SETTLE);
        assertEquals("alive", a.peerStates().get("b"));
        b.powerOff();
        agents.pass(SETTLE);
        assertFalse(ProblemCode.EVICTED.isIn(a.diagnoses()));
    }

    /// To this node, the lie looks exactly like an eviction.
    @Test
    void aNodeWithoutLivePeersEvictsByForce() throws IOException {
        b.powerOff();
        bad.powerOff();
        liar.denyEveryone(true);
        agents.pass(Duration.ofMinutes(5));
        var refusal =
                assertThrows(
                        RefusedException.class,
                        () -> a.daemon().call(Routes.EVICT, liar.request()));
        assertTrue(String.valueOf(refusal.problem().remedy()).contains("evict NODE --force"));

        a.daemon().call(Routes.FORCE_EVICT, liar.request());
        b.restart();
        agents.pass(SETTLE);
        assertEquals(List.of(), a.status().problems());
        assertEquals(Map.of("a", "alive"), b.peerStates());
    }

    @Test
    void anEvictedNodeSaysSoFromItsFirstReport() throws IOException {
        b.daemon().call(Routes.EVICT, new NodeRequest("a"));
        for (int i = 0; i < 120; i++) {
            agents.pass(Duration.ofMillis(250));
            var findings = a.diagnoses();
            assertFalse(ProblemCode.SECRET_MISMATCH.isIn(findings), findings::toString);
        }
        assertTrue(ProblemCode.EVICTED.isIn(a.diagnoses()));
    }

    @Test
    void twoEvictedNodesSaySoAlthoughTheyHearEachOther() throws IOException {
        agents.cutOff(a);
        a.daemon().call(Routes.EVICT, liar.request());
        a.daemon().call(Routes.EVICT, new NodeRequest("b"));
        agents.unite();
        agents.pass(Duration.ofMinutes(8));
        assertProblem(b, "this node was evicted");
        assertProblem(bad, "this node was evicted");
    }

    @Test
    void claimsOfNewerRecordsCannotUseUpSequenceNumbers() throws IOException {
        for (long claimed : new long[] {1L << 32, 2L << 32, Long.MAX_VALUE - 1}) {
            liar.claimSequence(a.saved(), claimed);
            liar.send(a, liar.gossip.unknownSecret(a.saved().own()));
            agents.pass(Duration.ofSeconds(2));
            assertEquals(1, a.saved().own().sequence() >> 32);
        }
    }

    @Test
    void aNodeNamedAfterAnIdDoesNotShieldThatId() throws IOException {
        agents.join(liar.request().node(), a);
        assertEquals("bad", a.daemon().call(Routes.EVICT, liar.request()).name());
    }

    private void denyThroughTheTunnel(boolean asEvicted) throws IOException {
        liar.denyEveryone(asEvicted);
        liar.send(a, liar.gossip.unknownSecret(a.saved().own()));
        agents.pass(Duration.ofSeconds(2));
    }

    private static void assertProblem(Agents.Agent agent, String text) {
        String problems = agent.status().problems().toString();
        assertTrue(problems.contains(text), problems);
    }
}
