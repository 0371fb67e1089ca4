// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.DockerCluster;
import warren.lab.Fixtures;
import warren.lab.UpstreamDns;

/// A rolling upgrade from 3e15212, which intercepted DNS queries on the host. Node `a` upgrades
/// directly, and `b` through 110ed4d3.
@Tag("root")
@Tag("long")
@Tag("docker")
final class DnsUpgradeTest {
    @AutoClose
    private final DockerCluster cluster =
            new DockerCluster(Fixtures.path("old-release", "3e15212"));

    @AutoClose private final UpstreamDns upstream = Upstreams.onGateway(cluster);
    private final Deployment deployment = new Deployment(cluster.onA, cluster.onB, "");

    @Test
    void runningContainersGetTheNewResolver() {
        deployment.start(cluster.onA, "client", "--network=warren");
        deployment.start(
                cluster.onB, "db", "--network=warren --hostname=broker1 --network-alias=sql");
        awaitAnswer("sql @169.254.1.1", "<db>");
        // The old release resolves a container's host name only with Docker 20.10.
        boolean oldDocker = "20.10".equals(System.getProperty("warren.docker"));
        assertEquals(oldDocker ? "<db>" : "NXDOMAIN", deployment.dig("client", "broker1"));

        cluster.a.upgradeWithTunnel(Dist.launcher());
        awaitAnswer("sql", "<db>");
        assertEquals("NODATA", deployment.dig("client", "db AAAA"));
        deployment.start(cluster.onA, "late", "--network=warren");
        String late = cluster.onA.address("late", "warren");
        Await.until(
                "the old node resolves a name from the new one",
                () -> cluster.onB.sh("db", "dig +short @169.254.1.1 late").equals(late));

        cluster.b.upgradeWithTunnel(Fixtures.path("old-release", "110ed4d3"));
        awaitAnswer("broker1", "<db>");
        deployment.start(cluster.onB, "cache", "--network=warren");
        awaitAnswer("cache", "<cache>");
        awaitHttpFromCache("late");

        cluster.b.upgradeWithTunnel(Dist.launcher());
        deployment.start(cluster.onB, "newest", "--network=warren");
        awaitHttpFromCache("newest");
        awaitHttpFromCache("late");
        awaitAnswer("broker1", "<db>");
        assertEquals("<db>", deployment.dig("client", "db.warren"));
        assertEquals(Upstreams.EXTERNAL, deployment.dig("client", "www.example"));
        assertEquals("broker1", cluster.onA.sh("client", "busybox wget -qO- db/hostname"));
        cluster.a.awaitHealthy();
        cluster.b.awaitHealthy();
    }

    private void awaitHttpFromCache(String server) {
        Supplier<Command.Result> fetch =
                () -> cluster.onB.exec("cache", "busybox", "wget", "-qO-", server + "/hostname");
        Await.until(
                "cache reaches " + server,
                Await.TIMEOUT,
                () -> fetch.get().exit() == 0,
                () -> fetch.get().toString());
    }

    private void awaitAnswer(String query, String expected) {
        deployment.awaitAnswer("client", query, expected);
    }
}
