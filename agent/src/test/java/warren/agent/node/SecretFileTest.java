// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.Agent;
import warren.agent.host.MemoryHost;
import warren.agent.problem.ProblemCode;
import warren.agent.problem.Refusal;
import warren.cluster.node.FastCurves;
import warren.cluster.secret.ClusterSecret;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.Problem;
import warren.control.RefusedException;
import warren.control.Status;
import warren.control.api.JoinOptions;
import warren.control.api.Outcome;
import warren.control.api.Routes;
import warren.control.api.SecretInitRequest;

/// Clusters that are created with a secret made in advance, as whole agents in virtual time.
@ExtendWith(FastCurves.class)
final class SecretFileTest {
    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(seed);
    private final String secret = generate();
    @AutoClose private Agents agents;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) {
        agents = new Agents(directory, seed);
    }

    @CanIgnoreReturnValue
    private static Outcome<Membership> init(Agents.Agent agent, String secret) throws IOException {
        var request = new InitRequest(agent.name(), null, List.of());
        return agent.daemon().call(Routes.INIT_WITH_SECRET, new SecretInitRequest(request, secret));
    }

    @CanIgnoreReturnValue
    private static Outcome<Membership> join(Agents.Agent agent, String secret, Agents.Agent via)
            throws IOException {
        var request =
                new JoinRequest(
                        secret, agent.name(), List.of(), false, via.host().address().toString());
        return agent.daemon().call(Routes.JOIN_WITH_SECRET, new JoinOptions(request, null));
    }

    private List<Agents.Agent> cluster(int size) throws IOException {
        init(agents.new Agent("n0"), secret);
        for (int i = 1; i < size; i++) {
            join(agents.new Agent("n" + i), secret, agents.all().getFirst());
        }
        agents.pass(Duration.ofSeconds(20));
        return List.copyOf(agents.all());
    }

    private void assertOneCluster() throws IOException {
        Set<String> clusters = new HashSet<>();
        for (Agents.Agent agent : agents.all()) {
            clusters.add(agent.status().cluster());
            agent.attach();
        }
        assertEquals(1, clusters.size(), "seed " + seed);
        agents.settle();
    }

    private static void assertRefused(String reason, Executable request) {
        Problem problem = assertThrows(RefusedException.class, request).problem();
        assertTrue(problem.line().contains(reason) && !problem.retryable(), problem::line);
    }

    /// Each host names any earlier host, and is unreachable until it boots.
    @Test
    void fiveHostsFormOneClusterInAnyBootOrder() throws IOException {
        Set<MemoryHost> booted = new HashSet<>();
        agents.network().connect((from, to) -> booted.contains(from) && booted.contains(to));
        for (int i = 0; i < 5; i++) {
            Agents.Agent via = i == 0 ? null : agents.all().get(random.nextInt(i));
            Agents.Agent agent = agents.new Agent("n" + i);
            agents.network()
                    .after(
                            Duration.ofMillis(random.nextInt(60_000)),
                            () -> {
                                booted.add(agent.host());
                                agents.network()
                                        .after(
                                                Duration.ofMillis(random.nextInt(10_000)),
                                                () -> provision(agent, via));
                            });
        }
        agents.pass(Duration.ofMinutes(2));
        assertOneCluster();
    }

    /// Retries like `--wait`.
    private void provision(Agents.Agent agent, Agents.Agent via) {
        try {
            assertTrue((via == null ? init(agent, secret) : join(agent, secret, via)).changed());
        } catch (IOException e) {
            assertTrue(Refusal.reason(e).retryable(), "seed " + seed + ": " + e);
            agents.network().after(Duration.ofSeconds(2), () -> provision(agent, via));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void bothCommandsCanBeRepeatedAfterRotations(int rotations) throws IOException {
        List<Agents.Agent> nodes = cluster(2);
        Agents.Agent first = nodes.getFirst();
        for (int i = 0; i < rotations; i++) {
            first.daemon().call(Routes.ROTATE_SECRET);
            agents.pass(Duration.ofSeconds(10));
        }
        first.restart();

        assertTrue(init(first, secret).isUnchanged());
        assertTrue(join(nodes.getLast(), secret, first).isUnchanged());
        assertEquals(1 + rotations, first.daemon().call(Routes.SECRET).epoch());
        assertOneCluster();
        if (rotations > 0) {
            assertRefused(
                    "rotated its secret", () -> join(agents.new Agent("late"), secret, first));
        }
    }

    @Test
    void anotherSecretIsRefusedEverywhere() throws IOException {
        List<Agents.Agent> nodes = cluster(2);
        String other = generate();
        assertRefused("is a node of cluster", () -> init(nodes.getFirst(), other));
        assertRefused("is a node of cluster", () -> join(nodes.getLast(), other, nodes.getFirst()));

        Agents.Agent stranger = agents.new Agent("stranger");
        assertRefused("does not accept", () -> join(stranger, other, nodes.getFirst()));
        assertRefused("passphrase", () -> join(stranger, "hunter2", nodes.getFirst()));
        assertRefused("truncated", () -> init(stranger, secret.substring(1)));
        assertEquals(Status.State.UNINITIALISED, stranger.status().state());
        assertEquals(1, nodes.getFirst().peers().size());
    }

    @Test
    void aRebuiltFirstHostStaysApartAndIsToldToJoin() throws IOException {
        List<Agents.Agent> nodes = cluster(3);
        Agents.Agent first = nodes.getFirst();
        Agents.Agent member = nodes.getLast();
        agents.cutOff(first);
        first.leave(new LeaveRequest(true));
        agents.unite();

        assertNotEquals(member.status().cluster(), init(first, secret).get().cluster());
        for (int minute = 0; minute < 15; minute++) {
            agents.pass(Duration.ofMinutes(1));
            assertTrue(
                    minute < 2 || ProblemCode.SECOND_CLUSTER.isIn(first.diagnoses()),
                    "seed " + seed + ", minute " + minute);
        }
        assertTrue(join(member, secret, first).isUnchanged());
        assertEquals(Map.of("n0", "dead", "n1", "alive"), member.peerStates());
        assertEquals(List.of(), first.peers());

        first.leave(new LeaveRequest(false));
        join(first, secret, member);
        assertOneCluster();
        agents.pass(Duration.ofMinutes(2));
        first.components().gossip.peerEpochs().unknownSender();
        assertFalse(ProblemCode.SECOND_CLUSTER.isIn(first.diagnoses()));
    }

    @Test
    void aClusterThatHasRotatedItsSecretIsNoMistake() throws IOException {
        Agents.Agent first = cluster(2).getFirst();
        first.components().gossip.peerEpochs().unknownSender();
        assertTrue(ProblemCode.SECOND_CLUSTER.isIn(first.diagnoses()));
        first.daemon().call(Routes.ROTATE_SECRET);
        assertFalse(ProblemCode.SECOND_CLUSTER.isIn(first.diagnoses()));
    }

    private String generate() {
        return Base64.getEncoder().encodeToString(ClusterSecret.random(random).toBytes());
    }
}
