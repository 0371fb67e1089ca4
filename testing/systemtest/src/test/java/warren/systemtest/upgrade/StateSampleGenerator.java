// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;
import warren.lab.AgentCalls;
import warren.lab.Docker;
import warren.lab.Fixtures;
import warren.lab.Laptop;
import warren.lab.WarrenNode;

/// Records the state of an [OldCluster] in `testing/systemtest/target/state`. It runs only when
/// selected by name; see `agent/src/test/resources/state/README.md`.
@Tag("root")
final class StateSampleGenerator {
    private static final String RELEASE = Fixtures.LAST_RELEASE;
    private static final Path TARGET = Path.of("target/state", RELEASE);

    /// The gateway also has a connected device, knows that `c` is dead, and serves a container of
    /// the ephemeral node `runner`. Its container `api` uses a stable address.
    @Test
    void record() throws IOException {
        try (OldCluster cluster = new OldCluster(RELEASE)) {
            WarrenNode gateway = formWithGateway(cluster);
            ObjectNode reported = (ObjectNode) cluster.status.get(gateway);
            reported.set("dead", cluster.status.get(cluster.c).at("/node/id"));
            Laptop laptop = new Laptop(cluster.lan.machine("laptop", 7));
            laptop.up(
                    reported.get("laptop")
                            .stringValue()
                            .replace("[Interface]", "[Interface]\nListenPort = 40000"));
            laptop.awaitPing(OldCluster.ON_A);
            String stable = "cache.vip.warren.internal";
            reported.put(
                    "stable",
                    gateway.inContainer("api", "dig", "+short", "@169.254.1.1", stable)
                            .orFail()
                            .out()
                            .strip());
            WarrenNode runner = addRunner(cluster);
            String saved =
                    "cd /var/lib/warren && ls device-endpoints descriptions/* && grep DEAD absences";
            gateway.await(
                    "it has saved its files", _ -> gateway.machine().succeeds("sh", "-c", saved));

            saveWithGateway(cluster, gateway);
            copyFiles(
                    gateway.machine().file("/var/lib/warren/descriptions"),
                    TARGET.resolve("gateway/descriptions"));
            runner.stopAgent("TERM");
            save(cluster, runner);
        }
    }

    /// Its shared container `shop` still waits for its first health check.
    private static WarrenNode addRunner(OldCluster cluster) {
        WarrenNode node = new WarrenNode(cluster.lan.machine("runner", 6), cluster.launcher);
        node.machine().sh("ip addr add 192.168.0.7/24 dev eth0");
        Docker docker = new Docker(node.machine());
        docker.start();
        node.startAgent();
        String join = "join - --name runner --ephemeral --forget-after 2h";
        node.warrenReading(cluster.a.invitation(), join.split(" ")).orFail();
        node.warren("docker", "enable").orFail();
        docker.run(
                "shop",
                List.of(
                        "--network=warren",
                        "--label=warren.share=traefik",
                        "--label=traefik.enable=true",
                        "--health-cmd=true",
                        "--health-interval=1h"),
                "sleep",
                "inf");
        ObjectNode reported = (ObjectNode) node.json("status");
        reported.put("shared", docker.inspect("shop", "{{.Id}}").substring(0, 12));
        cluster.status.put(node, reported);
        return node;
    }

    /// `gateway` is an entry point with two devices. It joins at a URL that is in no record, and
    /// exchanges a grant with `a` in each direction.
    private static WarrenNode formWithGateway(OldCluster cluster) {
        cluster.form("websocket = 443\n");
        WarrenNode seed = cluster.a;
        WarrenNode node = new WarrenNode(cluster.lan.machine("gateway", 5), cluster.launcher);
        node.machine().sh("ip addr add 192.168.0.6/24 dev eth0");
        node.configure("websocket = 443", "discovery = warren");
        node.startAgent();
        String via = seed.ask(AgentCalls::webSocket).url().replace("#", "/via#");
        node.warrenReading(seed.invitation(), "join", "-", "--name", "gateway", "--via", via)
                .orFail();
        node.awaitAlivePeers(2);
        node.warren("network", "create", "backend").orFail();
        node.container("api", "10.100.0.7", "cache,*:8080");
        seed.container("cache", "10.100.0.8", "api");
        node.awaitPing("api", "10.100.0.8");
        seed.awaitPing("cache", "10.100.0.7");
        String laptop = node.warren("device", "add", "laptop").orFail().out();
        node.warren("device", "add", "phone", "--network", "backend", "--ttl", "8h").orFail();

        ObjectNode reported = (ObjectNode) node.json("status");
        reported.put("time", Instant.now().toString()).put("via", via).put("laptop", laptop);
        reported.put("seed", seed.ask(AgentCalls::status).node().id());
        reported.set("devices", node.json("device", "list"));
        cluster.status.put(node, reported);
        return node;
    }

    private static void saveWithGateway(OldCluster cluster, WarrenNode gateway) throws IOException {
        for (WarrenNode each : List.of(gateway, cluster.b)) {
            each.stopAgent("TERM");
            save(cluster, each);
        }
        copyFiles(gateway.machine().file("/run/warren/backup"), TARGET.resolve("gateway-backup"));
    }

    private static void save(OldCluster cluster, WarrenNode node) throws IOException {
        Path target = TARGET.resolve(node.machine().name());
        copyFiles(node.machine().file("/var/lib/warren"), target);
        Files.writeString(
                Path.of(target + "-status.json"), cluster.status.get(node).toPrettyString() + "\n");
    }

    private static void copyFiles(Path source, Path target) throws IOException {
        Files.createDirectories(target);
        try (Stream<Path> files = Files.list(source)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.write(target.resolve(file.getFileName()), Files.readAllBytes(file));
            }
        }
    }
}
