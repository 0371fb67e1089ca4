// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.DockerCluster;
import warren.lab.Fixtures;
import warren.lab.UpstreamDns;
import warren.systemtest.Dist;
import warren.systemtest.Manual;
import warren.systemtest.Upstreams;

/// The resolver under many lookups and many containers.
@Tag("root")
@Tag("long")
@Tag("docker")
@Tag("scalable")
final class DnsLoadTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final int LOOKUPS = Integer.getInteger("warren.lookups", 2_000);
    private static final int BATCH = 1_000;
    private static final int CONTAINERS = Integer.getInteger("warren.containers", 25);

    @AutoClose private final DockerCluster cluster = new DockerCluster(Dist.launcher());
    @AutoClose private final UpstreamDns upstream = Upstreams.onGateway(cluster);

    /// A C library, and a program that calls its resolver.
    ///
    /// @param forward the command that resolves a name
    /// @param reverse the command that resolves an address
    /// @param addresses a pattern for the addresses in the output of `forward`
    /// @param names a pattern for the names in the output of `reverse`
    private record Libc(String forward, String reverse, String addresses, String names) {}

    private static final Libc GLIBC =
            new Libc("getent ahosts", "getent hosts", "(\\S+) +STREAM", "\\S+ +(\\S+)");
    private static final Libc MUSL =
            new Libc("/nslookup", "/nslookup", "Address \\d+: (\\S+)", "Address 1: \\S+ (\\S+)");

    @Test
    void glibcAndMuslGetNoWrongAnswer() {
        String musl = "--volume=" + Fixtures.path("musl-busybox") + ":/nslookup:ro";
        cluster.onA.run(
                "client",
                List.of("--network=warren", "--network-alias=pool", musl),
                "sleep",
                "inf");
        cluster.onB.run(
                "db",
                List.of("--network=warren", "--network-alias=pool", "--network-alias=s3.shop.test"),
                "sleep",
                "inf");
        String client = cluster.onA.address("client", "warren");
        String db = cluster.onB.address("db", "warren");
        Map<String, Set<String>> expected =
                Map.of(
                        "db",
                        Set.of(db),
                        "db.warren",
                        Set.of(db),
                        "s3.shop.test",
                        Set.of(db),
                        "client",
                        Set.of(client),
                        "pool",
                        Set.of(client, db),
                        "www.example",
                        Set.of(Upstreams.EXTERNAL),
                        "missing",
                        Set.of(),
                        db,
                        Set.of("db.warren"));
        List<String> keys = expected.keySet().stream().sorted().toList();
        Random random = new Random(SEED);
        for (int done = 0; done < LOOKUPS; done += 2 * BATCH) {
            List<String> batch = random.ints(BATCH, 0, keys.size()).mapToObj(keys::get).toList();
            Stream.of(GLIBC, MUSL).parallel().forEach(libc -> check(libc, batch, expected));
        }
    }

    private void check(Libc libc, List<String> keys, Map<String, Set<String>> expected) {
        StringBuilder script = new StringBuilder();
        for (String key : keys) {
            script.append(
                    "%s %s; echo ==\n"
                            .formatted(isAddress(key) ? libc.reverse() : libc.forward(), key));
        }
        String[] outputs =
                cluster.a
                        .machine()
                        .runWithInput(script.toString(), "docker", "exec", "-i", "client", "sh")
                        .orFail()
                        .out()
                        .split("==\n", -1);
        assertEquals(keys.size() + 1, outputs.length);
        for (int i = 0; i < keys.size(); i++) {
            String key = keys.get(i);
            List<String> found =
                    Manual.find(isAddress(key) ? libc.names() : libc.addresses(), outputs[i]);
            assertEquals(
                    expected.get(key),
                    Set.copyOf(found),
                    "%s %s, seed %d: %s".formatted(libc.forward(), key, SEED, outputs[i]));
        }
    }

    private static boolean isAddress(String key) {
        return Character.isDigit(key.charAt(0));
    }

    @Test
    void killedContainersLeaveNoNamespaceOrSocket() {
        cluster.onB.run("db", List.of("--network=warren"), "sleep", "inf");
        // The node's listeners on 169.254.1.1 open with its first container, and stay.
        cluster.onA.run("first", List.of("--network=warren"), "sleep", "inf");
        cluster.onA.sh("first", "dig @169.254.1.1 db");
        long namespaces = namespaces();
        long descriptors = descriptors();
        // Each also leaves a TCP connection to the resolver open.
        String script =
                "getent hosts db www.example; exec 3<>/dev/tcp/127.0.0.11/53; exec sleep inf";
        IntStream.range(0, CONTAINERS)
                .parallel()
                .forEach(
                        i ->
                                cluster.onA.run(
                                        "c" + i,
                                        List.of("--network=warren"),
                                        "bash",
                                        "-ec",
                                        script));
        assertEquals(namespaces + CONTAINERS, namespaces());
        assertTrue(descriptors() >= descriptors + CONTAINERS, "the agent has a socket in each");

        cluster.a.machine().sh("docker kill $(docker ps --quiet --filter name=^c)");
        Await.until(
                "back to %d namespaces and %d descriptors".formatted(namespaces, descriptors),
                Await.TIMEOUT,
                () -> namespaces() == namespaces && descriptors() <= descriptors,
                () -> namespaces() + " namespaces, " + descriptors() + " descriptors");
    }

    /// The kernel assigns an ID to the namespace of each veth peer, and drops it only when nothing
    /// refers to that namespace any more, not even a socket.
    private long namespaces() {
        return JsonMapper.shared()
                .readTree(cluster.a.machine().sh("ip -json netns list-id"))
                .size();
    }

    /// The agent's open sockets and namespaces.
    private long descriptors() {
        String directory = "/proc/" + cluster.a.agent().pid() + "/fd";
        return Command.run("find", directory, "-printf", "%l\\n")
                .out()
                .lines()
                .filter(it -> it.matches("socket:.*|net:.*|.*/netns/.*"))
                .count();
    }
}
