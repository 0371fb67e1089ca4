// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.Agent;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.membership.key.KeyRotation;
import warren.cluster.join.JoinToken;
import warren.cluster.node.FastCurves;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeRecord;
import warren.control.EndpointRequest;
import warren.control.Endpoints;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.MalformedJsonException;
import warren.control.Message;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.Status;
import warren.control.TrustRequest;
import warren.net.IpAddress;

/// Joining, changing endpoints, restarting and leaving under adverse conditions, in memory.
@ExtendWith(FastCurves.class)
class NodeLifecycleTest {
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
        a.attach();
        b.attach();
        agents.settle();
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    @Test
    void endpointsAreSavedAndTokensKeepTheLocalAddress() throws IOException {
        Endpoints detected = a.daemon().call(Routes.ENDPOINTS);
        List<String> wanted = List.of("203.0.113.7:4000");
        assertEquals(
                wanted,
                a.daemon().call(Routes.SET_ENDPOINTS, new EndpointRequest(wanted)).advertised());
        a.daemon().call(Routes.CHANGE_TRUST, new TrustRequest("192.168.0.0/24", true));
        a.restart();
        agents.pass(Duration.ofSeconds(10));
        assertEquals(new Endpoints(wanted, wanted), a.daemon().call(Routes.ENDPOINTS));
        assertEquals(
                List.of("203.0.113.7", "192.168.0.3", "192.168.0.2"),
                JoinToken.parse(a.daemon().call(Routes.TOKEN).token()).seeds().stream()
                        .map(HostPort::host)
                        .toList());
        assertEquals(
                detected, a.daemon().call(Routes.SET_ENDPOINTS, new EndpointRequest(List.of())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "10.100.0.1", "a b", ""})
    void unusableEndpointsAreRefused(String text) throws IOException {
        assertThrows(
                RefusedException.class,
                () -> a.daemon().call(Routes.SET_ENDPOINTS, new EndpointRequest(List.of(text))));
        assertEquals(List.of(), a.saved().settings().endpoints());
    }

    @Test
    void statusShowsAFailedJoinUntilViaSucceeds() throws IOException {
        JoinToken real = JoinToken.parse(a.daemon().call(Routes.TOKEN).token());
        String token =
                new JoinToken(
                                real.cluster(),
                                real.secret(),
                                List.of(new HostPort("172.31.5.2", 51820)))
                        .encode();
        var c = agents.new Agent("c");
        assertThrows(
                RefusedException.class,
                () -> c.join(new JoinRequest(token, "c", List.of(), false, null, null)));
        String problem = c.status().problems().getFirst();
        assertTrue(problem.contains("open TCP port 51820"), problem);
        assertTrue(problem.contains("only private addresses"), problem);
        c.join(new JoinRequest(token, "c", List.of(), false, "192.168.0.2", null));
        assertFalse(c.diagnoses().stream().anyMatch(ProblemCode.JOIN_FAILED::matches));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaveSaysWhetherItReachedAPeer(boolean cutOff) throws IOException {
        agents.network().connect((_, _) -> !cutOff);
        assertEquals(cutOff, b.leave(new LeaveRequest(true)).peersUnreached());
    }

    @Test
    void bootsWithItsPreviousRecordAndCatchesUp() throws IOException {
        b.powerOff();
        agents.pass(Duration.ofMinutes(1));
        NodeRecord before = b.saved().own();
        blockWrites();
        b.restart();
        agents.pass(Duration.ofSeconds(40));
        agents.settle();
        assertTrue(ProblemCode.STATE_UNWRITABLE.matches(b.diagnoses().getFirst()));
        assertEquals("alive", a.peers().getFirst().state());
        assertEquals(before, a.saved().others().getFirst().record());

        allowWrites();
        assertNotEquals(before.content().instance(), b.saved().own().content().instance());
        assertEquals(b.saved().own(), a.saved().others().getFirst().record());
        assertEquals(List.of(), b.status().problems());
        assertEquals(List.of(), a.status().problems());
    }

    @Test
    void anInterruptedKeyRotationWaitsForTheDisk() throws IOException {
        b.powerOff();
        new NodeFiles(StateDirectory.open(b.file("")))
                .saveTunnelKey(KeyRotation.generate(new Random(5)));
        blockWrites();
        b.restart();
        assertEquals(Status.State.FAILED, b.status().state());
        assertTrue(ProblemCode.STATE_UNWRITABLE.matches(b.diagnoses().getFirst()));
        allowWrites();
        agents.settle();
    }

    private List<Path> obstacles() {
        return Stream.of(
                        "records",
                        "probe",
                        "key-age",
                        "addresses",
                        "containers.json",
                        "names",
                        "secrets")
                .map(name -> b.file(name + ".new/obstacle"))
                .toList();
    }

    private void blockWrites() throws IOException {
        for (Path each : obstacles()) {
            Files.createDirectories(each);
        }
    }

    private void allowWrites() throws IOException {
        for (Path each : obstacles()) {
            Files.delete(each);
        }
        agents.pass(Duration.ofSeconds(15));
    }

    @Test
    void aRequestWithoutEndpointsErasesNone() throws IOException {
        a.daemon().call(Routes.SET_ENDPOINTS, new EndpointRequest(List.of("192.0.2.9")));
        EndpointRequest misspelt =
                Message.read(
                        EndpointRequest.class,
                        "{\"endpoint\": []}".getBytes(StandardCharsets.UTF_8));
        assertThrows(
                MalformedJsonException.class,
                () -> a.daemon().call(Routes.SET_ENDPOINTS, misspelt));
        assertEquals(1, a.daemon().call(Routes.ENDPOINTS).configured().size());
    }

    @Test
    void statusNamesANamespaceThatLeaveHasDetachedUntilItIsAttachedAgain() throws IOException {
        MemoryContainer.start(b, "db", IpAddress.parse("10.100.200.9"), "web:80");
        b.leave(new LeaveRequest(true));
        b.join(
                new JoinRequest(
                        a.daemon().call(Routes.TOKEN).token(), "b", List.of(), false, null, null));
        agents.pass(Duration.ofSeconds(10));
        b.attach();

        assertEquals(
                List.of(
                        "warren attach db --netns /run/netns/db --ip 10.100.200.0/24 --allow web:80"),
                b.diagnoses().stream()
                        .filter(ProblemCode.CONTAINER_STRANDED::matches)
                        .map(it -> it.remedies().getFirst().command())
                        .toList());
        MemoryContainer.start(b, "db", null, null);
        assertFalse(ProblemCode.CONTAINER_STRANDED.isIn(b.diagnoses()));
    }
}
