// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.Attempt;
import warren.control.Message;
import warren.control.WhyResult;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;
import warren.lab.WarrenNode;
import warren.net.IpAddress;
import warren.systemtest.Dist;

/// `warren why` with real Docker containers and sockets. Each verdict is compared with `nc`.
///
///     a: proxy (front)           app (front, back)
///     b: db (back)               app (front, back), whose rule refuses the proxy
@Tag("root")
@Tag("docker")
@Tag("long")
final class WhyDockerTest {
    private static final String SERVER = "httpd -p 80; httpd -p 127.0.0.1:81; exec sleep 3000";

    @AutoClose private static DockerCluster cluster;

    @BeforeAll
    static void start() {
        cluster = new DockerCluster(Dist.launcher());
        for (String network : List.of("front", "back")) {
            cluster.a.warren("network", "create", network).orFail();
            Await.until(
                    "b has " + network,
                    () -> cluster.onB.docker("network", "inspect", network).exit() == 0);
        }
        StandInImages.busybox(cluster.onA);
        StandInImages.busybox(cluster.onB);
        run(cluster.onA, "proxy", "front", SERVER);
        run(cluster.onA, "app", "front", SERVER);
        run(cluster.onB, "app", "name=front,driver-opt=warren.allow=none", SERVER);
        run(cluster.onB, "db", "back", SERVER);
        cluster.onA.docker("network", "connect", "back", "app").orFail();
        cluster.onB.docker("network", "connect", "back", "app").orFail();
        for (WarrenNode node : List.of(cluster.a, cluster.b)) {
            node.await(
                    "all names have arrived",
                    agent ->
                            agent.containers().stream().filter(it -> !it.name().isEmpty()).count()
                                    == 6);
        }
    }

    private static void run(Docker docker, String name, String network, String script) {
        docker.docker(
                        "run",
                        "--detach",
                        "--stop-signal=KILL",
                        "--name=" + name,
                        "--network=" + network,
                        "busybox",
                        "sh",
                        "-c",
                        script)
                .orFail();
    }

    private static List<Attempt> attempts(WarrenNode on, String from, String to)
            throws IOException {
        String json = on.warren("why", from, to, "--json").orFail().out();
        return Message.read(WhyResult.class, json.getBytes(StandardCharsets.UTF_8)).attempts();
    }

    @ParameterizedTest
    @CsvSource({
        "proxy, app, 80, CONNECTED REFUSED_BY_RULE",
        "db, app, 80, CONNECTED CONNECTED",
        "app, db, 80, CONNECTED CONNECTED",
        "app, db, 81, LOCALHOST_ONLY LOCALHOST_ONLY",
        "app, proxy, 82, NOTHING_LISTENS NOTHING_LISTENS",
        "proxy, db, 80, ISOLATED"
    })
    void everyNodeGivesTheVerdictOfRealTraffic(String from, String to, String port, String outcomes)
            throws IOException {
        for (WarrenNode node : List.of(cluster.a, cluster.b)) {
            List<Attempt> attempts = attempts(node, from, to + ":" + port);

            assertEquals(
                    List.of(outcomes.split(" ")),
                    attempts.stream().map(it -> it.outcome().name()).toList());
            for (Attempt each : attempts) {
                Docker docker = each.sourceNode().equals("a") ? cluster.onA : cluster.onB;
                Command.Result real =
                        docker.exec(from, "nc", "-w", "2", each.address(), port, "-e", "true");
                assertEquals(
                        real.exit() == 0,
                        each.outcome() == Attempt.Outcome.CONNECTED,
                        each::toString);
            }
        }
    }

    @Test
    void aSidecarIsFoundFromAnotherNodeAndReceivesNoData() {
        run(
                cluster.onB,
                "exporter",
                "container:db",
                "sleep 3000 | nc -ll -p 90 -e sh -c 'wc -c >>/tmp/received'");
        awaitOutput("exporter reaches app:80", "exporter", "app:80");

        awaitOutput("app reaches exporter at db:90", "app", "exporter:90");

        Await.until("the server has counted", () -> !received().isEmpty());
        assertEquals(Set.of("0"), received());
    }

    @Test
    void onlyTheReplicaThatHasTheSidecarIsTried() throws IOException {
        run(cluster.onB, "probe", "container:app", "exec httpd -f -p 91");
        awaitOutput("db reaches probe at app:91", "db", "probe:91");

        assertEquals(
                List.of("b"),
                attempts(cluster.a, "db", "probe:91").stream().map(Attempt::node).toList());
    }

    @Test
    void theResetForAnUnusedAddressIsNotTakenForAClosedPort() {
        IpAddress db = IpAddress.parse(cluster.onB.address("db", "back"));
        IpAddress unused = IpAddress.v4((int) db.low() + 4);

        awaitOutput("b has no container with the address " + unused, "db", unused + ":80");
    }

    private static Set<String> received() {
        return Set.copyOf(
                cluster.onB.exec("exporter", "cat", "/tmp/received").out().lines().toList());
    }

    @Test
    void containersOnOtherNetworksAreRecognised() {
        run(cluster.onB, "on-host", "host", "exec sleep 3000");
        run(cluster.onB, "plain", "none", "exec sleep 3000");

        awaitOutput("b and proxy share no network", "on-host", "proxy:80");
        awaitOutput("on-host cannot resolve the name proxy", "on-host", "proxy:80");
        awaitOutput("plain runs on b, but is on no Warren network", "proxy", "plain:80");
    }

    @Test
    void theAdviceConnectsAComposeServiceThatLacksItsNetwork() {
        cluster.onB
                .docker(
                        "run",
                        "--detach",
                        "--stop-signal=KILL",
                        "--name=shop-mail-1",
                        "--label=com.docker.compose.project=shop",
                        "--label=com.docker.compose.service=mail",
                        "--label=com.docker.compose.oneoff=False",
                        "busybox",
                        "sh",
                        "-c",
                        SERVER)
                .orFail();
        String connect =
                "docker network connect --alias mail --driver-opt warren.allow=%s shop-mail-1";
        awaitOutput(connect.formatted("CLIENT:80 warren"), "a", "mail:80");
        awaitOutput("give shop-mail-1 and proxy a network of their own", "mail", "proxy:80");

        cluster.onB.docker("network", "connect", "front", "shop-mail-1").orFail();
        awaitOutput("shop-mail-1 runs on b, but lacks the name mail", "proxy", "mail:80");

        cluster.onB.docker("network", "disconnect", "front", "shop-mail-1").orFail();
        String create = "warren network create --internal proxy-shop-mail-1";
        String server = connect.formatted("proxy:80 proxy-shop-mail-1");
        awaitOutput(create + " && " + server, "proxy", "mail:80");
        cluster.b.warren(arguments(create)).orFail();
        cluster.onB.docker(arguments(server)).orFail();

        String client =
                "docker network connect --driver-opt warren.allow=none proxy-shop-mail-1 proxy";
        awaitOutput(client, "proxy", "mail:80");
        cluster.a.warren(arguments(create)).orFail();
        cluster.onA.docker(arguments(client)).orFail();
        try {
            awaitOutput("proxy reaches mail:80", "proxy", "mail:80");
            awaitOutput("the access rule of proxy refuses", "mail", "proxy:80");
            awaitOutput("share no network", "mail", "app:80");
        } finally {
            cluster.onA.docker("network", "disconnect", "proxy-shop-mail-1", "proxy").orFail();
        }
    }

    @Test
    void theAdviceGivesNoExternalAccessToAContainerOnAnInternalBridge() {
        cluster.onB.docker("network", "create", "--internal", "sealed").orFail();
        run(cluster.onB, "vault", "sealed", SERVER);
        run(cluster.onB, "public", "warren", SERVER);

        awaitOutput("warren network create --internal vault-public", "vault", "public:80");
        awaitOutput("warren network create --internal public-vault", "public", "vault:80");
    }

    /// The words of a command after the program's name.
    private static String[] arguments(String command) {
        return command.substring(command.indexOf(' ') + 1).split(" ");
    }

    @Test
    void aFirewallAtOnePortIsToldFromAFirewallThatDropsPings() {
        withRule(
                cluster.onB,
                "db",
                "tcp dport 80 drop",
                () ->
                        awaitOutput(
                                "something blocks port 80/tcp between app and db", "app", "db:80"));
        withRule(
                cluster.onB,
                "db",
                "meta l4proto icmp drop",
                () -> {
                    String output = cluster.a.warren("why", "app", "db:80").orFail().out();
                    assertTrue(
                            output.startsWith("app reaches db:80\n") && !output.contains("problem"),
                            output);
                });
    }

    @ParameterizedTest
    @CsvSource({
        "vpn, nft 'table inet kill { chain out { type filter hook output priority 0; ip daddr ADDRESS drop; }; }'",
        "routed, ip route add blackhole ADDRESS"
    })
    void aClientThatStopsItsOwnPacketsIsBlamed(String client, String fault) {
        run(cluster.onA, client, "back", SERVER);
        awaitOutput(client + " reaches db:80", client, "db:80");
        cluster.onA
                .machine()
                .sh(
                        "nsenter --net=%s %s"
                                .formatted(
                                        cluster.onA.inspect(
                                                client, "{{.NetworkSettings.SandboxKey}}"),
                                        fault.replace(
                                                "ADDRESS", cluster.onB.address("db", "back"))));

        for (String to : List.of("db", "db:80")) {
            awaitOutput("the routes inside " + client + " stop packets to db", client, to);
        }
    }

    @Test
    void brokenDnsFailsAConnectionByName() {
        withRule(
                cluster.onB,
                "db",
                "iifname lo drop",
                () -> awaitOutput("db reaches app:80 by address, but not by name", "db", "app:80"));
    }

    @Test
    void theContainersOwnFilesDecideWhatANameMeans() {
        run(
                cluster.onB,
                "pinned",
                "back",
                "echo %s app legacy >>/etc/hosts; echo 10.100.255.9 gone >>/etc/hosts; echo nameserver 192.0.2.53 >/etc/resolv.conf; exec sleep 3000"
                        .formatted(cluster.onB.address("db", "back")));

        awaitOutput(
                "pinned reaches legacy:80\n  - /etc/hosts in pinned gives", "pinned", "legacy:80");
        awaitOutput("nothing listens on port 82/tcp of db", "pinned", "app:82");
        awaitOutput("cannot test whether pinned reaches localhost:80", "pinned", "localhost:80");
        awaitOutput("gives gone the address 10.100.255.9, which no node owns", "pinned", "gone:80");
        awaitOutput("localhost is pinned itself", "pinned", "localhost:80");
        awaitOutput("pinned reaches db:80 by address, but not by name", "pinned", "db:80");
    }

    @Test
    void aFullNameIsAlsoTriedOverIpv6() {
        run(cluster.onB, "old", "back", "exec httpd -f -p 0.0.0.0:80");

        awaitOutput("an IPv6 address, which fails", "db", "old.warren.internal:80");
        assertFalse(cluster.a.warren("why", "db", "old:80").orFail().out().contains("IPv6"));
    }

    @Test
    void anIpv6OnlyServerIsReachedByItsFullName() {
        cluster.onB
                .docker(
                        "run",
                        "--detach",
                        "--stop-signal=KILL",
                        "--name=modern",
                        "--network=back",
                        "--sysctl=net.ipv6.bindv6only=1",
                        "busybox",
                        "httpd",
                        "-f",
                        "-p",
                        "[::]:80")
                .orFail();
        awaitOutput("db reaches modern.warren.internal:80", "db", "modern.warren.internal:80");
        awaitOutput("db does not reach modern:80", "db", "modern:80");
    }

    @Test
    void aPublishedPortIsToldFromAClosedPortOfTheHost() {
        cluster.onB
                .docker(
                        "run",
                        "--detach",
                        "--stop-signal=KILL",
                        "--name=published",
                        "--network=warren",
                        "--publish=8080:80",
                        "--publish=8081:81",
                        "busybox",
                        "sh",
                        "-c",
                        SERVER)
                .orFail();
        awaitOutput("a reaches b:8080", "a", "b:8080");
        awaitOutput("docker ps --filter publish=8081", "a", "b:8081");
        assertEquals(
                "published",
                cluster.onB
                        .docker("ps", "--filter", "publish=8081", "--format={{.Names}}")
                        .out()
                        .strip());
        awaitOutput("add 8082 to `serve`", "a", "b:8082");
    }

    @Test
    void aNameOnAnOrdinaryDockerNetworkIsNotTried() {
        cluster.onB.docker("network", "create", "ordinary").orFail();
        run(cluster.onB, "cache", "ordinary", SERVER);
        run(cluster.onB, "both", "back", SERVER);
        cluster.onB.docker("network", "connect", "ordinary", "both").orFail();

        Await.until(
                "why says so",
                () ->
                        cluster.b
                                .warren("why", "both", "cache:80")
                                .out()
                                .contains("leads to a container on an ordinary Docker network"));
    }

    @Test
    void aPausedStoppedOrRestartingContainerIsNamedAsSuch() {
        run(cluster.onB, "idle", "front", SERVER);
        cluster.onB.docker("pause", "idle").orFail();
        awaitOutput("proxy connects to idle:80, but transfers hang", "proxy", "idle:80");
        awaitOutput("docker unpause idle", "proxy", "idle:80");

        cluster.onB.docker("unpause", "idle").orFail();
        cluster.onB.docker("stop", "idle").orFail();
        awaitOutput("idle is stopped on b", "proxy", "idle:80");
        awaitOutput("idle is stopped on b", "idle", "proxy:80");

        cluster.onB
                .docker(
                        "run",
                        "--detach",
                        "--restart=always",
                        "--name=crash",
                        "--network=front",
                        "busybox",
                        "sh",
                        "-c",
                        "exit 1")
                .orFail();
        awaitOutput("crash keeps restarting on b", "proxy", "crash:80");
        cluster.onB.docker("rm", "--force", "crash").orFail();
    }

    @Test
    void aStoppedContainerIsFoundByItsAlias() {
        run(cluster.onB, "shop-store-1", "name=front,alias=store", SERVER);
        cluster.onB.docker("stop", "shop-store-1").orFail();

        awaitOutput("shop-store-1 is stopped on b", "proxy", "store:80");
        awaitOutput("docker start shop-store-1", "db", "store:80"); // the source is on another node
        awaitOutput("docker start shop-store-1", "store", "proxy:80");
    }

    private static void withRule(Docker docker, String container, String rule, Runnable test) {
        String nft =
                "nsenter --net="
                        + docker.inspect(container, "{{.NetworkSettings.SandboxKey}}")
                        + " nft ";
        docker.machine()
                .sh(
                        nft
                                + "'table inet own { chain own { type filter hook input priority 0; "
                                + rule
                                + "; }; }'");
        try {
            test.run();
        } finally {
            docker.machine().sh(nft + "delete table inet own");
        }
    }

    /// Docker reports a new container to the agent a moment after it has started.
    private static void awaitOutput(String text, String from, String to) {
        Supplier<String> output = () -> cluster.a.warren("why", from, to).toString();
        Await.until("why says: " + text, Await.TIMEOUT, () -> output.get().contains(text), output);
    }
}
