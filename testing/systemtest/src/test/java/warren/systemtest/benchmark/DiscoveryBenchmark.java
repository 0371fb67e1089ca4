// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.systemtest.benchmark.Samples.residentMebibytes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.control.http.UnixHttp;
import warren.lab.Await;
import warren.lab.DockerCluster;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.DiscoveryChecks;
import warren.systemtest.Dist;

/// `./dev bench discovery`: the cost of discovery with the 5,000 containers of [SavedContainers].
@Tag("root")
final class DiscoveryBenchmark {
    private static final int ROUNDS = 30;

    @AutoClose("print")
    private final Samples samples = new Samples();

    /// Three agents know the same containers: unshared, shared, and shared and served.
    @Test
    void listAndMemory() throws IOException, InterruptedException {
        try (Lan one = new Lan();
                Lan two = new Lan();
                Lan three = new Lan()) {
            WarrenNode unshared = loneNode(one, SavedContainers.COUNT, false, "off");
            WarrenNode bystander = loneNode(two, SavedContainers.COUNT, true, "off");
            WarrenNode serving = servingNode(three, SavedContainers.COUNT);
            for (int round = 0; round < ROUNDS; round++) {
                samples.add(round == 0 ? "First list, ms" : "Later lists, ms", listMillis(serving));
                Thread.sleep(Duration.ofSeconds(2));
                if (round >= ROUNDS / 2) { // until then, the agents hold memory from their start
                    double base = residentMebibytes(unshared);
                    samples.add("RSS, nothing shared, MiB", base);
                    samples.add(
                            "RSS growth, not serving, MiB", residentMebibytes(bystander) - base);
                    samples.add("RSS growth, serving, MiB", residentMebibytes(serving) - base);
                }
            }
            assertEquals(
                    SavedContainers.COUNT,
                    JsonMapper.shared().readTree(serving.machine().file("/run/list")).size());
        }
    }

    /// From the time stamp of Docker's event until a subscriber has read the event.
    @Test
    void healthLatency() throws IOException {
        try (DockerCluster cluster = new DockerCluster(Dist.launcher())) {
            cluster.onB.run(
                    "app",
                    List.of(
                            "--network=warren",
                            "--label=warren.share=warren",
                            "--health-cmd=rm /tmp/ok || ! touch /tmp/ok",
                            "--health-interval=2s",
                            "--health-retries=1"),
                    "sleep",
                    "1d");
            restartWithContainers(cluster.a, SavedContainers.COUNT, true, "warren");
            awaitSocket(cluster.a);
            try (UnixHttp docker =
                            new UnixHttp(
                                    cluster.b.machine().file("/run/docker.sock"), Await.TIMEOUT);
                    UnixHttp warren =
                            new UnixHttp(
                                    cluster.a.machine().file(DiscoveryChecks.SOCKET),
                                    Await.TIMEOUT)) {
                BufferedReader remote = healthEvents(warren);
                remote.readLine(); // so that both streams continue with the same change
                BufferedReader local = healthEvents(docker);
                for (int round = 0; round < ROUNDS; round++) {
                    JsonNode event = JsonMapper.shared().readTree(local.readLine());
                    samples.add("Health event from Docker itself, ms", millisSince(event));
                    assertEquals(
                            event.path("Action"),
                            JsonMapper.shared().readTree(remote.readLine()).path("Action"));
                    samples.add("Health event on another host, ms", millisSince(event));
                }
            }
        }
    }

    private static double millisSince(JsonNode event) {
        return Duration.between(
                                Instant.ofEpochSecond(0, event.path("timeNano").longValue()),
                                Instant.now())
                        .toNanos()
                / 1e6;
    }

    private static BufferedReader healthEvents(UnixHttp http) throws IOException {
        String target =
                "/events?filters=" + URLEncoder.encode("{\"event\":[\"health_status\"]}", UTF_8);
        return new BufferedReader(
                new InputStreamReader(http.send("GET", target, new byte[0]).body(), UTF_8));
    }

    static WarrenNode servingNode(Lan lan, int containers) throws IOException {
        WarrenNode node = loneNode(lan, containers, true, "warren");
        awaitSocket(node);
        return node;
    }

    static double listMillis(WarrenNode node) {
        String curl =
                "LC_ALL=C curl -fsS --noproxy '*' -o /run/list -w '%{time_total}' --unix-socket ";
        return 1000
                * Double.parseDouble(
                        node.machine().sh(curl + DiscoveryChecks.SOCKET + " x/containers/json"));
    }

    private static WarrenNode loneNode(Lan lan, int containers, boolean shared, String discovery)
            throws IOException {
        WarrenNode node = Dist.node(lan, "a", 1);
        lan.gateway("out", 254);
        node.init();
        restartWithContainers(node, containers, shared, discovery);
        return node;
    }

    private static void restartWithContainers(
            WarrenNode node, int containers, boolean shared, String discovery) throws IOException {
        node.await(
                "it has claimed its addresses", agent -> !agent.status().node().blocks().isEmpty());
        node.stopAgent("TERM");
        SavedContainers.add(node, containers, shared);
        node.configure("discovery = " + discovery);
        node.startAgent();
    }

    private static void awaitSocket(WarrenNode node) {
        node.await(
                "it serves discovery",
                _ -> Files.exists(node.machine().file(DiscoveryChecks.SOCKET)));
    }
}
