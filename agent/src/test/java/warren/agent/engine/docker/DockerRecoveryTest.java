// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.machine.container.ContainerNames;
import warren.agent.node.PluginTest;

/// Recovery from Docker's container list, on an in-memory host.
class DockerRecoveryTest extends PluginTest {
    private final FakeDocker docker = new FakeDocker();

    private static String container(String id, String state, String endpoint) {
        return """
                {"Id":"%1$s","Names":["/name-%1$s"],"State":"%2$s",
                 "NetworkSettings":{"Networks":{"warren":{"EndpointID":"%3$s"}}}}"""
                .formatted(id, state, endpoint);
    }

    private Set<String> held() throws IOException {
        return DockerWatch.held(attachments());
    }

    private static long seconds(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void releasesAddressesLeakedWhileTheAgentWasDown() throws IOException {
        for (String each : List.of("gone", "linked", "runs")) {
            attachments().reserve(DockerPlugin.key(each), null);
        }
        attachments().handOver(DockerPlugin.key("linked"), Path.of("/run/docker/netns/x"));
        DockerRecovery recovery = new DockerRecovery(docker, attachments(), Runnable::run);
        attachments().reserve(DockerPlugin.key("starting"), null);
        docker.containers(container("a", "running", "runs"));
        recovery.run(docker.list(), seconds(1));
        assertEquals(Set.of("(docker) linked", "(docker) runs", "(docker) starting"), held());
        recovery.run(docker.list(), seconds(62));
        assertEquals(Set.of("(docker) runs"), held());
    }

    /// Docker publishes its ports first, which may take minutes.
    @Test
    void anUnlistedStartingContainerKeepsItsLink() throws IOException {
        DockerRecovery recovery = new DockerRecovery(docker, attachments(), Runnable::run);
        docker.containers();
        recovery.run(docker.list(), 0);
        attachments().reserve(DockerPlugin.key("slow"), null);
        attachments().handOver(DockerPlugin.key("slow"), Path.of("/run/docker/netns/x"));
        for (int i = 1; i < 10; i++) {
            recovery.run(docker.list(), seconds(100 * i));
        }
        assertEquals(Set.of("(docker) slow"), held());
    }

    /// Its name would otherwise lead to a dead address.
    @Test
    void aLinkThatDockerNoLongerListsIsReleasedAfterAMinute() throws IOException {
        DockerRecovery recovery = new DockerRecovery(docker, attachments(), Runnable::run);
        String key = DockerPlugin.key("left");
        attachments().reserve(key, null);
        attachments().handOver(key, Path.of("/run/docker/netns/x"));
        attachments().setNames(Map.of(key, ContainerNames.of("db")));
        docker.containers(container("a", "running", "other"));
        recovery.run(docker.list(), seconds(1));
        assertEquals(Set.of(key), held());
        recovery.run(docker.list(), seconds(62));
        assertEquals(Set.of(), held());
    }

    @Test
    void retriesEachFailedRestartOnce() throws IOException {
        docker.answers.put(
                "/networks",
                """
                [{"Name":"warren","Driver":"warren"},{"Name":"other","Driver":"bridge"}]""");
        String failed =
                """
                {"State":{"Error":"plugin \\"warren\\" not found"},
                 "HostConfig":{"RestartPolicy":{"Name":"always"}},
                 "NetworkSettings":{"Networks":{"warren":{"EndpointID":""}}}}""";
        docker.answers.put("/containers/a/json", "");
        docker.answers.put("/containers/b/json", failed);
        docker.answers.put("/containers/c/json", failed);
        docker.containers(
                container("a", "exited", ""),
                container("b", "exited", ""),
                container("c", "running", "runs"));
        DockerRecovery recovery = new DockerRecovery(docker, attachments(), Runnable::run);
        recovery.run(docker.list(), 0);
        recovery.run(docker.list(), seconds(30));
        assertEquals(List.of("/containers/b/start"), docker.started);
    }

    @Test
    void skipsUnusedResponseFields() {
        String label = "x".repeat(30_000_000);
        String list =
                """
                [{"Id":"5a","Names":["/web"],"Command":"%1$s","Labels":{"a":"%1$s","Id":"no"},
                  "State":"running","NetworkSettings":{"Networks":{"Labels":{"EndpointID":"43","Gateway":"%1$s"}}}},
                 {"Id":"5b","Names":[],"Labels":{}}]"""
                        .formatted(label);
        assertEquals(
                """
                [{"Id":"5a","Names":["/web"],"State":"running",\
                "NetworkSettings":{"Networks":{"Labels":{"EndpointID":"43"}}}},{"Id":"5b"}]""",
                DockerFields.read(
                                "/containers/json",
                                new ByteArrayInputStream(list.getBytes(StandardCharsets.UTF_8)))
                        .toString());
        String error = "{\"message\":\"no such network\"}";
        assertEquals(
                error,
                DockerFields.read(
                                "/containers/json",
                                new ByteArrayInputStream(error.getBytes(StandardCharsets.UTF_8)))
                        .toString());
        assertTrue(
                DockerFields.read("/containers/json", new ByteArrayInputStream(new byte[0]))
                        .isMissingNode());
    }

    /// The errors of Docker 20.10 and 28, with and without a stale plugin socket file.
    @Test
    void detectsRestartsThatFailedInTheDriver() {
        String dial = "dial unix /run/docker/plugins/warren.sock: connect: connection refused";
        assertTrue(hasFailedRestart("always", "plugin \"warren\" not found"));
        assertTrue(hasFailedRestart("unless-stopped", dial));
        assertTrue(hasFailedRestart("on-failure", "remote: the tunnel is not up yet"));
        assertFalse(hasFailedRestart("no", dial));
        assertFalse(hasFailedRestart("always", ""));
        assertFalse(hasFailedRestart("always", "port is already allocated"));
        assertFalse(hasFailedRestart("always", dial, "weave"));
    }

    private static boolean hasFailedRestart(String policy, String error) {
        return hasFailedRestart(policy, error, "blue");
    }

    private static boolean hasFailedRestart(String policy, String error, String network) {
        return DockerRecovery.hasFailedRestart(
                JsonMapper.shared()
                        .valueToTree(
                                Map.of(
                                        "State",
                                        Map.of("Error", error),
                                        "HostConfig",
                                        Map.of("RestartPolicy", Map.of("Name", policy)),
                                        "NetworkSettings",
                                        Map.of("Networks", Map.of(network, Map.of())))),
                Set.of("warren", "blue"));
    }

    @Test
    void releasesAnAddressOfTheLastBootBeforeAPassHasNoticed() throws IOException {
        attachments().reserve(DockerPlugin.key("web"), null);
        attachments().handOver(DockerPlugin.key("web"), Path.of("/run/docker/netns/x"));
        rebootWithoutTunnel();
        docker.containers();
        new DockerRecovery(docker, attachments(), Runnable::run).run(docker.list(), 0);
        assertEquals(Set.of(), held());
    }
}
