// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.WarrenNode;

/// The driver and the event stream on one node, with a real Docker on a non-default socket.
@Tag("root")
final class DockerDriverTest {
    private static final String HOST = "unix:///run/other.sock";

    @AutoClose private static Lan lan;
    @AutoClose private static Docker docker;
    private static WarrenNode node;

    @BeforeAll
    static void startNode() {
        lan = new Lan();
        node = Dist.node(lan, "a", 1);
        node.machine().export("DOCKER_HOST", HOST);
        docker = new Docker(node.machine());
        docker.start("--host=" + HOST);
        node.init();
        node.warren("docker", "enable").orFail();
    }

    @AfterEach
    void removeContainers() {
        sh("docker ps -aq | xargs -r docker rm -f");
    }

    private static String sh(String script) {
        return node.machine().sh(script).strip();
    }

    private static void run(String name, String... options) {
        List<String> all = new ArrayList<>(List.of("--stop-signal=KILL"));
        all.addAll(List.of(options));
        docker.run(name, all, "sleep", "infinity");
    }

    /// Waits until a field of the agent's record for a container contains some JSON text.
    private static void awaitRecord(String name, String field, String text) {
        Supplier<String> records = () -> sh("cat /var/lib/warren/containers.json");
        // Shorter than any resync interval, so only an event can satisfy it.
        Await.until(
                name + " has " + text + " in " + field,
                Duration.ofSeconds(25),
                () ->
                        JsonMapper.shared()
                                .readTree(records.get())
                                .valueStream()
                                .filter(it -> it.path("title").stringValue().equals(name))
                                .anyMatch(it -> it.path(field).toString().contains(text)),
                () -> records.get() + node.log());
    }

    @Test
    void namesFollowEvents() {
        run(
                "db",
                "--network=warren",
                "--hostname=broker1",
                "--network-alias=s3.shop.test",
                "--health-cmd=test ! -e /tmp/ill",
                "--health-interval=1s",
                "--health-retries=1");
        for (String alias : List.of("broker1", "s3.shop.test", sh("docker ps -q"))) {
            awaitRecord("db", "aliases", alias);
        }
        sh("docker network create local; docker network connect --alias Cache local db");
        run("web", "--network=warren", "--link=db:sql");
        awaitRecord("web", "links", "{\"sql\":\"db\"}");
        sh("docker network connect local web; docker exec db touch /tmp/ill");
        awaitRecord("web", "engineNames", "[\"cache\"]");
        awaitRecord("db", "healthy", "false");
        sh("docker network disconnect local db; docker rename web api.v2");
        awaitRecord("api.v2", "engineNames", "[]");
    }
}
