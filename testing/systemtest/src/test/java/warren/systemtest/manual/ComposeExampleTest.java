// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.DnsProbe;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;
import warren.lab.UpstreamDns;
import warren.linux.namespace.NetworkNamespace;
import warren.systemtest.Dist;
import warren.systemtest.Manual;
import warren.systemtest.Upstreams;

/// Runs the files and the README commands of `examples/compose`, with stand-ins for the images.
@Tag("root")
@Tag("long")
@Tag("docker")
final class ComposeExampleTest {
    private static final String README = "examples/compose/README.md";
    private static final String PROXY = "counter-proxy-1";
    private static final String DB = "counter-db-1";

    @AutoClose private final DockerCluster cluster = new DockerCluster(Dist.launcher());
    @AutoClose private final UpstreamDns upstream = Upstreams.onGateway(cluster);
    private final Docker first = cluster.onA;
    private final Docker second = cluster.onB;

    @Test
    void allReplicasServeAndOnlyTheyReachTheDatabase() throws IOException {
        for (Docker host : List.of(first, second)) {
            host.machine().prependToPath(Path.of(Dist.launcher()).getParent().toString());
            StandInImages.busybox(host);
        }
        StandInImages.nginx(first);
        StandInImages.redis(second);

        List<String> steps = Manual.shellBlocks(Manual.section(README, "Run it"));
        run(first, steps.get(0));
        run(second, steps.get(1));
        Await.until("nginx listens", () -> connects(first, PROXY, "127.0.0.1", 80));
        Await.until("Redis listens", () -> connects(second, DB, "127.0.0.1", 6379));
        assertAllReplicasServe(steps.get(2));
        assertDatabaseIsIsolated();

        List<String> removal = Manual.shellBlocks(Manual.section(README, "Remove it"));
        run(first, removal.get(0));
        run(second, removal.get(0));
        run(first, removal.get(1));
        Await.until(
                "the networks are gone",
                () ->
                        run(second, "docker network ls -q -f name=frontend -f name=backend")
                                .isEmpty());
    }

    private void assertAllReplicasServe(String request) {
        int requests = 60;
        String replies = run(first, request.repeat(requests));
        assertEquals(
                IntStream.rangeClosed(1, requests).mapToObj(Integer::toString).toList(),
                Manual.find("visit (\\d+)", replies));
        String list = "docker ps --quiet --filter name=counter-app";
        List<String> replicas = (run(first, list) + run(second, list)).lines().toList();
        assertEquals(4, replicas.size());
        assertEquals(Set.copyOf(replicas), Set.copyOf(Manual.find("served by (\\w+)", replies)));
    }

    private void assertDatabaseIsIsolated() throws IOException {
        try (NetworkNamespace proxy = NetworkNamespace.open(first.namespace(PROXY))) {
            assertEquals(
                    DnsProbe.Outcome.NXDOMAIN,
                    proxy.run(() -> DnsProbe.query("db", Await.TIMEOUT)));
        }
        assertFalse(connects(first, PROXY, second.address(DB, "backend"), 6379));
        first.docker("network", "connect", "backend", PROXY).orFail();
        assertTrue(connects(first, PROXY, second.address("counter-app-1", "backend"), 80));
        assertFalse(connects(first, PROXY, second.address(DB, "backend"), 6379));
        assertTrue(connects(first, PROXY, DockerCluster.GATEWAY, 53));
        assertFalse(connects(second, DB, DockerCluster.GATEWAY, 53));
    }

    private static boolean connects(Docker host, String container, String address, int port) {
        return host.exec(container, "nc", "-w", "3", address, Integer.toString(port), "-e", "true")
                        .exit()
                == 0;
    }

    private static String run(Docker host, String script) {
        return host.machine()
                .sh(
                        "cd '"
                                + Manual.ROOT.resolve(README).toAbsolutePath().getParent()
                                + "'\n"
                                + script);
    }
}
