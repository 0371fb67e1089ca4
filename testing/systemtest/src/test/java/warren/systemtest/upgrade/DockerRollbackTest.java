// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Docker;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.EchoServer;

/// Containers that either release has attached, under the agent of either release.
@Tag("root")
@Tag("long")
@Tag("docker")
final class DockerRollbackTest {

    @AutoClose private final Lan lan = new Lan();
    private WarrenNode node;
    private Docker docker;

    @Test
    void containersSurviveAnUpgradeAndARollback() {
        String old = Fixtures.path("old-release", Fixtures.LAST_RELEASE);
        node = new WarrenNode(lan.machine("a", 1), old);
        docker = new Docker(node.machine());
        docker.start();
        node.init();
        node.warren("docker", "enable").orFail();
        docker.run("old", List.of("--network=warren"), EchoServer.server("old", "0.0.0.0:80"));
        node.container("old-attached", null);

        node.upgradeWithTunnel(Dist.launcher());
        docker.run(
                "new",
                List.of("--network=warren", "--hostname=new", "-p=8080:80", "-p=8080:80/udp"),
                EchoServer.server("new", "new:80"));
        node.container("new-attached", null);
        assertAllConnect();

        node.upgradeWithTunnel(old);
        assertAllConnect();
    }

    private void assertAllConnect() {
        String[] client =
                EchoServer.client(
                        List.of(
                                docker.address("old", "warren") + ":80",
                                docker.address("new", "warren") + ":80"));
        for (String name : List.of("old", "new")) {
            assertEquals("old\nnew\n", docker.exec(name, client).orFail().out(), name);
            assertEquals(
                    "old\nnew\n",
                    node.inContainer(name + "-attached", client).orFail().out(),
                    name);
        }
        String[] published = EchoServer.client(List.of("10.9.0.1:8080"));
        assertEquals("new\n", node.machine().run(published).orFail().out());
    }
}
