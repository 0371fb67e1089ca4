// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;
import warren.control.ControlClient;
import warren.control.TrustRequest;
import warren.lab.Docker;
import warren.lab.Laptop;
import warren.lab.WarrenNode;

/// Records the state of an [OldCluster] in `systemtest/target/state`. It runs only when selected by
/// name; see `agent/src/test/resources/state/README.md`.
@Tag("root")
final class StateSampleGenerator {
    /// Has the release's own classes write the files that need an engine or a key dispute.
    private static final String OPTIONAL_FILES =
            """
            import warren.agent.store.*;

            void main() throws IOException {
                var files = new NodeFiles(StateDirectory.open(Path.of("/var/lib/warren")));
                var peer = files.load().others().getFirst().record();
                files.saveKeyOwners(Map.of(peer.content().wireguardKey(), peer.id()));
                files.enableDocker(true);
                files.enableCni(true);
            }
            """;

    /// The same for a Docker lease, an interrupted join and a node migrated from format 1.
    private static final String LATER_FILES =
            """
            import warren.agent.container.*;
            import warren.agent.invitation.Redeemer;
            import warren.agent.store.*;

            void main(String[] arguments) throws Exception {
                var files = new NodeFiles(StateDirectory.open(Path.of("/var/lib/warren")));
                var network = files.load().cluster().network();
                var leases = Class.forName("warren.agent.container.Leases");
                var create = leases.getDeclaredConstructors()[0];
                var remember = leases.getDeclaredMethod("remember", Container.class);
                var save = Redeemer.class.getDeclaredMethod("saveIdentity");
                java.lang.reflect.AccessibleObject.setAccessible(
                        new java.lang.reflect.AccessibleObject[] {create, remember, save}, true);

                var address = warren.net.IpAddress.parse("10.100.0.77");
                remember.invoke(
                        create.newInstance(files.directory(), network),
                        new Container(
                                "id", ContainerNames.of("db"), Path.of("/"), null, address, "eth0"));
                var redeemer =
                        new Redeemer(
                                new warren.agent.host.LinuxHost(null),
                                files.directory(),
                                Redeemer.parse(arguments[0]));
                save.invoke(redeemer);
                IO.println(redeemer.identity().id());
                files.allowOverlap(true);
                warren.agent.migration.Migration.run(
                        new NodeFiles(StateDirectory.open(Path.of("/run/migrated"))));
            }
            """;

    @Test
    void format1() throws IOException {
        try (OldCluster cluster = new OldCluster("4000774")) {
            cluster.form("");
            List.of(cluster.a, cluster.b, cluster.e).forEach(node -> node.stopAgent("TERM"));
            for (WarrenNode node : cluster.status.keySet()) {
                save(cluster, node, "4000774");
            }
        }
    }

    @Test
    void format2() throws IOException {
        try (OldCluster cluster = new OldCluster("3e15212")) {
            cluster.form("");
            WarrenNode node = cluster.b;
            node.ask(agent -> agent.trust(new TrustRequest("10.9.0.0/24", false)));
            node.stopAgent("TERM");
            runWithRelease(cluster, node, OPTIONAL_FILES, "");
            save(cluster, node, "3e15212");
        }
    }

    @Test
    void format2WithLaterFiles() throws IOException {
        try (OldCluster cluster = new OldCluster("110ed4d3")) {
            cluster.form("secret-rotation = 90d\n");
            WarrenNode node = cluster.b;
            node.warren("network", "create", "backend", "--internal").orFail();
            String invitation = node.warren("invite", "--uses", "3").orFail().out().strip();
            WarrenNode guest = new WarrenNode(cluster.lan.machine("guest", 5), cluster.launcher);
            guest.machine().sh("ip addr add 192.168.0.6/24 dev eth0");
            guest.startAgent();
            guest.warrenReading(invitation, "join", "-", "--name", "guest").orFail();
            node.awaitAlivePeers(2);
            ObjectNode reported = (ObjectNode) node.json("status");
            reported.put("time", Instant.now().toString()).put("invitation", invitation);
            reported.set("invitations", node.json("invite", "list"));
            reported.set("networks", node.json("network", "list"));
            cluster.status.put(node, reported);
            node.stopAgent("TERM");

            Path format1 = Path.of("../agent/src/test/resources/state/4000774/b");
            copyFiles(format1, node.machine().file("/run/migrated"));
            reported.put("pendingJoin", runWithRelease(cluster, node, LATER_FILES, invitation));
            save(cluster, node, "110ed4d3");
            copyFiles(
                    node.machine().file("/run/migrated"),
                    Path.of("target/state/110ed4d3/migrated"));
        }
    }

    @Test
    void devicesRulesAndEntryPoints() throws IOException {
        try (OldCluster cluster = new OldCluster("44c7da73")) {
            saveWithGateway(cluster, formWithGateway(cluster, ""), "44c7da73");
        }
    }

    /// The gateway also has a connected device, knows that `c` is dead, and serves a container of
    /// the ephemeral node `runner`.
    @Test
    void ephemeralNodesAndDiscovery() throws IOException {
        try (OldCluster cluster = new OldCluster("542508b9")) {
            WarrenNode gateway = formWithGateway(cluster, "discovery = warren");
            ObjectNode reported = (ObjectNode) cluster.status.get(gateway);
            reported.set("dead", cluster.status.get(cluster.c).at("/node/id"));
            Laptop laptop = new Laptop(cluster.lan.machine("laptop", 7));
            laptop.up(
                    reported.get("laptop")
                            .stringValue()
                            .replace("[Interface]", "[Interface]\nListenPort = 40000"));
            laptop.awaitPing(OldCluster.ON_A);
            WarrenNode runner = addRunner(cluster);
            String saved =
                    "cd /var/lib/warren && ls device-endpoints descriptions/* && grep DEAD absences";
            gateway.await(
                    "it has saved its files", _ -> gateway.machine().succeeds("sh", "-c", saved));

            saveWithGateway(cluster, gateway, "542508b9");
            copyFiles(
                    gateway.machine().file("/var/lib/warren/descriptions"),
                    Path.of("target/state/542508b9/gateway/descriptions"));
            runner.stopAgent("TERM");
            save(cluster, runner, "542508b9");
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
    private static WarrenNode formWithGateway(OldCluster cluster, String setting) {
        cluster.form("websocket = 443\n");
        WarrenNode seed = cluster.a;
        WarrenNode node = new WarrenNode(cluster.lan.machine("gateway", 5), cluster.launcher);
        node.machine().sh("ip addr add 192.168.0.6/24 dev eth0");
        node.configure("websocket = 443", setting);
        node.startAgent();
        String via = seed.ask(ControlClient::webSocket).url().replace("#", "/via#");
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
        reported.put("seed", seed.ask(ControlClient::status).node().id());
        reported.set("devices", node.json("device", "list"));
        cluster.status.put(node, reported);
        return node;
    }

    private static void saveWithGateway(OldCluster cluster, WarrenNode gateway, String commit)
            throws IOException {
        for (WarrenNode each : List.of(gateway, cluster.b)) {
            each.stopAgent("TERM");
            save(cluster, each, commit);
        }
        copyFiles(
                gateway.machine().file("/run/warren/backup"),
                Path.of("target/state", commit, "gateway-backup"));
    }

    private static String runWithRelease(
            OldCluster cluster, WarrenNode node, String source, String argument) {
        node.machine().write("/run/Write.java", source);
        String java = System.getProperty("java.home") + "/bin/java";
        String jars = Path.of(cluster.launcher).resolveSibling("../lib/*").toString();
        return node.machine()
                .run(java, "-cp", jars, "/run/Write.java", argument)
                .orFail()
                .out()
                .strip();
    }

    private static void save(OldCluster cluster, WarrenNode node, String commit)
            throws IOException {
        Path target = Path.of("target/state", commit, node.machine().name());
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
