// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.control.SecretStatus;

/// Three agents in virtual time. Their turns end 33 seconds after a rotation is due.
@ExtendWith(FastCurves.class)
class ScheduledSecretRotationTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final long YEAR = Duration.ofDays(365).toSeconds();

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private Agents agents;
    private Agent a;
    private Agent b;
    private Agent c;

    @BeforeEach
    void threeNodes() throws IOException {
        agents = new Agents(directory, SEED);
        a = agents.init("a");
        b = agents.join("b", a);
        c = agents.join("c", a);
        for (Agent agent : agents.all()) {
            agent.attach();
        }
        agents.settle();
    }

    @Test
    void nodesWithSkewedClocksRotateOncePerInterval() throws IOException {
        b.host().setClock(YEAR);
        c.host().setClock(11);
        scheduleAll("2m");
        assertEpochAfter(120, 1);
        assertEpochAfter(40, 2);
        assertEpochAfter(130, 3);
        agents.settle();
    }

    @Test
    void theShortestIntervalApplies() throws IOException {
        b.configure("secret-rotation = 3m");
        c.configure("secret-rotation = 2m");
        assertNull(schedule(a));
        assertEpochAfter(160, 2);
        assertEpochAfter(90, 2);
        assertEpochAfter(70, 3);
    }

    @Test
    void aManualRotationResetsTheAge() throws IOException {
        a.configure("secret-rotation = 2m");
        assertEpochAfter(100, 1);
        b.daemon().call(Routes.ROTATE_SECRET);
        assertEpochAfter(100, 2);
        int due = (int) schedule(a).dueInSeconds();
        assertEpochAfter(due - 3, 2);
        assertEpochAfter(10, 3);
    }

    @Test
    void neitherSideOfAPartitionRotatesUntilItHeals() throws IOException {
        scheduleAll("3m");
        agents.divide();
        assertEpochAfter(400, 1);
        assertTrue(schedule(a).waiting().startsWith("cannot reach b;"));
        assertTrue(schedule(b).waiting().startsWith("cannot reach a, c;"));
        agents.unite();
        assertEpochAfter(60, 1);
        assertEpochAfter(120, 2);
        agents.settle();
    }

    @Test
    void aForgottenNodeDoesNotBlockRotation() throws IOException {
        a.configure("secret-rotation = 2m");
        agents.divide();
        assertEpochAfter(160, 1);
        a.daemon().call(Routes.FORGET, new NodeRequest("b"));
        agents.pass(Duration.ofSeconds(100));
        assertEquals(2, c.daemon().call(Routes.SECRET).epoch());
    }

    @Test
    void theAgeSurvivesAClockStepAndARestart() throws IOException {
        a.configure("secret-rotation = 4m");
        a.host().setClock(YEAR);
        assertEpochAfter(120, 1);
        a.restart();
        assertEquals(120, schedule(a).ageSeconds(), 2);
        assertEpochAfter(120, 1);
        assertEpochAfter(40, 2);
    }

    @Test
    void enablingAgainStartsANewInterval() throws IOException {
        a.configure("secret-rotation = 30d");
        a.configure("secret-rotation = off");
        a.host().setClock(YEAR);
        a.configure("secret-rotation = 30d");
        assertEpochAfter(100, 1);
    }

    @Test
    void aLongDowntimeCausesOneRotation() throws IOException {
        scheduleAll("30d");
        for (Agent agent : agents.all()) {
            agent.host().setClock(YEAR);
            agent.restart();
        }
        assertEpochAfter(60, 1);
        assertEpochAfter(140, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"damaged", "2 9999 0 SELF\n", "1 9999 0 0123456789abcdef0123\n"})
    void ignoresAnAgeThatIsDamagedOrOfAnotherSecret(String content) throws IOException {
        Files.writeString(
                directory.resolve("a/secret-age"), content.replace("SELF", a.status().node().id()));
        a.configure("secret-rotation = 1h");
        assertEquals(0, schedule(a).ageSeconds());
    }

    private void scheduleAll(String interval) throws IOException {
        for (Agent agent : agents.all()) {
            agent.configure("secret-rotation = " + interval);
        }
    }

    private static SecretStatus.Schedule schedule(Agent agent) {
        return agent.status().secret().schedule();
    }

    private void assertEpochAfter(int seconds, int epoch) throws IOException {
        agents.pass(Duration.ofSeconds(seconds));
        for (Agent agent : agents.all()) {
            assertEquals(
                    epoch,
                    agent.daemon().call(Routes.SECRET).epoch(),
                    agent.name() + ", seed " + SEED);
        }
    }
}
