// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.host.MemoryInternet;
import warren.cluster.node.FastCurves;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.NodeRequest;
import warren.control.Routes;

/// The only public node returns from a backup that is older than its keys. It cannot dial the
/// others, which are behind NAT. Whole agents in virtual time.
@ExtendWith(FastCurves.class)
final class RestoredBackupTest {
    enum Change {
        NOTHING,
        SECRET,
        EVICTION,
        OWN_KEY,
        PEER_KEY
    }

    private final long seed = Long.getLong("warren.seed", 1);
    @AutoClose private Agents agents;

    private Agents.Agent hub;
    private Agents.Agent b;
    private Map<Path, byte[]> backup;

    private static Map<Path, byte[]> backUp(Agents.Agent node) throws IOException {
        Map<Path, byte[]> backup = new HashMap<>();
        try (Stream<Path> files = Files.walk(node.file(""))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                backup.put(file, Files.readAllBytes(file));
            }
        }
        return backup;
    }

    @BeforeEach
    void threeNodesAndABackup(@TempDir(factory = Agents.InMemory.class) Path directory)
            throws IOException {
        agents = new Agents(directory, seed);
        MemoryInternet internet = agents.network().useInternet();
        hub = agents.host("hub", internet, MemoryInternet.Uplink.PUBLIC);
        b = agents.host("b", internet, MemoryInternet.Uplink.SYMMETRIC_NAT);
        Agents.Agent c = agents.host("c", internet, MemoryInternet.Uplink.SYMMETRIC_NAT);
        hub.daemon().init(new InitRequest("hub", null, List.of(), false));
        for (Agents.Agent each : List.of(b, c)) {
            each.join(
                    new JoinRequest(
                            hub.daemon().call(Routes.TOKEN).token(),
                            each.name(),
                            List.of(),
                            false,
                            null,
                            null));
        }
        agents.pass(Duration.ofSeconds(30));
        backup = backUp(hub);
    }

    private void restore() throws IOException {
        agents.pass(Duration.ofMinutes(5));
        hub.powerOff();
        agents.pass(Duration.ofMinutes(1));
        for (Path file : backUp(hub).keySet()) {
            Files.delete(file);
        }
        for (Map.Entry<Path, byte[]> file : backup.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
        hub.restart();
        agents.pass(Duration.ofSeconds(90));
    }

    @ParameterizedTest
    @EnumSource
    void itCatchesUp(Change change) throws IOException {
        switch (change) {
            case NOTHING -> {}
            case SECRET -> b.daemon().call(Routes.ROTATE_SECRET);
            case EVICTION -> b.daemon().call(Routes.EVICT, new NodeRequest("c"));
            case OWN_KEY -> hub.daemon().call(Routes.ROTATE_KEY);
            case PEER_KEY -> b.daemon().call(Routes.ROTATE_KEY);
        }
        restore();

        String context = "seed " + seed;
        assertEquals("alive", b.peerStates().get("hub"), context);
        assertEquals(
                change == Change.EVICTION
                        ? Map.of("b", "alive")
                        : Map.of("b", "alive", "c", "alive"),
                hub.peerStates(),
                context);
        assertEquals(
                b.components().gossip.keyring().newest().number(),
                hub.components().gossip.keyring().newest().number(),
                context);
    }

    @Test
    void bothSidesReportABackupThatIsTooOld() throws IOException {
        for (int i = 0; i < 4; i++) {
            hub.daemon().call(Routes.ROTATE_SECRET);
            agents.pass(Duration.ofMinutes(1));
        }
        restore();

        assertTrue(ProblemCode.SECRET_OUTDATED.isIn(hub.diagnoses()), "seed " + seed);
        // The members share the search for dead peers, so only one of them need dial the hub.
        assertTrue(
                agents.all().stream()
                        .anyMatch(it -> ProblemCode.SECRET_MISMATCH.isIn(it.diagnoses())),
                "seed " + seed);
    }
}
