// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.Agent;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateSamples;
import warren.agent.machine.container.Containers;
import warren.agent.machine.container.FakeAttacher;
import warren.agent.machine.container.Lease;
import warren.agent.membership.invitation.Redeemer;
import warren.cluster.store.NamesFile;
import warren.control.Message;
import warren.control.Routes;
import warren.net.IpAddress;

/// An agent starts from the state that 110ed4d3 wrote, and uses the files that 3e15212 lacks.
final class FrozenNodeTest {
    private static final String SAMPLE = "110ed4d3/b";
    private static final long DOWNTIME_SECONDS = 600;

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private Agents agents;
    private Agents.Agent agent;
    private NodeFiles files;

    @BeforeEach
    void copySample() throws IOException {
        agents = new Agents(directory, 1);
        agent = agents.new Agent("b");
        Instant start =
                Instant.parse(reported("/time").stringValue()).plusSeconds(DOWNTIME_SECONDS);
        agent.host().setClock(Duration.between(agent.host().instant(), start).toSeconds());
        files = StateSamples.copy(SAMPLE, directory.resolve("b"));
    }

    @Test
    void reportsWhatTheEarlierReleaseReported() throws IOException {
        agent.configure("secret-rotation = 90d\n");
        agents.pass(Duration.ofSeconds(1));
        Daemon node = agent.daemon();

        assertEquals(
                ((ObjectNode) reported("/invitations/0")).put("worker", false),
                json(node.call(Routes.INVITATIONS).getFirst()));
        assertEquals(
                reported("/networks/networks"), json(node.call(Routes.NETWORKS)).get("networks"));
        assertAged("/key/ageSeconds", agent.key().ageSeconds());
        assertAged("/secret/schedule/ageSeconds", node.call(Routes.SECRET).schedule().ageSeconds());
        assertTrue(files.isOverlapAllowed());
    }

    @Test
    void keepsCachedNames() throws IOException {
        assertEquals(
                List.of("web 10.100.0.2", "web 10.100.0.4", "web 10.100.200.2"),
                NamesFile.parse(files.directory().read(NodeFiles.NAMES)).stream()
                        .flatMap(page -> page.names().stream())
                        .filter(named -> named.name().equals("web"))
                        .map(named -> named.name() + " " + named.address())
                        .sorted()
                        .toList());
    }

    @Test
    void keepsDockerLeases() throws IOException {
        SavedNode node = files.load();
        Containers containers =
                new Containers(
                        files.directory(),
                        new FakeAttacher(null),
                        node.cluster().id(),
                        node.cluster().network(),
                        node.identity().id(),
                        new Random(1));
        IpAddress address = IpAddress.parse("10.100.0.77");
        assertEquals(
                List.of(new Lease(address, "db")),
                containers.leases(node.cluster().network().around(address)));
    }

    @Test
    void resumesAnInterruptedJoinWithTheSameIdentity() throws IOException {
        Redeemer redeemer =
                new Redeemer(
                        agent.host(),
                        files.directory(),
                        Redeemer.parse(reported("/invitation").stringValue()));
        assertEquals(reported("/pendingJoin").stringValue(), redeemer.identity().id().toString());
    }

    /// The writer needed a few seconds between its report and the recorded time.
    private static void assertAged(String pointer, long seconds) {
        assertEquals(reported(pointer).asLong() + DOWNTIME_SECONDS, seconds, 5.0, pointer);
    }

    private static JsonNode reported(String pointer) {
        return StateSamples.status(SAMPLE, pointer);
    }

    private static JsonNode json(Message message) {
        return JsonMapper.shared().readTree(message.json());
    }
}
