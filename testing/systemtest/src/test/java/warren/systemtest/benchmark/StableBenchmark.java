// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import warren.control.TrustRequest;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;
import warren.systemtest.Dist;
import warren.systemtest.Paths;

/// `./dev bench stable`: a stable address compared with its replica's own address. The nodes use
/// VXLAN, whose speed shows the translation's cost most.
@Tag("root")
final class StableBenchmark {
    private static final int ROUNDS = 15;

    private static final int CONNECTIONS = 4000;
    private static final String REPLICA = "10.100.0.2";
    private static final String THROUGHPUT = "Stable throughput, % of direct";
    private static final String CONNECTION_RATE = "Stable connections, % of direct";

    @AutoClose("print")
    private final Samples samples = new Samples();

    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode a = Dist.node(lan, "a", 1);
    private final WarrenNode b = Dist.node(lan, "b", 2);

    @BeforeEach
    void twoNodes() {
        a.init();
        b.join(a);
        List.of(a, b)
                .forEach(
                        node ->
                                node.ask(
                                        agent ->
                                                agent.trust(
                                                        new TrustRequest("10.9.0.0/24", false))));
        Paths.await(a, "b", "vxlan");
        b.container("app", REPLICA);
    }

    private String addClient(String name) {
        a.container(name, null);
        return a.inContainer(name, "dig", "+short", "@169.254.1.1", "app.vip.warren.internal")
                .orFail()
                .out()
                .strip();
    }

    private static NetworkNamespace open(WarrenNode node, String container) throws IOException {
        return NetworkNamespace.open(node.machine().file("/run/netns/" + container));
    }

    /// The direct client has never asked for a stable address, so it has no rule.
    @Test
    void speed() throws IOException {
        a.container("direct", null);
        String stable = addClient("stable");
        a.awaitPing("stable", stable);
        b.machine()
                .start(
                        b.machine().file("/run/iperf.log"),
                        "ip",
                        "netns",
                        "exec",
                        "app",
                        "iperf3",
                        "-s");
        Await.until(
                "iperf3 listens",
                () -> b.inContainer("app", "ss", "-Hltn").out().contains(":5201"));
        try (NetworkNamespace replica = open(b, "app");
                ServerSocket server = replica.run(() -> new ServerSocket(80, 1000))) {
            for (int round = 0; round < ROUNDS; round++) {
                double before = gigabits("direct", REPLICA);
                double translated = gigabits("stable", stable);
                double direct = (before + gigabits("direct", REPLICA)) / 2;
                samples.add("Direct throughput, Gbit/s", direct);
                samples.add(THROUGHPUT, 100 * translated / direct);

                before = connectionsPerSecond("direct", REPLICA, server);
                translated = connectionsPerSecond("stable", stable, server);
                direct = (before + connectionsPerSecond("direct", REPLICA, server)) / 2;
                samples.add("Direct connections per second", direct);
                samples.add(CONNECTION_RATE, 100 * translated / direct);
            }
        }
        assertTrue(samples.median(THROUGHPUT) >= 95, "the throughput is below its target");
        assertTrue(
                samples.median(CONNECTION_RATE) >= 90, "the connection rate is below its target");
    }

    private double gigabits(String client, String address) {
        String json =
                a.inContainer(client, "iperf3", "--json", "--time", "1", "--client", address)
                        .orFail()
                        .out();
        return JsonMapper.shared()
                        .readTree(json)
                        .requiredAt("/end/sum_received/bits_per_second")
                        .asDouble()
                / 1e9;
    }

    /// Each connection ends with a reset, so that no port stays in use.
    private double connectionsPerSecond(String client, String address, ServerSocket server)
            throws IOException {
        try (NetworkNamespace namespace = open(a, client)) {
            return namespace.run(
                    () -> {
                        long start = System.nanoTime();
                        for (int i = 0; i < CONNECTIONS; i++) {
                            try (Socket _ = new Socket(address, 80);
                                    Socket accepted = server.accept()) {
                                accepted.setSoLinger(true, 0);
                            }
                        }
                        return CONNECTIONS * 1e9 / (System.nanoTime() - start);
                    });
        }
    }
}
