// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import warren.control.AgentClient;
import warren.control.Routes;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.DockerCluster;
import warren.lab.WarrenNode;

/// The discovery socket as the `docker` command sees it.
public record DiscoveryChecks(DockerCluster cluster) {
    public static final String SOCKET = "/run/warren/discovery/docker.sock";

    public void dockerListsAnotherHostsContainer() {
        cluster.a.machine().sh("echo discovery = warren >>/etc/warren/agent.conf");
        cluster.a.upgrade(Dist.launcher());
        cluster.onB.run(
                "shared",
                List.of(
                        "--network=warren",
                        "--label=warren.share=app.,\u001b",
                        "--label=app.path=/x",
                        "--label=note=secret",
                        "--env=KEY=secret",
                        "--stop-signal=QUIT",
                        "--stop-timeout=3600"),
                "sleep",
                "1d");
        try {
            awaitList("shared b /x\n");
            String details = docker("inspect", "shared").orFail().out();
            assertTrue(
                    details.contains(cluster.onB.address("shared", "warren"))
                            && !details.contains("secret"),
                    details);
            assertTrue(docker("kill", "shared").err().contains("read-only"));
            cluster.onB.docker("kill", "--signal=QUIT", "shared").orFail(); // process 1 ignores it
            awaitReadiness(cluster.a, "shared", "stopping");
            awaitList("shared b /x\n"); // no replica can take its place
            assertEquals(
                    List.of("app.,?"),
                    Manual.find(
                            "(?m)^shared .* stopping .*?(\\S+)$",
                            cluster.a.warren("containers").out()));
        } finally {
            cluster.onB.docker("rm", "--force", "shared").orFail();
        }
    }

    private void awaitList(String expected) {
        Supplier<Command.Result> list =
                () ->
                        docker(
                                "ps",
                                "--filter=label=app.path",
                                "--format={{.Names}} {{.Label `warren.node`}} {{.Label `app.path`}}");
        Await.until(
                "the list is '" + expected + "'",
                Await.TIMEOUT,
                () -> {
                    Command.Result result = list.get();
                    return result.exit() == 0 && result.out().equals(expected);
                },
                () -> list.get() + cluster.a.log() + cluster.b.log());
    }

    private Command.Result docker(String... arguments) {
        return cluster.onA.docker(
                Stream.concat(Stream.of("--host=unix://" + SOCKET), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    public static void awaitReadiness(WarrenNode node, String container, String state) {
        AgentClient agent = new AgentClient(node.machine().file(AgentClient.SOCKET.toString()));
        node.await(
                container + " is " + state,
                _ ->
                        agent.call(Routes.CONTAINERS).stream()
                                .anyMatch(
                                        it ->
                                                it.name().equals(container)
                                                        && state.equals(it.readiness())));
    }
}
