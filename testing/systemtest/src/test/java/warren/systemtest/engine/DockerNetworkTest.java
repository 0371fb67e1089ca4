// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import warren.control.ContainerStatus;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Containers of two real Docker daemons on the overlay. `db` runs on b throughout.
@Tag("root")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("docker")
@Tag("scalable")
final class DockerNetworkTest {
    private static final String OUTSIDE = "10.9.0.9";
    private static final String[] SLEEP = {"/usr/bin/sleep", "1000"};

    /// Containers per node that start and stop concurrently. `./dev test --all` uses more.
    private static final int CONTAINERS = Integer.getInteger("warren.containers", 5);

    /// Few enough that each starts in time on a machine with few cores.
    private static final int MAX_CONCURRENT = 10;

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Machine outsider;
    private static Docker onA;
    private static Docker onB;
    private static String db;

    @BeforeAll
    static void twoNodesWithDocker() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        outsider = lan.gateway("outsider", 9);
        onA = new Docker(a.machine());
        onB = new Docker(b.machine());
        onA.start();
        onB.start();
        a.init();
        b.join(a);
        a.warren("docker", "enable").orFail();
        b.warren("docker", "enable").orFail();
        run(onB, "db");
        db = address(onB, "db");
    }

    @AfterEach
    void removeContainersOnA() {
        a.machine().sh("docker ps --all --quiet | xargs --no-run-if-empty docker rm --force");
        awaitContainersOnA(List.of());
    }

    private static void run(Docker docker, String name, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.add("--network=warren");
        docker.run(name, all, SLEEP);
    }

    private static String address(Docker docker, String name) {
        return inspect(docker, name, "IPAddress");
    }

    private static String inspect(Docker docker, String name, String field) {
        return inspect(docker, name, "warren", field);
    }

    private static String inspect(Docker docker, String name, String network, String field) {
        String format = "{{(index .NetworkSettings.Networks \"%s\").%s}}".formatted(network, field);
        return docker.docker("inspect", "--format", format, name).orFail().out().strip();
    }

    private static void awaitPing(Docker docker, String name, String address) {
        Await.until(name + " reaches " + address, () -> pings(docker, name, address));
    }

    private static boolean pings(Docker docker, String name, String address) {
        return docker.docker("exec", name, "/usr/bin/ping", "-c1", "-W1", address).exit() == 0;
    }

    private static void awaitContainersOnA(List<String> names) {
        a.await(
                "it has containers " + names,
                agent ->
                        agent.status().containers().stream()
                                .map(ContainerStatus::name)
                                .toList()
                                .equals(names));
    }

    @Test
    void containersReachPeersAndTheLan() {
        run(onA, "web");
        awaitPing(onA, "web", db);
        awaitPing(onA, "web", inspect(onB, "db", "GlobalIPv6Address"));
        awaitPing(onB, "db", address(onA, "web"));
        awaitPing(onA, "web", OUTSIDE);
        awaitContainersOnA(List.of("web"));
    }

    @Test
    void staticAddressIsUniqueInTheCluster() {
        run(onA, "web", "--ip=10.100.7.7");
        awaitPing(onB, "db", "10.100.7.7");
        Command.Result second =
                onB.runAttached(List.of("--rm", "--network=warren", "--ip=10.100.7.7"), "true");
        assertTrue(second.err().contains("10.100.7.7 is in use on node a"), second.toString());
    }

    private static void createIsolated(Docker docker, String subnet, String name) {
        docker.docker(
                        "network",
                        "create",
                        "--driver=warren",
                        "--ipam-driver=warren",
                        "--subnet=" + subnet,
                        name)
                .orFail();
    }

    @Test
    void isolatedNetworkBlocksOtherNetworks() {
        createIsolated(onA, "10.100.200.0/24", "blue");
        createIsolated(onB, "10.100.200.0/24", "blue");
        onA.run("one", List.of("--network=blue"), SLEEP);
        onB.run("two", List.of("--network=blue"), SLEEP);
        run(onA, "web");
        String one = inspect(onA, "one", "blue", "IPAddress");
        String db6 = inspect(onB, "db", "GlobalIPv6Address");
        List<String> two =
                List.of(
                        inspect(onB, "two", "blue", "IPAddress"),
                        inspect(onB, "two", "blue", "GlobalIPv6Address"));
        two.forEach(address -> awaitPing(onA, "one", address));

        // Docker routes a container only to its own network; this one has a default route.
        a.machine().sh("ip netns add loose");
        a.warren("attach", "loose", "--netns", "/run/netns/loose", "--ip", "10.100.200.0/24")
                .orFail();
        a.awaitPing("loose", two.getFirst());
        String loose =
                a.inContainer("loose", "hostname", "-I").orFail().out().replaceFirst("(?s) .*", "");
        onB.docker("exec", "two", "/usr/bin/ping", "-c1", "-W60", loose).orFail();
        for (String address : List.of(address(onA, "web"), db, db6)) {
            assertFalse(a.reaches("loose", address), address);
        }
        for (String address : List.of(one, loose, two.getFirst(), two.getLast())) {
            assertFalse(pings(onA, "web", address), address);
            assertFalse(pings(onB, "db", address), address);
        }
        // An unreachable destination must fail at once, not time out.
        String refused = onA.exec("one", "/bin/bash", "-c", "</dev/tcp/%s/80".formatted(db)).err();
        assertTrue(refused.contains("No route to host"), refused);
        assertTrue(a.warren("why", "web", "loose").out().contains("share no network"));
        assertTrue(a.warren("why", "loose", two.getFirst()).out().startsWith("loose reaches "));
        a.warren("detach", "loose").orFail();
        Await.until(
                "Docker's bridge brings them together neither",
                () ->
                        !a.machine()
                                .sh("ip -d link show master docker_gwbridge")
                                .contains("isolated off"));

        onA.docker("network", "connect", "warren", "one").orFail();
        awaitPing(onA, "one", db);
        two.forEach(address -> awaitPing(onA, "one", address));
        onB.docker("rm", "--force", "two").orFail();
        onB.docker("network", "rm", "blue").orFail();
    }

    @Test
    void aPublishedPortIsReachedFromOutsideAndFromTheOverlay() {
        onA.run(
                "web",
                List.of("--network=warren", "--publish=8080:80"),
                "/usr/bin/iperf3",
                "-s",
                "-p",
                "80");
        String connect = "timeout 2 bash -c '</dev/tcp/%s/%d'";
        Await.until(
                "the outsider reaches the published port",
                () -> outsider.succeeds("sh", "-c", connect.formatted("10.9.0.1", 8080)));
        String inside = connect.formatted(address(onA, "web"), 80);
        onB.docker("exec", "db", "/bin/sh", "-c", inside).orFail();
    }

    @Test
    void aRunningContainerIsConnectedAndDisconnected() {
        onA.run("other", List.of(), SLEEP);
        onA.docker("network", "connect", "warren", "other").orFail();
        awaitPing(onA, "other", db);
        onA.docker("network", "disconnect", "warren", "other").orFail();
        awaitContainersOnA(List.of());
    }

    @Test
    @Tag("long")
    void containersWorkAndDockerWaitsWhileTheAgentIsDown() {
        run(onA, "web");
        a.stopAgent("KILL");
        awaitPing(onA, "web", db);
        String retries = "grep -c 'Unable to connect to plugin' /run/docker.log || true";
        String before = a.machine().sh(retries);
        var late = CompletableFuture.runAsync(() -> run(onA, "late"));
        Await.until("Docker retries", () -> !a.machine().sh(retries).equals(before));
        // Docker gives up after 15 s, which an agent on a busy machine may need to start.
        onA.suspendDuring(a::startAgent);
        late.join();
        awaitPing(onB, "db", address(onA, "late"));
        awaitPing(onB, "db", address(onA, "web"));
        awaitContainersOnA(List.of("late", "web"));
    }

    @Test
    @Tag("long")
    void aKilledDockerRestoresOrCleansUpItsContainers() {
        run(onA, "web");
        run(onA, "always", "--restart=always");
        onA.kill();
        onA.start();
        awaitContainersOnA(List.of("always"));
        awaitPing(onB, "db", address(onA, "always"));
        String address = address(onA, "always");
        onA.kill();
        awaitPing(onB, "db", address);
        onA.start("--live-restore");
        awaitPing(onB, "db", address);
        assertEquals(address, address(onA, "always"));
    }

    @Test
    @Tag("long")
    void manyContainersStartAndStopInParallelOnBothNodes() {
        try (var all = Executors.newFixedThreadPool(2 * MAX_CONCURRENT)) {
            for (int i = 0; i < CONTAINERS; i++) {
                String name = "crowd" + i;
                all.execute(() -> run(onA, name));
                all.execute(() -> run(onB, name));
            }
        }
        Set<String> addresses = new HashSet<>();
        for (WarrenNode node : List.of(a, b)) {
            node.json("status")
                    .path("containers")
                    .forEach(it -> addresses.add(it.path("address").stringValue()));
        }
        assertEquals(2 * CONTAINERS + 1, addresses.size(), "none twice; db has one");
        assertEquals(CONTAINERS, pairs(a));
        String remove = "docker ps --quiet --filter name=crowd | xargs -P 9 -n 1 docker rm --force";
        List.of(a, b).parallelStream().forEach(node -> node.machine().sh(remove));
        assertEquals(0, pairs(a));
        assertEquals(1, pairs(b));
        a.await("no address is left over", _ -> inUse(a) == 1 && inUse(b) == 2);
    }

    private static long pairs(WarrenNode node) {
        String links = node.machine().sh("ip -brief link");
        return links.lines().filter(it -> it.matches("w[rx](?!fast|safe).*")).count();
    }

    /// Includes the node's own address.
    private static long inUse(WarrenNode node) {
        return node.json("addresses")
                .at("/owners/0/prefixes")
                .valueStream()
                .mapToLong(prefix -> prefix.path("inUse").longValue())
                .sum();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void networkIsRemovedOnceUnused() {
        createIsolated(onA, "10.100.201.0/24", "green");
        onA.run("web", List.of("--network=green"), SLEEP);
        Command.Result refused = a.warren("docker", "disable");
        assertTrue(
                refused.err().contains("cannot remove a Docker network: green has web"),
                refused.toString());
        onA.docker("network", "inspect", "warren", "green").orFail();
        removeContainersOnA();
        a.warren("docker", "disable").orFail();
        String left = onA.docker("network", "ls", "--format", "{{.Driver}}").orFail().out();
        assertFalse(left.contains("warren"), left);
        assertFalse(a.machine().succeeds("test", "-L", "/run/docker/plugins/warren.sock"));
    }
}
