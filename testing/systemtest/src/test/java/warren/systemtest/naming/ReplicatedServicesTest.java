// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.systemtest.naming.ShopStack.commands;
import static warren.systemtest.naming.ShopStack.replicas;
import static warren.systemtest.naming.ShopStack.run;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.Scenario;
import warren.lab.StandInImages;
import warren.systemtest.DiscoveryChecks;
import warren.systemtest.Manual;

/// Real Docker, Compose, Traefik, nginx, Prometheus and etcd on the three hosts of [ShopStack].
@Tag("root")
@Tag("long")
@Tag("docker")
@Scenario
@Tag("scalable")
final class ReplicatedServicesTest {
    /// Four cover both kinds of update on both hosts.
    private static final int UPDATES = Integer.getInteger("warren.updates", 4);

    private static final String SHOP = "shop.test";
    private static final String DOCKER = "docker -H unix://" + DiscoveryChecks.SOCKET;

    @AutoClose private static ShopStack stack;
    private static Docker a;
    private static Docker b;
    private static Docker c;

    @BeforeAll
    static void start() throws IOException {
        stack = new ShopStack();
        stack.start();
        a = stack.cluster.onA;
        b = stack.cluster.onB;
        c = stack.onC;
    }

    /// Starts a shared server for the host name `route`. It answers with its name, and ignores
    /// signals.
    private static void serve(Docker host, String name, String route, int port, String options) {
        run(
                host,
                """
                docker run --detach --name %1$s --label warren.share=traefik %4$s \\
                    --label 'traefik.http.routers.%2$s.rule=Host(`%2$s`)' \\
                    --label traefik.http.services.%2$s.loadbalancer.server.port=%3$d \\
                    busybox sh -c 'echo %1$s >/tmp/index.html; httpd -p %3$d -h /tmp; exec sleep 1d'
                """
                        .formatted(name, route, port, options));
    }

    @Test
    @Order(1)
    void traefikReachesReplicasASidecarAndAProtectedContainer() throws IOException {
        stack.awaitRoute(SHOP, replicas(a, b));
        assertTrue(run(a, commands("Run it", 2)).contains("version 1"));
        String large = "0123456789".repeat(1200);
        serve(
                c,
                "sole",
                "sole",
                80,
                "--network front --label traefik.http.routers.sole.middlewares=large --label traefik.http.middlewares.large.headers.customresponseheaders.Large="
                        + large);
        serve(c, "sidecar", "sidecar", 81, "--network container:sole");
        serve(
                b,
                "protected",
                "protected",
                80,
                "--network 'name=front,driver-opt=warren.allow=proxy traefik2'");
        List.of("sole", "sidecar", "protected").forEach(it -> stack.awaitRoute(it, Set.of(it)));
        assertEquals(Set.of("failed"), stack.repliesThrough("protected", "protected"));
        assertEquals(
                List.of(large),
                Manual.find("Large: (\\d+)", run(a, "curl -fsi -H 'Host: sole' 127.0.0.1:8080")));
    }

    @Test
    @Order(2)
    void unprivilegedPrometheusScrapesBothReplicas() throws IOException {
        assertEquals("65534", a.sh("shop-prometheus-1", "id -u"));
        String query = commands("Run it", 3).strip() + " || true";
        Await.until(
                "both are scraped",
                Await.TIMEOUT,
                () ->
                        Set.copyOf(Manual.find("\"node\":\"(\\w)\"", run(a, query)))
                                .equals(Set.of("a", "b")),
                () -> run(a, "docker compose logs prometheus"));
    }

    @Test
    @Order(3)
    void nothingElseIsRevealed() {
        serve(
                b,
                "hidden-large",
                "x",
                80,
                "--network front --label traefik.x=" + "x".repeat(17_000));
        serve(b, "hidden-network", "y", 80, "--network back");
        serve(
                b,
                "hidden-off",
                "z",
                80,
                "--network front --label warren.share=off --label warren.shar=x");
        run(
                b,
                "docker run --detach --name metrics --network front --label warren.share=warren --expose 80 --label note=hidden --env PASSWORD=hidden --volume /run/hidden:/hidden busybox httpd -f -r hidden; docker network connect bridge metrics");
        stack.cluster.b.awaitProblem("hidden-large is not shared");
        stack.cluster.b.awaitProblem("has the label warren.shar,");
        Await.until(
                "the last container is listed", () -> run(a, DOCKER + " ps").contains("metrics"));
        String all =
                run(
                        a,
                        "%1$s inspect $(%1$s ps --all --quiet); for route in containers/json networks info; do curl -fsS --unix-socket %2$s x/$route; done"
                                .formatted(DOCKER, DiscoveryChecks.SOCKET));
        assertEquals(
                List.of(), Manual.find("(hidden|shop-db|\"back\"|172[.]17[.]|/app|VERSION)", all));
        assertTrue(run(a, "! " + DOCKER + " rm --force metrics 2>&1").contains("read-only"));
        run(b, "docker rm --force metrics protected hidden-large hidden-network hidden-off");
        stack.cluster.b.awaitHealthy();
    }

    @Test
    @Order(4)
    void onlyReadyReplicasGetRequests() {
        String options = "--network front --network-alias web";
        serve(b, "steady", "web", 80, options);
        serve(
                c,
                "moody",
                "web",
                80,
                options
                        + " --health-cmd 'test -e /tmp/ok' --health-interval 1s --health-retries 1 --health-start-period 1h --stop-timeout 3600");
        awaitMoody("starting");
        run(c, "docker exec moody touch /tmp/ok");
        awaitMoody("ready");
        run(c, "docker kill --signal HUP moody; docker exec moody rm /tmp/ok");
        awaitMoody("unhealthy");
        run(c, "docker exec moody touch /tmp/ok");
        awaitMoody("ready");
        run(c, "docker pause moody");
        awaitMoody("paused");
        run(c, "docker unpause moody");
        awaitMoody("ready");
        run(c, "docker kill --signal TERM moody");
        awaitMoody("stopping");
        run(b, "docker rm --force steady");
        stack.awaitAddresses("web", c.address("moody", "front"));
        run(c, "docker rm --force moody");
    }

    private static void awaitMoody(String state) {
        DiscoveryChecks.awaitReadiness(stack.cluster.a, "moody", state);
        String[] both = {b.address("steady", "front"), c.address("moody", "front")};
        boolean ready = state.equals("ready");
        stack.awaitAddresses("web.all.warren.internal", both);
        stack.awaitAddresses("web", Arrays.copyOf(both, ready ? 2 : 1));
        stack.awaitAddresses("web.nearest.warren.internal", Arrays.copyOf(both, ready ? 2 : 1));
        stack.awaitRoute("web", ready ? Set.of("steady", "moody") : Set.of("steady"));
    }

    @Test
    @Order(5)
    void nearestPrefersTheClientsHost() {
        stack.awaitAddresses("app.nearest.warren.internal", a.address("shop-app-1", "front"));
    }

    /// A member is healthy only with a quorum, and starts only after it has found itself under the
    /// common name.
    @Test
    @Order(5)
    void etcdStartsWithALateMember() {
        String member =
                """
                docker run --detach --name etcd%1$d --network front --network-alias etcd \\
                    --volume /tmp --label warren.replica=true \\
                    --health-cmd 'wget -qO- 127.0.0.1:2379/health | grep true' --health-interval 2s \\
                    --health-start-period 1h --restart on-failure etcd sh -c '
                    until nslookup -type=a etcd | grep -qwF "$(hostname -i | grep -o "10[.]100[.0-9]*")"; do sleep 1; done
                    exec etcd --name %1$d --listen-peer-urls http://0.0.0.0:2380 \\
                        --initial-advertise-peer-urls http://etcd%1$d:2380 \\
                        --initial-cluster 0=http://etcd0:2380,1=http://etcd1:2380,2=http://etcd2:2380'
                """;
        stack.hosts().forEach(StandInImages::etcd);
        run(a, member.formatted(0));
        run(b, member.formatted(1));
        List.of("etcd0", "etcd1")
                .forEach(it -> DiscoveryChecks.awaitReadiness(stack.c, it, "ready"));
        run(c, member.formatted(2));
        DiscoveryChecks.awaitReadiness(stack.cluster.a, "etcd2", "ready");
        stack.hosts()
                .forEach(
                        it ->
                                run(
                                        it,
                                        "docker rm --force --volumes $(docker ps --quiet --filter name=etcd)"));
    }

    /// Half of the updates start the new replica first, and half let Compose recreate the old one.
    @Test
    @Order(6)
    void rollingUpdatesLoseNoRequest() throws IOException {
        List<String> methods =
                List.of(
                        commands("Update it", 0),
                        "VERSION=2 "
                                + Manual.shellBlocks(
                                                Manual.section(
                                                        "docs/guides/services.md",
                                                        "Rolling updates"))
                                        .getLast());
        try (var requests =
                new SteadyRequests(
                        a,
                        "front",
                        "proxy/" + SHOP,
                        "traefik2/" + SHOP,
                        "nginx/" + SHOP,
                        "app/" + SHOP)) {
            for (int i = 0; i < UPDATES; i++) {
                run(
                        i % 2 == 0 ? a : b,
                        methods.get(i / 2 % 2).replace("VERSION=2", "VERSION=" + (i + 2)));
            }
            stack.awaitRoute(SHOP, replicas(a, b));
            requests.assertNoneLost(UPDATES + 1);
        }
    }

    @Test
    @Order(7)
    void aFailedUpdateKeepsTheOldReplica() {
        Set<String> before = replicas(b);
        run(b, "docker compose run --no-TTY --name migration app true");
        b.machine().write("/run/broken.yaml", "services: {app: {command: 'false'}}");
        assertTrue(
                run(b, "! COMPOSE_FILE=compose.yaml:/run/broken.yaml ./rolling-update app 2>&1")
                        .contains("the old ones stay"));
        assertEquals(before, replicas(b));
        run(b, "docker rm migration");
    }

    @Test
    @Order(8)
    void restartingAgentsLosesNoRequest() {
        // By address, because the client's resolver is in the agent too.
        String proxy = a.address("shop-proxy-1", "front");
        try (var requests =
                new SteadyRequests(
                        a,
                        "front",
                        proxy + "/sole",
                        proxy + "/sidecar",
                        a.address("traefik2", "front") + "/sole")) {
            stack.c.stopAgent("TERM");
            stack.cluster.a.awaitAlivePeers(1);
            for (String signal : List.of("term", "kill")) {
                stack.cluster.a.stopAgent(signal.toUpperCase(Locale.ROOT));
                stack.cluster.a.startAgent();
                awaitNewRoute(b, signal);
            }
            stack.c.startAgent();
            awaitNewRoute(c, "back-again");
            requests.assertNoneLost(1);
        }
    }

    /// Shows that the proxies have read the current list.
    private static void awaitNewRoute(Docker host, String name) {
        serve(host, name, name, 80, "--network front");
        stack.awaitRoute(name, Set.of(name));
        run(host, "docker rm --force " + name);
    }

    /// Docker starts the containers before the agent has subscribed to its events again.
    @Test
    @Order(10)
    void containersAreReadyAfterDockerRestarts() {
        run(c, "docker rm --force sidecar sole");
        List<String> names = List.of("r1", "r2", "r3");
        names.forEach(
                it ->
                        serve(
                                c,
                                it,
                                "restarted",
                                80,
                                "--network front --init --restart always --stop-timeout 3600"));
        stack.awaitRoute("restarted", Set.copyOf(names));
        c.stop();
        c.start();
        names.forEach(it -> DiscoveryChecks.awaitReadiness(stack.c, it, "ready"));
        stack.awaitRoute("restarted", Set.copyOf(names));
    }

    @Test
    @Order(7)
    void theGuidesEntryPointStopsAServerGracefully() throws IOException {
        a.machine().write("/run/drain", Manual.drainScript());
        String settings =
                Manual.find(
                                "(?s)```yaml\n(.*?)```",
                                Manual.section("docs/guides/services.md", "Rolling updates"))
                        .getFirst();
        a.machine().write("/run/plain.conf", "events {} http { server {} }");
        a.machine().write("/run/drain.yaml", "services:\n" + settings);
        a.machine()
                .write(
                        "/run/stand-in.yaml",
                        "services: {app: {container_name: draining, volumes: ['/run/plain.conf:/etc/nginx/nginx.conf', '/run/entry:/docker-entrypoint.sh']}}");
        String compose = "docker compose -f /run/drain.yaml -f /run/stand-in.yaml ";
        run(a, "echo 'exec \"$@\"' >/run/entry; chmod +x /run/entry; " + compose + "up --detach");
        Await.until(
                "nginx listens",
                () -> a.exec("draining", "netstat", "-ltn").out().contains(":80 "));
        run(a, compose + "stop");
        assertEquals("0", a.inspect("draining", "{{.State.ExitCode}}"));
        run(a, compose + "down");
    }

    /// `DiscoveryAgentsTest` checks the deadline in virtual time.
    @Test
    @Order(11)
    void traefikRecoversFromAPowerCut() {
        run(c, "docker compose up --wait app");
        stack.awaitRoute(SHOP, replicas(a, b, c));
        Set<String> survivors = replicas(a, b);
        long start = System.nanoTime();
        stack.cluster.lan.cable(3, false);
        stack.c.machine().close();
        assertFalse(stack.repliesThrough("proxy", SHOP).contains("failed"), "Traefik retries");
        stack.awaitRoute(SHOP, survivors);
        Duration outage = Duration.ofNanos(System.nanoTime() - start);
        System.out.println("recovered from the power cut after " + outage);
    }

    @Test
    @Order(12)
    void theExampleCanBeRemoved() throws IOException {
        stack.cluster.a.await(
                "c is dead",
                agent -> agent.peers().stream().anyMatch(it -> it.state().equals("dead")));
        run(a, "warren forget c; docker rm --force client nginx traefik2");
        run(b, commands("Remove it", 0));
        run(a, commands("Remove it", 0));
        stack.runWithRestart(commands("Remove it", 1));
        stack.cluster.a.awaitHealthy();
    }
}
