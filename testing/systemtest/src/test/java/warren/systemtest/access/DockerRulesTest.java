// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// The ways in which a Docker container gets its access rule, and keeps it. The servers are on node
/// b, and the clients `web` and `guest` on node a.
@Tag("root")
@Tag("docker")
final class DockerRulesTest {
    private static final String PORT = "5432/tcp";
    private static final String OPTION = "--network=name=warren,driver-opt=warren.allow=web:5432";

    @AutoClose private static DockerCluster cluster;
    private static Path web;
    private static Path guest;

    @BeforeAll
    static void start() {
        cluster = new DockerCluster(Dist.launcher());
        run(cluster.onA, "web", "--network=warren").orFail();
        run(cluster.onA, "guest", "--network=warren").orFail();
        web = cluster.onA.namespace("web");
        guest = cluster.onA.namespace("guest");
    }

    private static Command.Result run(Docker docker, String name, String... options) {
        List<String> all =
                new ArrayList<>(List.of("--detach", "--name=" + name, "--stop-signal=KILL"));
        all.addAll(List.of(options));
        return docker.runAttached(all, "/usr/bin/sleep", "3000");
    }

    private static void docker(String... arguments) {
        cluster.onB.docker(arguments).orFail();
    }

    private static List<String> addresses(String server) {
        return List.of(
                cluster.onB.address(server, "warren"),
                cluster.onB.inspect(
                        server, "{{.NetworkSettings.Networks.warren.GlobalIPv6Address}}"));
    }

    private static void awaitOpen(Path client, String server) {
        for (String address : addresses(server)) {
            Await.until(
                    client + " reaches " + server, () -> PortProbe.responds(client, address, PORT));
        }
    }

    private static void assertClosed(Path client, String server) {
        assertEquals(
                List.of(),
                addresses(server).parallelStream()
                        .filter(it -> PortProbe.responds(client, it, PORT))
                        .toList());
    }

    private static void assertAdmitsOnlyWeb(String server) {
        awaitOpen(web, server);
        assertClosed(guest, server);
    }

    @Test
    void aLabelIsEnforcedUnlessTheOptionOverridesIt() {
        run(cluster.onB, "labelled", "--network=warren", "--label=warren.allow=web:5432").orFail();
        run(cluster.onB, "both", OPTION, "--label=warren.allow=*").orFail();

        assertAdmitsOnlyWeb("labelled");
        assertAdmitsOnlyWeb("both");
        String list = cluster.a.warren("containers").out();
        assertTrue(list.matches("(?s).*labelled[^\\n]*web:5432.*"), list);
    }

    @Test
    void aReconnectedContainerKeepsItsRuleUntilItIsLifted() {
        run(cluster.onB, "db", OPTION).orFail();
        awaitOpen(web, "db");

        docker("network", "disconnect", "warren", "db");
        docker("network", "connect", "warren", "db");
        assertAdmitsOnlyWeb("db");

        docker("stop", "db");
        cluster.b.stopAgent("KILL");
        cluster.b.startAgent();
        docker("network", "connect", "warren", "db");
        docker("start", "db");
        assertAdmitsOnlyWeb("db");

        docker("network", "disconnect", "warren", "db");
        docker("network", "connect", "--driver-opt=warren.allow=*", "warren", "db");
        awaitOpen(guest, "db");

        String id = cluster.onB.inspect("db", "{{.Id}}");
        docker("rm", "--force", "db");
        Await.until(
                "the rule is forgotten",
                () ->
                        !cluster.b
                                .machine()
                                .sh("cat /var/lib/warren/docker-rules || true")
                                .contains(id));
    }

    /// Compose does the same when the definition of a network that it manages has changed.
    @Test
    void aContainerKeepsItsRuleOnARecreatedNetwork() {
        String[] create = {
            "network",
            "create",
            "--driver=warren",
            "--ipam-driver=warren",
            "--subnet=10.100.200.0/24",
            "shop"
        };
        docker(create);
        run(cluster.onB, "store", "--network=name=shop,driver-opt=warren.allow=till:80").orFail();
        docker("stop", "store");
        docker("network", "disconnect", "shop", "store");
        docker("network", "rm", "shop");
        docker(create);
        docker("network", "connect", "shop", "store");
        docker("start", "store");

        Await.until(
                "the rule is back", () -> cluster.b.warren("containers").out().contains("till:80"));
    }

    @Test
    void aMisspeltKeyStopsOrClosesTheContainer() {
        Command.Result refused =
                run(cluster.onB, "bare", "--network=name=warren,driver-opt=allow=web:5432");
        assertTrue(
                refused.exit() != 0 && refused.err().contains("unknown option \"allow\""),
                refused::toString);

        run(cluster.onB, "typo", "--network=warren", "--label=warren.alow=web").orFail();
        cluster.b.awaitProblem("container typo accepts no connections");
        assertClosed(web, "typo");
        docker("rm", "--force", "typo");
    }

    @Test
    void aRuleInAnAnnotationClosesTheContainer() {
        run(cluster.onB, "noted", "--network=warren", "--annotation=warren.allow=web").orFail();
        cluster.b.awaitProblem("must be a label, not an annotation");
        assertClosed(guest, "noted");
        docker("rm", "--force", "noted");
    }

    @Test
    void aRuleInANetworksLabelsClosesItsContainers() {
        docker(
                "network",
                "create",
                "--driver=warren",
                "--ipam-driver=warren",
                "--subnet=10.100.202.0/24",
                "--label=warren.allow=web",
                "tagged");
        run(cluster.onB, "member", "--network=tagged").orFail();

        cluster.b.awaitProblem("its network tagged has the label warren.allow");
        String list = cluster.b.warren("containers").out();
        assertTrue(list.matches("(?s).*member[^\\n]*none.*"), list);
        docker("rm", "--force", "member");
        docker("network", "rm", "tagged");
    }

    @Test
    void anotherDockerNetworkOnAnInternalSubnetHasNoExternalAccess() {
        String subnet = "--subnet=10.100.201.0/24";
        cluster.b.warren("network", "create", "--internal", subnet, "sealed").orFail();
        docker("network", "create", "--driver=warren", "--ipam-driver=warren", subnet, "manual");
        run(cluster.onB, "inside", "--network=manual").orFail();

        assertEquals("", cluster.onB.sh("inside", "ip route show default"));
        docker("rm", "--force", "inside");
        docker("network", "rm", "manual");
    }

    @Test
    void aClientThatResolvesANewContainerLosesNoDatagram() {
        for (String label : List.of("other=x", "warren.allow=web:8125")) {
            for (Docker docker : List.of(cluster.onA, cluster.onB)) {
                run(docker, "statsd", "--network=warren", "--label=" + label).orFail();
                cluster.onA.exec("web", "bash", "-c", "echo x >/dev/udp/statsd/8125").orFail();
                assertEquals(
                        List.of("1"),
                        Manual.find(
                                "UdpNoPorts +(\\d+)", docker.sh("statsd", "nstat -asz UdpNoPorts")),
                        label);
                docker.docker("rm", "--force", "statsd").orFail();
                Await.until(
                        "the name is gone",
                        () -> !cluster.a.warren("containers").out().contains("statsd"));
            }
        }
    }

    /// Docker's driver calls still reach an agent that cannot use Docker's API.
    @Test
    @Tag("long")
    void anUninspectedContainerIsClosedButCanConnect() {
        cluster.b.stopAgent("KILL");
        cluster.b.configure("docker-socket = /run/missing.sock");
        cluster.b.startAgent();
        try {
            run(cluster.onB, "plain", "--network=warren").orFail();
            String webAddress = cluster.onA.address("web", "warren");
            Await.until(
                    "plain reaches web",
                    () -> PortProbe.responds(cluster.onB.namespace("plain"), webAddress, PORT));
            assertClosed(web, "plain");
            cluster.b.awaitProblem(addresses("plain").getFirst() + " accepts no connections");

            cluster.b.stopAgent("KILL");
            cluster.b.startAgent();
            assertClosed(web, "plain");
        } finally {
            cluster.b.stopAgent("KILL");
            cluster.b.configure();
            cluster.b.startAgent();
        }
        awaitOpen(web, "plain");
        assertFalse(cluster.b.warren("status").out().contains("accepts no connections"));
    }
}
