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
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.Readiness;
import warren.cluster.node.FastCurves;
import warren.control.Attempt;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.Remedy;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.WhyResult;
import warren.net.IpAddress;

/// What `warren why` advises about a paused or mistyped destination. `web` runs on a.
@ExtendWith(FastCurves.class)
class WhyAdviceTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;

    @BeforeEach
    void twoNodes() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        agents.pass(Duration.ofSeconds(5));
        MemoryContainer.start(a, "web", null, null);
        agents.pass(Duration.ofSeconds(20));
    }

    private WhyResult why(String to) throws IOException {
        return b.daemon().call(Routes.WHY, new WhyRequest("web", to));
    }

    @Test
    void namesAContainerThatIsClosedUntilItsInspection() throws IOException {
        MemoryContainer db = MemoryContainer.startUnnamed(a, "db", null, null);
        a.host().namespaces().listen(db.address(), true, "0.0.0.0", 80);
        agents.pass(Duration.ofSeconds(30));

        String report = why(db.address() + ":80").toString();
        assertTrue(report.contains("must inspect the container"), report);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void namesAPausedContainerAndItsNode(String node) throws IOException {
        Agents.Agent on = node.equals("a") ? a : b;
        MemoryContainer db = MemoryContainer.startUnnamed(on, "db", null, null);
        on.host().namespaces().listen(db.address(), true, "0.0.0.0", 80);
        on.host().namespaces().listen(db.address(), false, "0.0.0.0", 53);
        var names =
                new ContainerNames(
                        "db",
                        List.of(),
                        "",
                        Availability.of(Readiness.PAUSED),
                        Map.of(),
                        Set.of(),
                        ComposeProject.NONE,
                        DataSet.NONE,
                        "");
        db.announce();
        on.daemon().running().components().dataPlane.attachments.setNames(Map.of(db.key(), names));
        agents.pass(Duration.ofSeconds(20));

        for (String to : List.of("db", "db:80", "db:53/udp")) {
            WhyResult why = why(to);
            assertEquals(
                    Attempt.Outcome.STALLS, why.attempts().getFirst().outcome(), why::jsonText);
            assertEquals(
                    List.of(Remedy.of("resume db on " + node, "docker unpause db")),
                    why.causeList().getFirst().remedies());
        }
        assertEquals(Attempt.Outcome.NOTHING_LISTENS, why("db:81").attempts().getFirst().outcome());

        MemoryContainer.start(node.equals("a") ? b : a, "db", null, null);
        agents.pass(Duration.ofSeconds(20));
        assertEquals(
                Map.of(
                        node,
                        Attempt.Outcome.STALLS,
                        node.equals("a") ? "b" : "a",
                        Attempt.Outcome.CONNECTED),
                why("db").attempts().stream()
                        .collect(Collectors.toMap(Attempt::node, Attempt::outcome)));
    }

    @Test
    void aRefusalIsReportedOnTheServersNodeWhileItsAgentIsSilent() throws IOException {
        MemoryContainer.start(b, "db", null, null);
        agents.pass(Duration.ofSeconds(5));
        b.daemon().close();
        Diagnosis cause =
                a.daemon().call(Routes.WHY, new WhyRequest("web", "db:81")).causeList().getFirst();
        assertEquals("on b, db refuses connections on port 81/tcp", cause.headline());
    }

    @Test
    void anAttachedNamespaceGetsNoDockerCommand() throws IOException {
        MemoryContainer.start(b, "db", IpAddress.parse("10.100.200.9"), null);
        agents.pass(Duration.ofSeconds(10));
        String remedy = why("db:80").causeList().getFirst().remedy();
        assertTrue(remedy.contains("warren attach --ip") && !remedy.contains("docker"), remedy);
    }

    @Test
    void statusDoesNotAdviseAnOverlayAddressAsAnEndpoint() throws IOException {
        a.configure("trust = 10.100.0.0/16");
        agents.pass(Duration.ofSeconds(10));

        String problems = a.status().problems().toString();
        assertTrue(problems.contains("trusts the overlay network instead of a LAN"), problems);
    }

    @Test
    void blamesAClientWhoseKernelRefusesToSend() throws IOException {
        MemoryContainer.start(b, "db", null, null);
        agents.pass(Duration.ofSeconds(20));
        a.host().namespaces().sendError = "Operation not permitted";

        for (String to : List.of("db", "db:80")) {
            assertEquals(
                    "the firewall or the routes inside web stop packets to db",
                    why(to).causeList().getFirst().summary());
        }
    }

    @ParameterizedTest
    @CsvSource({"db:5432", "db:53/udp", "[fd00::1]:80"})
    void saysThatThePortBelongsToTheDestination(String source) {
        var swapped = new WhyRequest(source, "web");
        var refused =
                assertThrows(RefusedException.class, () -> b.daemon().call(Routes.WHY, swapped));

        assertEquals("the source " + source + " cannot have a port", refused.problem().cause());
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:5432, localhost is web itself",
        "127.0.0.1:80, 127.0.0.1 is the source itself",
        "db:http, invalid port in db:http",
        "db:, invalid port in db:",
        "db:80-90, invalid port in db:80-90",
        "http://db:5432/x, write db:5432",
        "HTTPS://my_db/a@b, write my_db:443",
        "jdbc:postgresql://me:secret@db/x, write db:PORT",
        "udp://[fd00::1]:53, write [fd00::1]:53/udp"
    })
    void correctsTheDestination(String to, String advice) {
        String text = assertThrows(RefusedException.class, () -> why(to)).problem().line();

        assertTrue(text.contains(advice), text);
        assertFalse(text.contains("secret"), text);
    }
}
