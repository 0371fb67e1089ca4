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
import warren.lab.Fixtures;
import warren.lab.StandInImages;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// The names of Compose services, under real Docker and Compose.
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
        awaitAddresses("one-client-1", "cache", expected);
    }

    /// @param client a container on `a`
    private static void awaitAddresses(String client, String name, String... expected) {
        Supplier<Set<String>> found =
                () ->
                        Set.copyOf(
                                Manual.find(
                                        "Address: (10[.]\\S+)",
                                        a.exec(client, "nslookup", "-type=a", name).out()));
        Await.until(
                name + " is " + List.of(expected),
                Duration.ofSeconds(30),
                () -> found.get().equals(Set.of(expected)),
                () -> found.get().toString());
    }

    @Test
    void aPreStartHookGetsNoRequests() {
        String compose =
                Fixtures.path("conda-program", "compose-5") + " -f /run/hooks.yaml -p shop";
        String file =
                "{services: {web: {image: busybox, command: sleep 1d, init: true, networks: [warren], %s}}, networks: {warren: {external: true}}}";
        a.machine().write("/run/hooks.yaml", file.formatted(""));
        b.machine().write("/run/hooks.yaml", file.formatted("pre_start: [{command: sleep 1d}]"));
        a.machine().sh(compose + " up --detach");
        a.machine()
                .sh("docker run --detach --init --name visitor --network warren busybox sleep 1d");
        b.machine().sh(compose + " up --detach >/dev/null 2>&1 &");
        Supplier<String> hook =
                () ->
                        b.docker("ps", "--quiet", "--filter=label=com.docker.compose.hook")
                                .out()
                                .strip();
        Await.until("the hook runs", () -> !hook.get().isEmpty());

        String replica = a.address("shop-web-1", "warren");
        awaitAddresses(
                "visitor", "web.all.warren.internal", replica, b.address(hook.get(), "warren"));
        awaitAddresses("visitor", "web", replica);
        b.docker("rm", "--force", hook.get()).orFail();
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
