// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.metrics.DeclaredMetrics;
import warren.agent.machine.metrics.Metric;
import warren.cluster.node.FastCurves;
import warren.control.DeviceRequest;
import warren.control.InviteRequest;
import warren.control.LeaveRequest;
import warren.control.Routes;

@ExtendWith(FastCurves.class)
class NodeMetricsTest {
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
        agents.pass(Duration.ofSeconds(20));
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    @Test
    void describesAHealthyNode() throws Exception {
        MemoryContainer.start(a, "a", null, "none");
        var phone = new DeviceRequest("phone", null, null, null, false, 600L);
        a.daemon().call(Routes.ADD_DEVICE, phone);
        a.daemon().call(Routes.CREATE_INVITATION, new InviteRequest(null, null));
        agents.pass(Duration.ofSeconds(5));
        a.resolve("a");
        a.resolve("nobody.warren.internal");
        String text = a.metrics();
        for (Metric metric : DeclaredMetrics.all()) {
            String name = metric.name();
            // Like the kernel's, the simulated tunnel has no counters.
            assertEquals(
                    !name.startsWith("warren_tunnel_"),
                    text.contains("# TYPE " + name + " "),
                    name);
        }
        for (String line :
                List.of(
                        "warren_members{state=\"alive\"} 2.0",
                        "warren_paths{kind=\"direct\"} 1.0",
                        "warren_containers 1.0",
                        "warren_devices 1.0",
                        "warren_addresses_used 3.0",
                        "warren_dns_queries_total{result=\"noerror\"} 1.0",
                        "warren_dns_queries_total{result=\"nxdomain\"} 1.0")) {
            assertTrue(text.contains(line), line);
        }
        long handshake =
                a.host().tunnel().lastHandshake(b.host().tunnel().publicKey()).getEpochSecond();
        assertTrue(
                text.contains(
                        "wireguard_peer_last_handshake_seconds{device=\"wg0\",public_key=\""
                                + b.key().publicKey()
                                + "\"} "
                                + (double) handshake),
                text);
        assertEquals(List.of(), problems());
    }

    @Test
    void perPeerSeriesCanBeTurnedOff() throws IOException {
        a.configure("metrics-per-peer = off");
        assertFalse(a.metrics().contains("_peer_"));
    }

    @Test
    void reportsASilentPeerWithoutWaitingAndItsCauseLater() throws IOException {
        b.kill();
        agents.pass(Duration.ofSeconds(40));
        long before = a.host().nanoTime();
        assertEquals(List.of("warren_problems{code=\"peer-unreachable\"} 1.0"), problems());
        assertEquals(before, a.host().nanoTime());
        assertFalse(a.metrics().contains("latency"));
        assertTrue(a.metrics().contains("warren_paths{kind=\"none\"} 1.0"));
        agents.pass(Duration.ofSeconds(5));
        assertEquals(List.of("warren_problems{code=\"peer-agent-down\"} 1.0"), problems());
    }

    @Test
    void reportsABusyPortAndThenServesOnlyMetrics() throws IOException {
        int port;
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            port = busy.getLocalPort();
            a.configure("metrics = 127.0.0.1:" + port);
            assertTrue(ProblemCode.METRICS_NOT_LISTENING.isIn(a.diagnoses()));
        }
        agents.pass(Duration.ofSeconds(5));
        assertEquals(List.of(), problems());
        a.leave(new LeaveRequest(true)); // simulated loops serve only this thread
        String response = request(port, "GET /metrics");
        assertTrue(response.contains("\nwarren_joined 0.0"), response);
        assertTrue(
                response.endsWith("\r\n0\r\n\r\n") || response.contains("Content-Length"),
                response);
        for (String other : List.of("GET /v1/token", "GET /v1/status", "POST /v1/leave", "GET /")) {
            assertTrue(request(port, other).startsWith("HTTP/1.1 404"), other);
        }
    }

    @Test
    void rejectsIncompleteAddresses() {
        for (String value : List.of("9586", ":", "127.0.0.1", "localhost", "[::1]:0", "on")) {
            var error = assertThrows(IOException.class, () -> a.configure("metrics = " + value));
            assertTrue(error.getMessage().contains("such as 127.0.0.1:9586"), value);
        }
    }

    private static String request(int port, String line) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream()
                    .write(
                            (line + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                                    .getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private List<String> problems() throws IOException {
        return a.metrics()
                .lines()
                .filter(line -> line.startsWith("warren_problems") && !line.endsWith(" 0.0"))
                .toList();
    }
}
