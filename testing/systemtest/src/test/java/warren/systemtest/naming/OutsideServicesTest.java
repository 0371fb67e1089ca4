// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// The guide's recipes for services outside Warren's networks, under real Docker.
@Tag("root")
@Tag("long")
@Tag("docker")
final class OutsideServicesTest {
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

    @Test
    void aMachineOutsideWarrenGetsAName() throws IOException {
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
                        Manual.shellBlocks(
                                        Manual.section(
                                                "docs/guides/services.md",
                                                "Services outside Warren's networks"))
                                .getFirst()
                                .replace("warren", Dist.launcher())
                                .replace("192.168.1.20", DockerCluster.GATEWAY));
        awaitReply("nas 445", "files");
        // The client keeps its side open, so `nc` ends only if the machine's close arrives.
        a.docker(
                        "run",
                        "--rm",
                        "--network=warren",
                        "busybox",
                        "timeout",
                        "20",
                        "nc",
                        "nas",
                        "445",
                        "-e",
                        "sh",
                        "-c",
                        "cat >/dev/null")
                .orFail();
    }

    @Test
    void aServiceOnTheHostsNetworkIsReachedByItsOwnNameAndByItsNodesName() {
        cluster.b.configure("serve = 8080");
        cluster.b.upgrade(Dist.launcher());
        b.machine().sh("docker run --detach --network host busybox nc -ll -p 8080 -e echo host");
        awaitReply("b.warren.internal 8080", "host");
        cluster.b.warren("expose", "add", "admin", "localhost", "--ports", "8080").orFail();
        awaitReply("admin 8080", "host");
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

    @Test
    void nginxOnTheHostFindsAServiceThatStartsLater() throws IOException {
        StandInImages.nginx(a);
        String location =
                Manual.nginxBlocks(Manual.section("docs/guides/proxies.md", "A proxy on the host"))
                        .getFirst();
        a.machine().write("/run/host.conf", "events {} http { server { " + location + " } }");
        a.machine()
                .sh(
                        "docker run --detach --network host --volume /run/host.conf:/etc/nginx/nginx.conf:ro nginx");
        Supplier<String> get = () -> a.machine().sh("curl -s -m 5 --noproxy '*' 127.0.0.1 || true");
        Await.until("nginx runs without the service", () -> get.get().contains("502"));
        b.machine()
                .sh(
                        "docker run --detach --name app --network warren busybox sh -c 'echo hello >/tmp/index.html; exec httpd -f -h /tmp'");
        Await.until(
                "nginx reaches the service",
                Duration.ofSeconds(40),
                () -> get.get().contains("hello"),
                get);
    }
}
