// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;
import warren.systemtest.DiscoveryChecks;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// What the clients of a stable name see during rolling updates, under real Docker.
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
        StandInImages.nginx(a);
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
            host.machine().write("/run/drain", Manual.drainScript());
        }

        a.machine()
                .write(
                        "/run/nginx.conf",
                        "events {} http { server { "
                                + Manual.nginxBlocks(
                                                Manual.section("docs/guides/proxies.md", "nginx"))
                                        .getFirst()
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
        a.docker("kill", "--signal=HUP", "app-0").orFail(); // a reload withdraws no replica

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

    @Test
    void theGuidesUpstreamTriesThreeTimes() throws IOException {
        String upstream =
                Manual.nginxBlocks(Manual.section("docs/guides/proxies.md", "nginx"))
                        .getLast()
                        .replace("app.vip", "absent.vip");
        a.machine()
                .write("/run/retry.conf", "error_log stderr; events {} http { " + upstream + " }");
        a.machine()
                .sh(
                        "docker run --detach --name retry --network warren --volume /run/retry.conf:/etc/nginx/nginx.conf:ro nginx");
        Await.until(
                "nginx answers",
                () -> a.exec("retry", "wget", "-qO-", "127.0.0.1").err().contains("502"));
        assertEquals(
                3, Manual.find("(Connection refused)", a.docker("logs", "retry").err()).size());
    }
}
