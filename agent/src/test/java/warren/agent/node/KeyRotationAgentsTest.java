// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.cluster.node.FastCurves;
import warren.cluster.store.PendingPeer;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// Whole agents in memory. Their tunnels lose their sessions when the key changes, as the kernel's
/// does, and TCP is blocked, so only key notices can reconnect them.
@ExtendWith(FastCurves.class)
class KeyRotationAgentsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final long DAY = 86_400;

    @TempDir(factory = Agents.InMemory.class)
    private Path directory;

    private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;
    private Agents.Agent c;

    @BeforeEach
    void start() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        c = agents.join("c", a);
        agents.attachAll();
        agents.settle();
        agents.pass(Duration.ofSeconds(10));
        agents.network().blockTcp();
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    private void rotate(Agents.Agent... some) throws IOException {
        List<String> before = new ArrayList<>();
        for (Agents.Agent each : some) {
            before.add(each.daemon().call(Routes.ROTATE_KEY).publicKey());
        }
        agents.pass(SECOND);
        for (Agents.Agent each : some) {
            assertFalse(before.contains(each.key().publicKey()), each.key().toString());
        }
    }

    private void assertConnected() throws IOException {
        assertEquals(List.of(), agents.unreachable());
        for (Agents.Agent each : agents.all()) {
            assertEquals(
                    new X25519().publicKey(each.saved().tunnelKey()),
                    each.host().tunnel().publicKey());
        }
    }

    @Test
    void allNodesRotateAtOnceWithinASecond() throws IOException {
        for (int i = 0; i < 5; i++) {
            rotate(a, b, c);
            assertConnected();
        }
        assertEquals(List.of(), a.status().problems());
    }

    @Test
    void nodeThatMissedThreeRotationsCatchesUp() throws IOException {
        c.powerOff();
        agents.pass(Duration.ofMinutes(1));
        for (int i = 0; i < 3; i++) {
            rotate(a, b);
        }
        agents.pass(Duration.ofMinutes(1));
        c.restart();
        agents.pass(SECOND);
        assertConnected();
    }

    @Test
    void bothSidesOfAPartitionRotate() throws IOException {
        agents.divide();
        agents.pass(Duration.ofMinutes(1));
        rotate(a, b, c);
        agents.pass(Duration.ofMinutes(1));
        agents.unite();
        agents.pass(Duration.ofSeconds(11));
        assertConnected();
    }

    @Test
    void waitsAMinuteForAPeerWhoseTunnelRunsWithoutItsAgent() throws IOException {
        c.kill();
        String before = a.daemon().call(Routes.ROTATE_KEY).publicKey();
        for (int keepalive = 0; keepalive < 2; keepalive++) {
            receiveFromC(1);
            agents.pass(Duration.ofSeconds(24));
        }
        assertEquals(before, a.key().publicKey());
        assertTrue(a.key().waiting().contains("from c;"), a.key().waiting());
        PublicKey announced = a.saved().own().wireguardKeys().next();
        receiveFromC(15);
        assertEquals(announced.toBase64(), a.key().publicKey());
        assertNull(a.saved().own().wireguardKeys().next());
    }

    @Test
    void longWaitCausesNoExtraPassesAndEndsOnConfirmation() throws IOException {
        String before = blockScheduledRotation();
        int reads = a.host().kernel().snapshots();
        receiveFromC(300);
        reads = a.host().kernel().snapshots() - reads;
        assertTrue(reads < 50, reads + " reads of the kernel's state in five minutes");
        assertEquals(before, a.key().publicKey());

        c.restart();
        receiveFromC(3);
        assertNotEquals(before, a.key().publicKey());
    }

    @Test
    void aRequestEndsALongWaitAtOnce() throws IOException {
        String before = blockScheduledRotation();
        a.daemon().call(Routes.ROTATE_KEY);
        receiveFromC(3);
        assertNotEquals(before, a.key().publicKey());
    }

    /// Makes `a` wait two minutes for the stopped agent of `c`, and returns its key.
    private String blockScheduledRotation() throws IOException {
        String key = a.key().publicKey();
        c.kill();
        a.host().setClock(30 * DAY);
        receiveFromC(120);
        assertTrue(a.key().waiting().contains("from c;"), a.key().toString());
        return key;
    }

    private void receiveFromC(int seconds) {
        for (int i = 0; i < seconds; i++) {
            a.host().tunnel().count(c.host().tunnel().publicKey(), 100, 0);
            agents.pass(SECOND);
        }
    }

    /// Makes `a` wait for a member that has not reconnected since a migration.
    ///
    /// @return its ID
    @CanIgnoreReturnValue
    private String addPendingPeer() throws IOException {
        Agents.Agent old = agents.init("old");
        var pending =
                new PendingPeer(old.saved().identity().key(), "old", List.of(), List.of(), true);
        agents.destroy(old);
        new NodeFiles(StateDirectory.open(a.file("")))
                .savePendingPeers(a.saved().cluster().id(), List.of(pending));
        a.restart();
        agents.pass(SECOND);
        return pending.id().toString();
    }

    @Test
    void clockThatWentBackRotatesTheKeyDespiteAPendingPeer() throws IOException {
        addPendingPeer();
        agents.pass(Duration.ofMinutes(1));
        String before = a.key().publicKey();
        a.host().setClock(-DAY);
        a.restart();
        agents.pass(Duration.ofMinutes(2));
        assertNotEquals(before, a.key().publicKey());
    }

    @Test
    void waitsForAPendingPeerUntilItIsForgotten() throws IOException {
        String old = addPendingPeer();
        String before = a.daemon().call(Routes.ROTATE_KEY).publicKey();
        a.restart();
        agents.pass(Duration.ofMinutes(3));
        assertEquals(before, a.key().publicKey());
        assertTrue(a.key().waiting().contains("still waits for old;"), a.key().waiting());

        a.host().setClock(30 * DAY);
        assertFalse(isOverdue());
        a.host().setClock(32 * DAY);
        assertTrue(isOverdue());

        a.daemon().call(Routes.FORGET, new NodeRequest(old));
        agents.pass(SECOND);
        assertNotEquals(before, a.key().publicKey());
        assertFalse(isOverdue());
    }

    private boolean isOverdue() {
        return a.diagnoses().stream().anyMatch(ProblemCode.KEY_ROTATION_OVERDUE::matches);
    }

    @Test
    void rotatesBetweenDay27And30AndRemembersTheAge() throws IOException {
        String first = a.key().publicKey();
        a.host().setClock(27 * DAY - 3600);
        a.restart();
        agents.pass(Duration.ofMinutes(11));
        assertEquals(first, a.key().publicKey());
        assertEquals(26, a.key().ageSeconds() / DAY);
        assertNotEquals(b.key().dueInSeconds() / 60, c.key().dueInSeconds() / 60, "jitter");

        a.host().setClock(30 * DAY);
        agents.pass(Duration.ofSeconds(4));
        assertNotEquals(first, a.key().publicKey());
        assertTrue(a.key().ageSeconds() < 5);
        assertConnected();
    }

    @Test
    void clockThatWentBackRotatesTheKeyEvenIfTheAgentCrashes() throws IOException {
        String before = a.key().publicKey();
        a.host().setClock(-DAY);
        a.restart();
        a.kill();
        a.restart();
        agents.pass(Duration.ofSeconds(5));
        assertNotEquals(before, a.key().publicKey());
        assertConnected();
    }

    @Test
    void keyIsNotSavedWhileItCannotBeAnnounced() throws IOException {
        Files.createDirectories(a.file("records.new/obstacle"));
        a.daemon().call(Routes.ROTATE_KEY);
        agents.pass(Duration.ofMinutes(2));
        assertTrue(a.key().waiting().startsWith("cannot save"), a.key().waiting());
        assertConnected();
    }

    @Test
    void oldKeyIsWipedButAHardLinkedBackupIsNot() throws IOException {
        PrivateKey inMemory = a.daemon().running().components().core.saved().tunnelKey();
        try (InputStream onDisk = Files.newInputStream(a.file(NodeFiles.TUNNEL_KEY))) {
            rotate(a);
            assertArrayEquals(new byte[45], onDisk.readAllBytes());
        }
        assertTrue(inMemory.isZero());

        Path backup = Files.createLink(directory.resolve("backup"), a.file(NodeFiles.TUNNEL_KEY));
        String saved = Files.readString(backup);
        rotate(a);
        assertEquals(saved, Files.readString(backup));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashAtAnyMomentCompletesTheRotation(boolean reboot) throws IOException {
        for (int millis = 0; millis < 400; millis += 20) {
            String before = a.daemon().call(Routes.ROTATE_KEY).publicKey();
            b.daemon().call(Routes.ROTATE_KEY);
            agents.pass(Duration.ofMillis(millis));
            if (reboot) {
                a.powerOff();
            } else {
                a.kill();
            }
            agents.pass(SECOND);
            a.restart();
            agents.pass(Duration.ofSeconds(3));
            assertNotEquals(before, a.key().publicKey());
            assertConnected();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "wireguard.key,false",
        "wireguard.key,true",
        "records,false",
        "records,true",
        "key-age,false",
        "key-age,true"
    })
    void failedWriteDuringTheSwitchDisconnectsNoNode(String file, boolean crash)
            throws IOException {
        String before = a.daemon().call(Routes.ROTATE_KEY).publicKey();
        for (int millis = 0;
                millis < 1000 && a.saved().own().wireguardKeys().next() == null;
                millis++) {
            agents.pass(Duration.ofMillis(1));
        }
        Path obstacle = Files.createDirectories(a.file(file + ".new/obstacle"));
        agents.pass(Duration.ofSeconds(5));
        assertEquals(List.of(), agents.unreachable());
        assertEquals(file.equals("key-age"), a.key().waiting() == null);

        if (crash) {
            a.kill();
        }
        Files.delete(obstacle);
        if (crash) {
            a.restart();
        }
        agents.pass(Duration.ofSeconds(3));
        assertNotEquals(before, a.key().publicKey());
        assertConnected();
    }
}
