// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.DockerCluster;
import warren.lab.WarrenNode;
import warren.systemtest.Deployment;
import warren.systemtest.EchoServer;
import warren.systemtest.Engines;
import warren.systemtest.Manual;

/// What Warren offers containers of different engines that bridges do not.
record EngineChecks(DockerCluster cluster, Deployment deployment) {
    void containersReachAndResolveEachOther() {
        deployment.awaitFastPath();
        List<Engines.Server> all = deployment.engineServers();
        List<String> addresses = all.stream().map(it -> it.addresses().getFirst()).toList();
        String engines = all.stream().map(Engines.Server::engine).collect(Collectors.joining("\n"));
        String names = addresses.stream().map(this::nameOf).collect(Collectors.joining(" "));
        for (Engines.Server client : all) {
            client.run(
                    "sh",
                    "-ec",
                    "for it in " + String.join(" ", addresses) + "; do ping -c1 -w60 $it; done");
            List<String> ports = addresses.stream().map(it -> it + ":80").toList();
            assertEquals(engines, client.run(EchoServer.client(ports)), client.name());
            if (!client.engine().equals("containerd")) { // it writes no resolv.conf
                String lookup = "getent ahostsv4 " + names + " || true";
                Await.until(
                        client.name() + " resolves " + names,
                        () ->
                                Manual.find("(\\S+) +STREAM", client.run("sh", "-c", lookup))
                                        .equals(addresses));
            }
        }
    }

    private String nameOf(String address) {
        return Stream.of(cluster.a, cluster.b)
                .flatMap(node -> node.ask(AgentCalls::status).containers().stream())
                .filter(container -> container.address().equals(address))
                .findFirst()
                .orElseThrow()
                .name();
    }

    /// Between two containers without Docker's second interface, isolation also applies to
    /// published ports.
    void anIsolatedContainerReachesOnlyDockersPublishedPorts() {
        cluster.a.container("isolated", "10.100.200.0/24");

        List<String> ports =
                deployment.engines().getFirst().servers.stream()
                        .map(Engines.Server::published)
                        .toList();
        assertEquals(
                "docker\nNo-route-to-host\nNo-route-to-host\n",
                cluster.a.inContainer("isolated", EchoServer.client(ports)).orFail().out());
    }

    /// Removes the far host's containers of Podman and containerd.
    void agentDetectsContainerExits() {
        Engines far = deployment.engines().getLast();
        String podman = far.get("podman").name();
        far.podman.podman("restart", "--time=0", podman).orFail();
        far.podman.exec(podman, "/usr/bin/ping", "-c1", "169.254.1.1").orFail();
        far.podman.podman("rm", "--force", "--time=0", podman).orFail();
        awaitGone(cluster.b, podman);

        // Containers outlive containerd. If one then exits, nothing tells the agent.
        Engines.Server orphan = far.get("containerd");
        String address = orphan.addresses().getFirst();
        far.ctr.signal("KILL");
        far.containerd.kill();
        deployment.engines().getFirst().get("docker").run("ping", "-c1", "-W60", address);
        orphan.machine().sh("kill -KILL " + orphan.pid());
        awaitGone(cluster.b, orphan.name());
    }

    private static void awaitGone(WarrenNode node, String name) {
        node.await(
                name + " is gone",
                agent ->
                        agent.status().containers().stream()
                                .noneMatch(it -> it.name().contains(name)));
    }
}
