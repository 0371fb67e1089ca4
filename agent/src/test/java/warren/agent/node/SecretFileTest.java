// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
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
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.host.MemoryHost;
import warren.cluster.node.FastCurves;
import warren.cluster.secret.ClusterSecret;
import warren.control.ErrorResponse;
import warren.control.InitRequest;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.SecretFileStatus;
import warren.control.SecretInitRequest;
import warren.control.Status;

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
        var request = new InitRequest(agent.name(), null, List.of(), false);
        return agent.daemon()
                .call(Routes.INIT_WITH_SECRET, new SecretInitRequest(request, secret, null, false));
    }

    @CanIgnoreReturnValue
    private Outcome<Membership> init(Agents.Agent agent, Long seconds, boolean never)
            throws IOException {
        var request = new InitRequest(agent.name(), null, List.of(), false);
        return agent.daemon()
                .call(
                        Routes.INIT_WITH_EXPIRING_SECRET,
                        new SecretInitRequest(request, secret, seconds, never));
    }

    @CanIgnoreReturnValue
    private static Outcome<Membership> join(Agents.Agent agent, String secret, Agents.Agent via)
            throws IOException {
        var request =
                new JoinRequest(
                        secret,
                        agent.name(),
                        List.of(),
                        false,
                        via.host().address().toString(),
                        null);
        return agent.daemon().call(Routes.JOIN_WITH_SECRET, request);
    }

    private List<Agents.Agent> cluster(int size) throws IOException {
        init(agents.new Agent("n0"), secret);
        return grow(size);
    }

    /// A cluster whose file expires after five minutes.
    private List<Agents.Agent> shortLived(int size) throws IOException {
        init(agents.new Agent("n0"), 300L, false);
        return grow(size);
    }

    private List<Agents.Agent> grow(int size) throws IOException {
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
        RefusedException problem = assertThrows(RefusedException.class, request);
        assertTrue(
                problem.getMessage().contains(reason) && !problem.isRetryable(),
                problem::getMessage);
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
            assertTrue(ErrorResponse.of(e).retryable(), "seed " + seed + ": " + e);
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

        assertFalse(init(first, secret).changed());
        assertFalse(join(nodes.getLast(), secret, first).changed());
        assertEquals(1 + rotations, first.daemon().call(Routes.SECRET).epoch());
        assertOneCluster();
        if (rotations > 0) {
            assertLateHostIsRefused(first);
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
        assertLateHostIsRefused(first);
        assertFalse(join(member, secret, first).changed());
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
    void onlyADeliberateRotationConfirmsASecondCluster() throws IOException {
        Agents.Agent first = shortLived(2).getFirst();
        assertEpochAfter(6, 2);
        first.components().gossip.peerEpochs().unknownSender();
        assertTrue(ProblemCode.SECOND_CLUSTER.isIn(first.diagnoses()));
        first.daemon().call(Routes.ROTATE_SECRET);
        assertFalse(ProblemCode.SECOND_CLUSTER.isIn(first.diagnoses()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHostThatSuspectsASecondClusterStillAdmitsOnPurpose(boolean invited) throws IOException {
        Agents.Agent first = cluster(1).getFirst();
        first.components().gossip.peerEpochs().unknownSender();
        assertLateHostIsRefused(first);
        assertEpochAfter(0, 1);

        add("wanted", first, invited);
        assertEpochAfter(1, 2);
        assertLateHostIsRefused(first);
        assertOneCluster();
    }

    @Test
    void theSecretRotatesOnceAfterAnHour() throws IOException {
        Agents.Agent first = cluster(1).getFirst();
        assertEpochAfter(58, 1);
        Agents.Agent second = agents.new Agent("second");
        join(second, secret, first);
        assertEquals(100, second.daemon().call(Routes.SECRET_FILE).expiresInSeconds(), 10);
        assertFalse(ProblemCode.SECRET_FILE_VALID.isIn(second.diagnoses()));

        assertEpochAfter(3, 2);
        assertLateHostIsRefused(second);
        add("invited", second, true);
        assertEpochAfter(65, 2);
        assertOneCluster();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void theOthersRotateIfTheFirstHostIsGone(int size) throws IOException {
        List<Agents.Agent> nodes = shortLived(size);
        nodes.getLast().host().setClock(Duration.ofDays(365).toSeconds());
        agents.destroy(nodes.getFirst());
        assertEpochAfter(4, 1);
        assertEpochAfter(2, 2);
        assertLateHostIsRefused(nodes.getLast());
    }

    @Test
    void theDeadlineSurvivesAClockStepAndRestarts() throws IOException {
        List<Agents.Agent> nodes = shortLived(2);
        nodes.getFirst().host().setClock(Duration.ofDays(365).toSeconds());
        for (int minute = 0; minute < 4; minute++) {
            assertEpochAfter(1, 1);
            for (Agents.Agent node : nodes) {
                node.restart();
            }
        }
        for (Agents.Agent node : nodes) {
            assertEquals(40, node.daemon().call(Routes.SECRET_FILE).expiresInSeconds(), 8);
        }
        assertEpochAfter(2, 2);
    }

    @Test
    void aHostThatWasOffAtTheDeadlineRefusesTheFileAtOnce() throws IOException {
        Agents.Agent first = shortLived(1).getFirst();
        first.powerOff();
        agents.pass(Duration.ofMinutes(6));
        first.restart();
        assertLateHostIsRefused(first);
        assertEpochAfter(2, 2);
    }

    @Test
    void aHostThatIsCutOffRefusesTheFileAndLocksNobodyOut() throws IOException {
        List<Agents.Agent> nodes = shortLived(3);
        Agents.Agent alone = nodes.getLast();
        agents.cutOff(alone);
        join(agents.new Agent("meanwhile"), secret, nodes.getFirst());
        agents.pass(Duration.ofMinutes(8));
        assertEquals(2, nodes.getFirst().daemon().call(Routes.SECRET).epoch());
        assertEquals(1, alone.daemon().call(Routes.SECRET).epoch());
        assertEquals(new SecretFileStatus(false, null), alone.daemon().call(Routes.SECRET_FILE));

        agents.unite();
        assertEpochAfter(2, 2);
        assertOneCluster();
    }

    @Test
    void bothHalvesOfAPartitionRotateAndThenReunite() throws IOException {
        shortLived(4);
        agents.divide();
        assertEpochAfter(7, 2);
        agents.unite();
        assertEpochAfter(2, 2);
        assertOneCluster();
    }

    @Test
    void aManualRotationReplacesTheAutomaticOne() throws IOException {
        shortLived(2).getLast().daemon().call(Routes.ROTATE_SECRET);
        assertEpochAfter(7, 2);
    }

    @Test
    void neverKeepsTheSecretOnEveryMemberWithoutAProblem() throws IOException {
        init(agents.new Agent("n0"), null, true);
        Agents.Agent second = grow(2).getLast();
        second.host().setClock(Duration.ofDays(30).toSeconds());
        second.restart();
        assertEpochAfter(2, 1);
        assertEquals(new SecretFileStatus(true, null), second.daemon().call(Routes.SECRET_FILE));
        assertFalse(ProblemCode.SECRET_FILE_VALID.isIn(second.diagnoses()));
        assertTrue(join(agents.new Agent("late"), secret, second).changed());
    }

    /// Earlier releases saved no lifetime.
    @Test
    void anOlderClusterKeepsItsSecretAndIsReportedUntilItRotates() throws IOException {
        Agents.Agent first = cluster(1).getFirst();
        first.daemon().close();
        Files.delete(first.file(NodeFiles.SECRET_LIFETIME));
        first.host().setClock(Duration.ofDays(30).toSeconds());
        first.restart();
        List<Agents.Agent> nodes = grow(2);
        assertEpochAfter(2, 1);
        nodes.forEach(it -> assertTrue(ProblemCode.SECRET_FILE_VALID.isIn(it.diagnoses())));
        assertRefused("another --rotate-after", () -> init(first, 3600L, false));

        first.daemon().call(Routes.ROTATE_SECRET);
        assertEpochAfter(1, 2);
        nodes.forEach(it -> assertFalse(ProblemCode.SECRET_FILE_VALID.isIn(it.diagnoses())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3600 0", "3600 9999999999 -999999999999999999 SELF\n"})
    void aDamagedLifetimeEndsTheFile(String content) throws IOException {
        Agents.Agent first = cluster(1).getFirst();
        String self = first.status().node().id();
        first.daemon().close();
        Files.writeString(first.file(NodeFiles.SECRET_LIFETIME), content.replace("SELF", self));
        first.restart();
        assertLateHostIsRefused(first);
        assertEpochAfter(2, 2);
    }

    @Test
    void aRepeatedInitCannotChangeTheLifetime() throws IOException {
        Agents.Agent first = shortLived(1).getFirst();
        assertFalse(init(first, 300L, false).changed());
        assertFalse(init(first, secret).changed());
        assertRefused("another --rotate-after", () -> init(first, 60L, false));
        assertRefused("another --rotate-after", () -> init(first, null, true));
        assertRefused("from 1 to", () -> init(first, 0L, false));
        assertRefused("either", () -> init(first, 300L, true));
        assertEpochAfter(6, 2);
        assertFalse(init(first, 300L, false).changed());
    }

    private void add(String name, Agents.Agent member, boolean invited) throws IOException {
        String credential =
                invited
                        ? member.daemon()
                                .call(Routes.CREATE_INVITATION, new InviteRequest(null, null))
                                .invitation()
                        : member.daemon().call(Routes.TOKEN).token();
        agents.new Agent(name)
                .join(new JoinRequest(credential, name, List.of(), false, null, null));
    }

    private void assertLateHostIsRefused(Agents.Agent via) throws IOException {
        Agents.Agent late = agents.new Agent("late" + random.nextLong(Long.MAX_VALUE));
        assertRefused("invitation", () -> join(late, secret, via));
        late.daemon().close();
        agents.all().remove(late);
    }

    private void assertEpochAfter(int minutes, int epoch) throws IOException {
        agents.pass(Duration.ofMinutes(minutes));
        for (Agents.Agent agent : agents.all()) {
            assertEquals(
                    epoch,
                    agent.daemon().call(Routes.SECRET).epoch(),
                    agent.name() + ", seed " + seed);
        }
    }

    private String generate() {
        return Base64.getEncoder().encodeToString(ClusterSecret.random(random).toBytes());
    }
}
