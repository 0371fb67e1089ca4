// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Command;
import warren.lab.DockerCluster;
import warren.lab.Fixtures;

/// Access rules in a cluster with the release before them.
@Tag("root")
@Tag("long")
@Tag("docker")
final class AccessRulesUpgradeTest {
    private final String old = Fixtures.path("old-release", "110ed4d3");
    @AutoClose private final DockerCluster cluster = new DockerCluster(old);

    @Test
    void reportsWhatAnOlderAgentCannotEnforce() {
        cluster.a.container("web", null);
        cluster.a.container("guest", null);
        cluster.b.machine().sh("ip netns add cache");
        Command.Result attach =
                cluster.b
                        .machine()
                        .run(
                                Dist.launcher(),
                                "attach",
                                "cache",
                                "--netns=/run/netns/cache",
                                "--allow=web");
        assertTrue(attach.exit() == 1 && attach.err().contains("same version"), attach::toString);
        assertFalse(
                cluster.b
                        .machine()
                        .run(Dist.launcher(), "containers")
                        .orFail()
                        .out()
                        .contains("cache"));
        cluster.onB.run(
                "db",
                List.of("--stop-signal=KILL", "--network=name=warren,driver-opt=warren.allow=web"),
                "/usr/bin/sleep",
                "3000");

        cluster.b.upgradeWithTunnel(Dist.launcher());
        String db = cluster.onB.address("db", "warren");
        cluster.b.awaitProblem("refuses web on node a (the version on a cannot confirm");
        assertFalse(cluster.a.reaches("web", db));

        cluster.a.upgradeWithTunnel(Dist.launcher());
        cluster.a.awaitPing("web", db);

        cluster.b.upgradeWithTunnel(old);
        cluster.b.container("rewrites-the-files", null);
        cluster.b.upgradeWithTunnel(Dist.launcher());
        cluster.b.awaitHealthy();
        cluster.a.awaitPing("web", db);
        assertFalse(cluster.a.reaches("guest", db));
    }
}
