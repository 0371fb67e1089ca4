// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.FastCurves;
import warren.control.NetworkRequest;
import warren.control.Routes;

/// A member reserves all subnets in the name of `a`, which has no Docker.
@ExtendWith(FastCurves.class)
final class ForgedReservationTest {
    private final long seed = Long.getLong("warren.seed", 1);
    @AutoClose private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;
    private NetworkEntry.Reservation forged;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, seed);
        a = agents.init("a");
        b = agents.join("b", a);
        agents.pass(Duration.ofSeconds(3));
        forged = new NetworkEntry.Reservation(a.saved().own().id(), a.host().millis(), -1);
    }

    @Test
    void aRestartBeforeTheCorrectionDoesNotAdoptIt() throws IOException {
        var liar = new MaliciousMember(b, new Random(~seed));
        liar.send(a, liar.gossip.networks(a.saved().own(), List.of(forged)));
        a.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("front", null, false));
        assertEquals(-1, table(a).reservedBy(forged.node()), "it is not corrected yet");

        a.kill();
        NetworkTable saved = NetworkTable.EMPTY.merge(files().networks());
        assertNotNull(saved.get("front"));
        assertEquals(0, saved.reservedBy(forged.node()));
        assertCorrectedAfterRestart();
    }

    @Test
    void itIsCorrectedIfAnEarlierReleaseHasSavedIt() throws IOException {
        a.kill();
        files().saveNetworks(List.of(forged));
        assertCorrectedAfterRestart();
    }

    private void assertCorrectedAfterRestart() throws IOException {
        a.restart();
        agents.pass(Duration.ofSeconds(30));
        for (Agents.Agent agent : agents.all()) {
            assertEquals(0, table(agent).reservedBy(forged.node()), agent.name());
        }
    }

    private NodeFiles files() {
        return new NodeFiles(StateDirectory.open(a.file("")));
    }

    private static NetworkTable table(Agents.Agent agent) throws IOException {
        return agent.daemon().running().components().gossip.networks().table();
    }
}
