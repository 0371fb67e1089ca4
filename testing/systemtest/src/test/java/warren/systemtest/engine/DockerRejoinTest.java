// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.systemtest.Dist;
import warren.systemtest.EchoServer;

/// Docker's containers after their node has left its cluster and joined another one.
@Tag("root")
@Tag("long")
@Tag("docker")
final class DockerRejoinTest {
    @AutoClose private final DockerCluster cluster = new DockerCluster(Dist.launcher());
    private final Docker docker = cluster.onB;

    private void serve(String name, String network) {
        docker.run(
                name,
                List.of("--init", "--network=" + network),
                EchoServer.server(name, "0.0.0.0:80"));
    }

    private void assertAnswers(String client, String expected, String... servers) {
        String[] command = EchoServer.client(Stream.of(servers).map(it -> it + ":80").toList());
        Supplier<String> answers = () -> docker.exec(client, command).out();
        Await.until(
                client + " gets " + expected,
                Duration.ofSeconds(30),
                () -> answers.get().equals(expected),
                answers);
    }

    /// @param allStopped whether `leave` can remove the networks
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneCommandConnectsThemAgain(boolean allStopped) {
        serve("web", "warren");
        serve("db", "name=warren,alias=sql,ip=10.100.77.7,driver-opt=warren.allow=web:80");
        serve("job", "warren");
        docker.machine().sh("docker stop -t0 job" + (allStopped ? " web db" : ""));

        cluster.b.warren("leave", "--force").orFail();
        cluster.b.join(cluster.a);
        cluster.b.awaitProblem("have lost their Warren network: db, job, web");
        assertTrue(cluster.b.warren("why", "web", "db:80").err().contains("warren docker enable"));

        cluster.b.warren("docker", "enable").orFail();
        docker.machine().sh("docker start web db job");
        assertAnswers("web", "db\ndb\njob\n", "sql", "10.100.77.7", "job");
        assertNotEquals("db\n", docker.exec("job", EchoServer.client(List.of("sql:80"))).out());
        cluster.b.awaitHealthy();
    }

    @Test
    void aStoppedHolderKeepsItsNameWhileDockerIsDisabled() {
        List<String> withData = List.of("--init", "--network=warren", "--volume=data:/data");
        docker.run("db", withData, "sleep", "1d");
        cluster.a.await(
                "it knows the holder",
                agent -> agent.containers().stream().anyMatch(it -> it.names().contains("db")));
        docker.machine().sh("docker stop -t0 db");
        cluster.b.warren("docker", "disable").orFail();
        cluster.onA.run("db", withData, "sleep", "1d");
        cluster.a.awaitProblem("a container on b holds the name but is not running");
    }
}
