// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.configcheck.ConfigCheck;
import warren.control.AgentClient;
import warren.control.BuildInfo;
import warren.control.ClusterContainer;
import warren.control.ConnectionReport;
import warren.control.ConnectionSummary;
import warren.control.ContainerStatus;
import warren.control.Event;
import warren.control.EventReport;
import warren.control.FastPathStatus;
import warren.control.Message;
import warren.control.NodeRef;
import warren.control.NodeStatus;
import warren.control.PathInfo;
import warren.control.PeerCount;
import warren.control.PeerStatus;
import warren.control.Routes;
import warren.control.SecretStatus;
import warren.control.Status;
import warren.control.Token;

/// The build runs this once to fill the AOT cache of the commands. It runs the read-only commands
/// without an agent and with typical responses, so that the cache contains every class that they
/// use.
final class Training {
    private static final String KEY = "YWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWE=";

    private Training() {}

    static void main() throws IOException {
        Path directory = Files.createTempDirectory("warren-training-");
        Path socket = directory.resolve("agent.sock");
        try {
            run(socket, "status");
            try (ServerSocketChannel server =
                    ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
                server.bind(UnixDomainSocketAddress.of(socket));
                Thread.ofPlatform().daemon().start(() -> answer(server));
                for (String command :
                        List.of(
                                "status",
                                "peers",
                                "containers",
                                "connections",
                                "events",
                                "token")) {
                    run(socket, command);
                    run(socket, command, "--json");
                }
                run(socket, "config", "show");
                var _ = new AgentClient(socket).call(Routes.CONFIG).pending(); // as in `status`
            }
            Main.run("help");
            run(socket, "attach");
        } finally {
            Files.deleteIfExists(socket);
            Files.delete(directory);
        }
    }

    static void run(Path socket, String... arguments) {
        PrintStream nowhere =
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        Commands.run(
                new Console(new ByteArrayInputStream(new byte[0]), nowhere, nowhere, socket),
                arguments);
    }

    private static void answer(ServerSocketChannel server) {
        try {
            while (true) {
                try (SocketChannel caller = server.accept()) {
                    caller.write(ByteBuffer.wrap(response(request(caller))));
                }
            }
        } catch (IOException _) {
            // The socket was closed: training is over.
        }
    }

    /// The first bytes of a request, which include its path.
    private static String request(SocketChannel caller) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(4096);
        caller.read(bytes);
        return new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII);
    }

    private static byte[] response(String request) throws IOException {
        String body =
                switch (request.split(" ", 3)[1]) {
                    case "/v1/peers" -> Message.jsonText(List.of(peer()));
                    case "/v1/containers" -> Message.jsonText(List.of(container()));
                    case "/v1/connections" ->
                            new ConnectionReport(List.of(connection()), List.of()).jsonText();
                    case "/v1/events" ->
                            new EventReport(
                                            null,
                                            0,
                                            List.of(
                                                    Event.of(
                                                            Instant.EPOCH,
                                                            Event.Kind.NODE_JOINED,
                                                            "b")))
                                    .jsonText();
                    case "/v1/rules", "/v1/shared" -> "[]";
                    case "/v1/version" -> new BuildInfo("0.0.0", "0123456789ab").jsonText();
                    case "/v1/fast-path" ->
                            new FastPathStatus("auto", true, 1, List.of("none")).jsonText();
                    case "/v1/token" -> new Token("none").jsonText();
                    case "/v1/config" ->
                            ConfigCheck.parse("agent.conf", List.of()).report().jsonText();
                    default -> status().jsonText();
                };
        String head = "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n";
        return (head + body).getBytes(StandardCharsets.US_ASCII);
    }

    private static Status status() {
        NodeStatus node =
                new NodeStatus(
                        "a",
                        "0123456789abcdef",
                        "fd00::1",
                        KEY,
                        "userspace",
                        List.of("10.100.0.0/26"),
                        List.of("192.0.2.1:51820"),
                        null,
                        List.of(),
                        null);
        return new Status(
                Status.State.JOINED,
                "0123456789",
                "10.100.0.0/16",
                node,
                List.of(new ContainerStatus("c", "10.100.0.2")),
                new SecretStatus(
                        1,
                        2,
                        List.of(new SecretStatus.Waiting("b", "0123456789abcdef", true)),
                        List.of(new NodeRef("c", "0123456789abcdef"))),
                new PeerCount(1, 1, 0),
                List.of(),
                List.of(),
                null,
                List.of(ProblemCode.NODE_FAILED.of("none", "none")));
    }

    private static ConnectionSummary connection() {
        var end =
                new ConnectionSummary.End(
                        "c", ConnectionSummary.Kind.CONTAINER, "10.100.0.2", List.of("a"));
        return new ConnectionSummary(end, end, "warren", "tcp", 80, false, 1, 1L << 20);
    }

    private static PeerStatus peer() {
        return new PeerStatus(
                "b",
                "0123456789abcdef",
                "fd00::2",
                KEY,
                "alive",
                "192.0.2.2:51820",
                1L,
                1 << 20,
                1,
                1420,
                List.of("10.100.0.64/26"),
                null,
                List.of(),
                List.of(),
                new PathInfo(PathInfo.Kind.DIRECT, null, null),
                null,
                false,
                null);
    }

    private static ClusterContainer container() {
        return new ClusterContainer(
                "c",
                "a",
                "0123456789abcdef",
                "warren",
                "10.100.0.2",
                "running",
                "ready",
                false,
                List.of("c"),
                List.of(),
                List.of(),
                ClusterContainer.Kind.CONTAINER);
    }
}
