// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// Two Compose projects with the same service names, under real Docker.
@Tag("root")
@Tag("long")
@Tag("docker")
final class ComposeProjectsTest {
    @AutoClose private static DockerCluster cluster;
    private static Docker a;
    private static Docker b;

    @BeforeAll
    static void start() {
        cluster = new DockerCluster(Dist.launcher());
        a = cluster.onA;
        b = cluster.onB;
        List.of(a, b).forEach(StandInImages::busybox);
    }

    private static void awaitCaches(String... expected) {
        Supplier<Set<String>> found =
                () ->
                        Set.copyOf(
                                Manual.find(
                                        "Address: (10[.]\\S+)",
                                        a.exec("one-client-1", "nslookup", "-type=a", "cache")
                                                .out()));
        Await.until(
                "cache is " + List.of(expected),
                Duration.ofSeconds(30),
                () -> found.get().equals(Set.of(expected)),
                () -> found.get().toString());
    }

    @Test
    void aServiceNameStaysWithinItsComposeProject() {
        String service = "{image: busybox, command: sleep 1d, init: true, networks: [warren]}";
        for (Docker host : List.of(a, b)) {
            host.machine()
                    .write(
                            "/run/compose.yaml",
                            "{services: {cache: %1$s, client: %1$s}, networks: {warren: {external: true}}}"
                                    .formatted(service));
        }
        a.machine()
                .sh(
                        "cd /run; docker compose -p two up --detach cache; docker compose -p one up --detach");
        b.machine().sh("cd /run; docker compose -p one up --detach cache");
        String remote = b.address("one-cache-1", "warren");
        awaitCaches(a.address("one-cache-1", "warren"), remote);
        String report = cluster.a.warren("why", "one-client-1", "two-cache-1").out();
        assertTrue(report.contains("another Compose project: two-cache-1"), report);
        a.docker("rm", "--force", "one-cache-1").orFail();
        awaitCaches(remote);
        cluster.a.upgrade(Dist.launcher());
        awaitCaches(remote);
        b.docker("stop", "one-cache-1").orFail();
        awaitNoCache();
        a.machine().sh("cd /run; docker compose -p one create cache");
        cluster.a.upgrade(Dist.launcher());
        awaitNoCache();
    }

    private static void awaitNoCache() {
        Await.until(
                "the name does not exist",
                () ->
                        a.exec("one-client-1", "nslookup", "-type=a", "cache")
                                .out()
                                .contains("NXDOMAIN"));
        assertTrue(
                cluster.a
                        .warren("why", "one-client-1", "cache")
                        .err()
                        .contains("its own Compose project"));
    }
}
