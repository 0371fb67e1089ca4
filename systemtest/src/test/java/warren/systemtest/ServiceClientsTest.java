// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;

/// What the clients of a service see under real Docker: across rolling updates, between Compose
/// projects, and through Traefik.
@Tag("root")
@Tag("long")
@Tag("docker")
@Tag("scalable")
final class ServiceClientsTest {
    private static final int UPDATES = Integer.getInteger("warren.updates", 4);

    /// With 0, the test prints how many requests a service without draining loses.
    private static final int DRAIN_SECONDS = Integer.getInteger("warren.drain", 2);

    /// A JVM with default settings, which sends requests directly and through nginx.
    private static final String CLIENT =
            """
            void main() throws Exception {
                while (!Files.exists(Path.of("/tmp/stop"))) {
                    for (String host : List.of("app.vip.warren.internal", "nginx")) {
                        try (Socket socket = new Socket(host, 80)) {
                            socket.getOutputStream().write("GET / HTTP/1.0\\r\\n\\r\\n".getBytes());
                            String[] words = new String(socket.getInputStream().readAllBytes()).split("\\\\s+");
                            IO.println(host + " " + words[1] + " " + words[words.length - 1]);
                        } catch (Exception e) {
                            IO.println(host + " " + e);
                        }
                    }
                    Thread.sleep(20);
                }
            }
            """;

    @AutoClose private static DockerCluster cluster;
    private static Docker a;
    private static Docker b;

    @BeforeAll
    static void start() {
        cluster = new DockerCluster(Dist.launcher());
        a = cluster.onA;
        b = cluster.onB;
        List.of(a, b).forEach(StandInImages::busybox);
    }

    @AfterEach
    void removeContainers() {
        List.of(a, b)
                .forEach(
                        it ->
                                it.machine()
                                        .sh(
                                                "docker ps --all --quiet | xargs -r docker rm --force"));
    }

    private static String guide(String section) throws IOException {
        return Manual.section("docs/guides/services.md", section);
    }

    private static void startReplica(Docker host, int version) {
        host.machine()
                .sh(
                        """
                docker run --detach --name app-%1$d --network warren --network-alias app --volume /run/drain:/drain:ro \\
                    --health-cmd 'wget -qO- 127.0.0.1' --health-interval 500ms --health-start-period 1m \\
                    busybox sh /drain %2$d TERM sh -c 'echo %1$d >/tmp/index.html; exec httpd -f -h /tmp'
                """
                                .formatted(version, DRAIN_SECONDS));
        DiscoveryChecks.awaitReadiness(cluster.a, "app-" + version, "ready");
    }

    @Test
    void rollingUpdatesLoseNoRequestOfNginxOrAJvm() throws IOException {
        for (Docker host : List.of(a, b)) {
            host.machine()
                    .write("/run/drain", Manual.shellBlocks(guide("Rolling updates")).getFirst());
        }
        StandInImages.nginx(a);
        a.machine()
                .write(
                        "/run/nginx.conf",
                        "events {} http { server { "
                                + Manual.find("(?s)```nginx\n(.*?)```", guide("nginx")).getFirst()
                                + " } }");
        a.machine()
                .sh(
                        "docker run --detach --name nginx --network warren --volume /run/nginx.conf:/etc/nginx/nginx.conf:ro nginx");
        Await.until(
                "nginx starts before the service",
                () -> a.exec("nginx", "netstat", "-ltn").out().contains(":80 "));
        startReplica(a, 0);
        startReplica(b, 1);
        a.machine().write("/run/Client.java", CLIENT);
        String jdk = System.getProperty("java.home");
        a.run(
                "jvm",
                List.of(
                        "--network=warren",
                        "--volume=/run/Client.java:/Client.java",
                        "--volume=" + jdk + ":/jdk:ro"),
                "/jdk/bin/java",
                "/Client.java");
        Await.until(
                "the JVM sends requests",
                Await.TIMEOUT,
                () -> a.docker("logs", "jvm").out().contains("nginx 200"),
                () -> a.docker("logs", "jvm").toString());
        a.docker("kill", "--signal=HUP", "app-0").orFail(); // httpd reloads

        for (int old = 0; old < UPDATES; old++) {
            Docker host = old % 2 == 0 ? a : b;
            startReplica(host, old + 2);
            host.machine().sh("docker stop app-%1$d; docker rm app-%1$d".formatted(old));
        }
        a.exec("jvm", "touch", "/tmp/stop");
        a.docker("wait", "jvm").orFail();

        List<String> results = a.docker("logs", "jvm").orFail().out().lines().toList();
        List<String> lost = results.stream().filter(it -> !it.contains(" 200 ")).toList();
        System.out.printf(
                "%d updates, %d s of draining: lost %d of %d requests%n",
                UPDATES, DRAIN_SECONDS, lost.size(), results.size());
        assertTrue(Set.copyOf(results).size() >= 2 * (UPDATES + 1), Set.copyOf(results)::toString);
        assertTrue(DRAIN_SECONDS == 0 || lost.isEmpty(), lost::toString);
    }

    private static void awaitCaches(String... expected) {
        Supplier<Set<String>> found =
                () ->
                        Set.copyOf(
                                Manual.find(
                                        "Address: (10[.]\\S+)",
                                        a.exec("one-client-1", "nslookup", "-type=a", "cache")
                                                .out()));
        Await.until(
                "cache is " + List.of(expected),
                Duration.ofSeconds(30),
                () -> found.get().equals(Set.of(expected)),
                () -> found.get().toString());
    }

    @Test
    void aServiceNameStaysWithinItsComposeProject() {
        String service =
                "{image: busybox, command: sleep 1d, init: true, networks: [default, warren]}";
        for (Docker host : List.of(a, b)) {
            host.machine()
                    .write(
                            "/run/compose.yaml",
                            "{services: {cache: %1$s, client: %1$s}, networks: {warren: {external: true}}}"
                                    .formatted(service));
        }
        a.machine()
                .sh(
                        "cd /run; docker compose -p two up --detach cache; docker compose -p one up --detach");
        b.machine().sh("cd /run; docker compose -p one up --detach cache");
        String remote = b.address("one-cache-1", "warren");
        awaitCaches(a.address("one-cache-1", "warren"), remote);
        a.docker("stop", "one-cache-1").orFail();
        awaitCaches(remote);
        b.docker("stop", "one-cache-1").orFail();
        cluster.a.upgrade(Dist.launcher());
        Await.until(
                "the name does not exist",
                () ->
                        a.exec("one-client-1", "nslookup", "-type=a", "cache")
                                .out()
                                .contains("NXDOMAIN"));
        assertTrue(
                cluster.a
                        .warren("why", "one-client-1", "cache")
                        .err()
                        .contains("its own Compose project"));
    }

    /// Each container has a route with a login, and one typical mistake.
    @Test
    void noRouteIsMoreOpenThanOnDockersSocket() {
        cluster.a.configure("discovery = warren");
        cluster.a.upgrade(Dist.launcher());
        StandInImages.traefik(a, 3);
        String login = "-l traefik.http.routers.$n.middlewares=$n";
        Map<String, String> cases = new LinkedHashMap<>();
        cases.put("login", login);
        cases.put("capital", login.replace("traefik", "Traefik"));
        cases.put(
                "narrow",
                login + " -l warren.share=traefik.http.routers.$n.rule,traefik.http.services");
        cases.put("typo", login.replace("middlewares", "middleware"));
        cases.put("optout", "-l warren.share=traefik.http -l traefik.Enable=false");
        cases.put("oneoff", "-l com.docker.compose.oneoff=True");
        cases.put("open", "");
        cases.forEach(
                (name, labels) ->
                        a.machine()
                                .sh(
                                        """
                n=%s
                docker run --detach --name $n --network warren -l warren.share=traefik \\
                    -l "traefik.http.routers.$n.rule=Host(\\`$n\\`)" -l traefik.http.services.$n.loadbalancer.server.port=80 \\
                    -l traefik.http.middlewares.$n.basicauth.users=user:hash %s \\
                    busybox sh -c 'echo >/tmp/index.html; exec httpd -f -h /tmp'
                """
                                                .formatted(name, labels)));
        cluster.a.awaitProblem("container capital is not shared");
        Map.of(
                        "own",
                        "/run/docker.sock:/api/docker.sock",
                        "shared",
                        "/run/warren/discovery-warren:/api:ro")
                .forEach(
                        (proxy, mount) ->
                                a.machine()
                                        .sh(
                                                """
                docker run --detach --name %s --network warren --volume %s traefik:3 --providers.docker.endpoint=unix:///api/docker.sock \\
                    '--providers.docker.constraints=!Label(`com.docker.compose.oneoff`,`True`)'
                """
                                                        .formatted(proxy, mount)));
        for (String proxy : List.of("own", "shared")) {
            Await.until(
                    proxy + " has its routes",
                    Duration.ofSeconds(60),
                    () ->
                            status(proxy, "open").equals("200")
                                    && status(proxy, "login").equals("401"),
                    () -> a.docker("logs", proxy).toString());
        }
        for (String name : cases.keySet()) {
            assertEquals(
                    status("own", name).equals("200"), status("shared", name).equals("200"), name);
        }
    }

    private static String status(String proxy, String host) {
        return a.machine()
                .sh(
                        "curl -s -m 5 --noproxy '*' -o /dev/null -w '%%{http_code}' -H 'Host: %s' %s || true"
                                .formatted(host, a.address(proxy, "warren")));
    }

    @Test
    void aForwardingContainerNamesAMachineOutsideWarren() throws IOException {
        cluster.gateway.start(
                cluster.gateway.file("/run/nas.log"),
                "busybox",
                "nc",
                "-ll",
                "-p",
                "445",
                "-e",
                "echo",
                "files");
        b.machine()
                .sh(
                        Manual.shellBlocks(guide("Services outside Warren's networks"))
                                .getFirst()
                                .replace("192.168.1.20", DockerCluster.GATEWAY));
        awaitReply("nas 445", "files");
    }

    @Test
    void aServiceOnTheHostsNetworkIsReachedByItsNodesName() {
        cluster.b.configure("serve = 8080");
        cluster.b.upgrade(Dist.launcher());
        b.machine().sh("docker run --detach --network host busybox nc -ll -p 8080 -e echo host");
        awaitReply("b.warren.internal 8080", "host");
    }

    private static void awaitReply(String target, String reply) {
        Supplier<Command.Result> ask =
                () ->
                        a.docker(
                                "run",
                                "--rm",
                                "--network=warren",
                                "busybox",
                                "sh",
                                "-c",
                                "sleep 1 | nc -w 2 " + target);
        Await.until(
                target + " replies",
                Duration.ofSeconds(40),
                () -> ask.get().out().strip().equals(reply),
                () -> ask.get().toString());
    }
}
