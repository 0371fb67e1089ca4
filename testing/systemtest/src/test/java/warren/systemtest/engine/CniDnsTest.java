// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Command;
import warren.lab.Containerd;
import warren.lab.DockerCluster;
import warren.lab.Podman;
import warren.lab.UpstreamDns;
import warren.lab.WarrenNode;
import warren.systemtest.Deployment;
import warren.systemtest.Dist;
import warren.systemtest.Manual;
import warren.systemtest.Upstreams;

/// Name resolution between Docker, Podman and containerd, each on its own node.
@Tag("root")
@Tag("long")
@Tag("docker")
final class CniDnsTest {
    @AutoClose private final DockerCluster cluster = new DockerCluster(Dist.launcher());
    @AutoClose private final UpstreamDns upstream = Upstreams.onGateway(cluster);
    private final WarrenNode node = new WarrenNode(cluster.addHost("c", 3), Dist.launcher());
    private final Deployment docker = new Deployment(cluster.onA, cluster.onB, "");

    @BeforeEach
    void startDockerContainers() {
        node.join(cluster.a);
        docker.start(cluster.onA, "client", "--network=warren");
        docker.start(
                cluster.onB,
                "api.v2",
                "--network=warren --hostname=broker1 --network-alias=s3.shop.test");
    }

    @Test
    void podmanPublishesItsAliasesAndResolvesDockerNames() {
        Podman podman = Podman.withCni(node.machine());
        node.warren("cni", "enable").orFail();
        podman.run(
                "cache",
                List.of("--network=warren", "--network-alias=kv", "--network-alias=kv.shop.test"),
                "/usr/bin/sleep",
                "inf");
        assertPublished("cache", "kv", "kv.shop.test");
        assertResolvesDockerNames(script -> podman.exec("cache", "/bin/sh", "-ec", script));
    }

    @Test
    void containerdPublishesItsNameAndResolvesDockerNames() {
        Containerd containerd = new Containerd(node.machine());
        node.warren("cni", "enable").orFail();
        // ctr writes no resolv.conf.
        node.machine()
                .sh(
                        "mkdir /run/rootfs/etc; echo nameserver 169.254.1.1 >/run/rootfs/etc/resolv.conf");
        containerd.run("queue", "/usr/bin/sleep", "inf");
        assertPublished("default-queue");
        assertResolvesDockerNames(script -> containerd.exec("queue", "/bin/sh", "-ec", script));
    }

    private void assertPublished(String... names) {
        String address = node.ask(agent -> agent.status().containers().getFirst().address());
        for (String name : names) {
            assertEquals(address, docker.dig("client", name), name);
        }
        String reverse = docker.dig("client", "-x " + address);
        assertTrue(reverse.startsWith(names[0] + ".warren."), reverse);
    }

    private void assertResolvesDockerNames(Function<String, Command.Result> shell) {
        for (String options : List.of("", "use-vc")) {
            for (String name : List.of("api.v2", "broker1", "s3.shop.test", "www.example")) {
                String script = "RES_OPTIONS=%s getent ahosts %s".formatted(options, name);
                List<String> found =
                        Manual.find("(\\S+) +STREAM", shell.apply(script).orFail().out());
                String expected = name.equals("www.example") ? Upstreams.EXTERNAL : "<api.v2>";
                assertEquals(expected, docker.normalize(String.join(" ", found)), script);
            }
        }
        for (String host : List.of("broker1", "broker1.vip.warren.internal")) {
            assertEquals(
                    "broker1\n",
                    shell.apply("busybox wget -qO- " + host + "/hostname").orFail().out());
        }
    }
}
