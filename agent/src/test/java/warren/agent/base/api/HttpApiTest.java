// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.problem.ProblemCode;
import warren.control.ClusterContainer;
import warren.control.CniSetup;
import warren.control.Diagnosis;
import warren.control.DockerNetwork;
import warren.control.ErrorResponse;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.Outcome;
import warren.control.ProblemException;
import warren.control.RefusedException;
import warren.control.Route;
import warren.control.Routes;
import warren.control.Status;
import warren.control.Token;
import warren.lab.AgentCalls;

/// The server and the client together, over a real Unix socket.
@Timeout(180)
class HttpApiTest {
    @TempDir Path directory;

    private final ScriptedNode node = new ScriptedNode();
    private Path socket;
    private JsonServer api;

    @BeforeEach
    void start() throws IOException {
        socket = directory.resolve("agent.sock");
        Files.writeString(socket, "stale");
        api = HttpApi.start(node, socket, () -> {});
    }

    @AfterEach
    void stop() {
        api.close();
        assertFalse(Files.exists(socket));
    }

    @Test
    void requestsAndResponsesOfEachShapeRoundTrip() throws IOException {
        AgentCalls client = new AgentCalls(socket);
        assertEquals(new Token("token"), client.token());
        node.routes.add(Routes.EVICT, request -> new NodeRef(request.node(), "i"));
        assertEquals(new NodeRef("b", "i"), client.evict(new NodeRequest("b")));
        var containers =
                Collections.nCopies(
                        1000,
                        new ClusterContainer(
                                "db",
                                "n",
                                "i",
                                "warren",
                                "10.100.0.2",
                                "running",
                                "ready",
                                false,
                                List.of(),
                                List.of(),
                                List.of(),
                                ClusterContainer.Kind.CONTAINER));
        node.routes.add(Routes.CONTAINERS, _ -> containers);
        assertEquals(containers, client.containers());
        node.routes.add(
                Routes.ENABLE_DOCKER,
                _ -> Outcome.changed(new DockerNetwork("enabled", "", null, List.of())));
        node.routes.add(
                Routes.DISABLE_DOCKER,
                _ -> Outcome.changed(new DockerNetwork("disabled", "", null, List.of())));
        assertEquals("enabled", client.docker(true).name());
        assertEquals("disabled", client.docker(false).name());
        node.routes.add(
                Routes.ENABLE_CNI,
                _ -> Outcome.changed(new CniSetup("enabled", "f", List.of(), false, null)));
        node.routes.add(
                Routes.DISABLE_CNI,
                _ -> Outcome.changed(new CniSetup("disabled", "f", List.of(), false, null)));
        assertEquals("enabled", client.cni(true).name());
        assertEquals("disabled", client.cni(false).name());
    }

    @Test
    void theManualListsEveryRoute() throws IOException {
        Set<String> listed =
                Pattern.compile("`((GET|POST) /v1/[a-z/-]+)`")
                        .matcher(Files.readString(Path.of("../docs/reference/api.md")))
                        .results()
                        .map(it -> it.group(1))
                        .filter(it -> !it.equals("POST /v1/cni"))
                        .collect(Collectors.toSet());
        assertEquals(
                listed,
                Routes.all().stream()
                        .map(it -> it.method() + " " + it.path())
                        .collect(Collectors.toSet()));
    }

    @Test
    void onlyTheOwnerMayUseTheSocket() throws IOException {
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
    }

    @Test
    void returnsCniOutputAndStatus() throws IOException {
        assertTrue(post("/v1/cni", "").matches("(?s)HTTP/1.1 200 .*\r\n\r\n"));
        assertTrue(post("/v1/cni", "a\0b").matches("(?s)HTTP/1.1 409 .*\r\n\r\na\0b"));
    }

    @Test
    void reportsARefusalInOneLine() {
        node.failure = RefusedException.of("not now", "later");
        RefusedException e =
                assertThrows(RefusedException.class, () -> new AgentCalls(socket).token());
        assertEquals("not now; later", e.getMessage());
    }

    @Test
    void aRefusalKeepsItsPartsAndJoinsThemInTheDocumentedFields() throws IOException {
        Diagnosis sent =
                Diagnosis.of("not now").because("busy").fix("wait").fix("look", "warren status");
        node.failure = new RefusedException(sent, true);
        RefusedException e =
                assertThrows(RefusedException.class, () -> new AgentCalls(socket).token());
        assertEquals(sent, Diagnosis.of(e));
        ErrorResponse response = ErrorResponse.of(e);
        assertEquals("not now (busy)", response.error());
        assertEquals("wait; look: `warren status`", response.hint());
        assertTrue(response.retryable());
    }

    @Test
    void reportsAnIoErrorInOneLine() {
        node.failure = new IOException("the disk is full");
        RefusedException e =
                assertThrows(RefusedException.class, () -> new AgentCalls(socket).token());
        assertEquals("the disk is full", e.getMessage());
    }

    @Test
    void aKnownProblemKeepsItsParts() {
        Diagnosis problem =
                ProblemCode.STATE_UNWRITABLE
                        .of("cannot save")
                        .because("disk full")
                        .fix("free space");
        node.failure = new ProblemException(problem, null);
        RefusedException e =
                assertThrows(RefusedException.class, () -> new AgentCalls(socket).token());
        assertEquals(problem.line(), e.getMessage());
        assertEquals(problem.evidence(), Diagnosis.of(e).evidence());
        assertEquals(problem.remedies(), Diagnosis.of(e).remedies());
    }

    @Test
    void survivesMalformedRequests() throws IOException {
        assertTrue(say("GET /nothing HTTP/1.1\r\nHost: x\r\n\r\n").startsWith("HTTP/1.1 404"));
        assertTrue(post("/v1/attach", "{").startsWith("HTTP/1.1 400"));
        assertTrue(post("/v1/attach", "{\"name\":5}").startsWith("HTTP/1.1 400"));
        assertTrue(post("/v1/attach", "[".repeat(60_000)).startsWith("HTTP/1.1 400"));
        String tooLong = "POST /v1/attach HTTP/1.1\r\nHost: x\r\nContent-Length: 99999999\r\n\r\n";
        assertTrue(say(tooLong).startsWith("HTTP/1.1 413"));
        String _ = say("\u0000\u0001 nonsense\r\n\r\n");
        assertEquals(new Token("token"), new AgentCalls(socket).token());
    }

    @Test
    void refusesAnOversizedRequestHoweverItIsFramed() throws IOException {
        String body = "{\"name\":\"db\",\"x\":[" + "{},".repeat(HttpApi.BODY_LIMIT / 3) + "{}]}";
        for (String path : List.of("/v1/detach", "/v1/cni")) {
            assertTrue(post(path, body).startsWith("HTTP/1.1 413"));
            String response =
                    say(
                            "POST %s HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n"
                                    .formatted(path, body.length(), body));
            assertTrue(response.startsWith("HTTP/1.1 413"), response);
        }
        assertEquals(new Token("token"), new AgentCalls(socket).token());
    }

    /// `socat` reads until the end, and so does `curl` if a response has no length.
    @Test
    void closesTheConnectionAfterEachResponse() throws IOException {
        for (String request :
                List.of(
                        "GET /v1/status HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n",
                        "GET /v1/status HTTP/1.1\r\nHost: x\r\n\r\n",
                        "POST /v1/attach HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n{",
                        "GET /nothing HTTP/1.1\r\nHost: x\r\n\r\n")) {
            try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
                String answer =
                        new String(
                                Channels.newInputStream(channel).readAllBytes(),
                                StandardCharsets.UTF_8);
                assertTrue(answer.startsWith("HTTP/1.1 "), request);
                assertTrue(answer.endsWith("}"), request);
            }
        }
    }

    private String post(String path, String body) throws IOException {
        return say(
                "POST "
                        + path
                        + " HTTP/1.1\r\nHost: x\r\nContent-Length: "
                        + body.length()
                        + "\r\n\r\n"
                        + body);
    }

    private String say(String request) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            ByteBuffer out = ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8));
            try {
                while (out.hasRemaining()) {
                    channel.write(out);
                }
            } catch (IOException _) {
                // The server may refuse a request without reading all of it.
            }
            ByteBuffer in = ByteBuffer.allocate(4096);
            channel.read(in);
            return new String(in.array(), 0, in.position(), StandardCharsets.UTF_8);
        }
    }

    /// A node with canned responses.
    private static final class ScriptedNode implements AgentApi {
        private final RouteTable routes = new RouteTable();
        private IOException failure;

        ScriptedNode() {
            routes.add(Routes.TOKEN, _ -> new Token("token"));
            routes.add(
                    Routes.STATUS, _ -> Status.withoutNode(Status.State.UNINITIALISED, List.of()));
        }

        @Override
        public <Q, R> R call(Route<Q, R> route, Q request) throws IOException {
            if (failure != null) {
                throw failure;
            }
            return routes.call(route, request);
        }

        @Override
        public MetricsRoute.Body metrics() {
            return _ -> {};
        }

        @Override
        public CniResponse cni(byte[] request) {
            return new CniResponse(
                    request.length == 0, new String(request, StandardCharsets.US_ASCII));
        }
    }
}
