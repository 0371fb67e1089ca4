// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.DetachRequest;
import warren.control.TrustRequest;
import warren.control.WhyRequest;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// Access rules with real Docker. `db` is on node b, and each node has a `web` and a `guest`.
@Tag("root")
@Tag("docker")
final class AccessRulesTest {
    private static final String RULE = "web:5432 web:6000-6010/udp backup *:9187/tcp";
    private static final List<String> PORTS =
            List.of(
                    "5432/tcp",
                    "5432/udp",
                    "6010/udp",
                    "6010/tcp",
                    "6011/udp",
                    "9187/tcp",
                    "9187/udp");

    @AutoClose private static DockerCluster cluster;
    private static List<String> addresses;

    @BeforeAll
    static void start() {
        cluster = new DockerCluster(Dist.launcher());
        run(cluster.onB, "db", "driver-opt=warren.allow=" + RULE).orFail();
        addresses =
                List.of(
                        cluster.onB.address("db", "warren"),
                        cluster.onB.inspect(
                                "db", "{{.NetworkSettings.Networks.warren.GlobalIPv6Address}}"));
        for (Docker docker : List.of(cluster.onA, cluster.onB)) {
            run(docker, "app", "alias=web").orFail();
            run(docker, "guest", "alias=visitor").orFail();
        }
    }

    private static Command.Result run(Docker docker, String name, String options) {
        return docker.runAttached(
                List.of(
                        "--detach",
                        "--name=" + name,
                        "--stop-signal=KILL",
                        "--sysctl=net.ipv4.icmp_ratelimit=0",
                        "--sysctl=net.ipv6.icmp.ratelimit=0",
                        "--network=name=warren," + options),
                "/usr/bin/sleep",
                "3000");
    }

    private static void awaitOpen(Path netns, String address, String port) {
        Await.until(
                netns + " reaches " + address + " " + port,
                () -> PortProbe.responds(netns, address, port));
    }

    private static void assertOpenPorts(Docker docker, String client, List<String> open) {
        Path netns = docker.namespace(client);
        for (String address : addresses) {
            open.forEach(port -> awaitOpen(netns, address, port));
            assertEquals(
                    List.of(),
                    PORTS.parallelStream()
                            .filter(
                                    it ->
                                            !open.contains(it)
                                                    && PortProbe.responds(netns, address, it))
                            .toList(),
                    client + " to " + address);
        }
    }

    private static void usePath(String path) {
        for (WarrenNode node : List.of(cluster.a, cluster.b)) {
            boolean trusted = !node.ask(agent -> agent.trust()).subnets().isEmpty();
            if (trusted != path.equals("vxlan")) {
                node.ask(agent -> agent.trust(new TrustRequest("10.9.0.0/24", trusted)));
            }
        }
        for (WarrenNode node : List.of(cluster.a, cluster.b)) {
            node.await(
                    "the path is " + path,
                    agent ->
                            agent.peers().getFirst().path().equals(path)
                                    && agent.fastPath().containers() >= 2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "direct", "vxlan"})
    void admitsOnlyWhatItLists(String path) {
        Docker docker = path.equals("local") ? cluster.onB : cluster.onA;
        usePath(path.equals("local") ? "direct" : path);

        assertOpenPorts(docker, "app", List.of("5432/tcp", "5432/udp", "6010/udp", "9187/tcp"));
        assertOpenPorts(docker, "guest", List.of("9187/tcp"));
        for (String field : List.of("IPAddress", "GlobalIPv6Address")) {
            String guest =
                    docker.inspect("guest", "{{.NetworkSettings.Networks.warren." + field + "}}");
            awaitOpen(cluster.onB.namespace("db"), guest, "80/tcp");
            awaitOpen(cluster.onB.namespace("db"), guest, "80/udp"); // by related ICMP
        }
    }

    @Test
    void aListedJobLosesNoDatagram() {
        run(cluster.onB, "statsd", "driver-opt=warren.allow=job:8125 *:80").orFail();
        for (Docker docker : List.of(cluster.onA, cluster.onB, cluster.onA, cluster.onB)) {
            docker.runAttached(
                            List.of("--rm", "--network=name=warren,alias=job"),
                            "/usr/bin/bash",
                            "-c",
                            "echo x >/dev/udp/statsd/8125")
                    .orFail();
        }
        assertEquals(
                List.of("4"),
                Manual.find(
                        "UdpNoPorts +(\\d+)", cluster.onB.sh("statsd", "nstat -asz UdpNoPorts")));
        cluster.onB.docker("rm", "--force", "statsd").orFail();
    }

    @Test
    @Tag("long")
    void statusAndWhyNameAContainerThatHasLostItsNetwork() {
        cluster.onB.run(
                "broken",
                List.of("--network=warren", "--cap-add=NET_ADMIN"),
                "/usr/bin/sleep",
                "3000");
        String address = cluster.onB.address("broken", "warren");
        String link =
                cluster.onB.sh("broken", "ip -o address show to " + address).split(" +", -1)[1];
        cluster.onB.sh("broken", "ip link set " + link + " down");
        cluster.b.awaitProblem("broken (" + address + ") has no working interface");

        cluster.onB.sh("broken", "ip link set " + link + " up");
        cluster.b.awaitProblem("broken (" + address + ") has no route");
        String verdict =
                cluster.a.ask(agent -> agent.why(new WhyRequest("guest", "broken"))).verdict();
        assertTrue(verdict.contains("has no route to its network"), verdict);

        cluster.onB.sh("broken", "ip link delete " + link);
        cluster.b.awaitProblem("broken (" + address + ") has lost its interface");
        cluster.onB.docker("rm", "--force", "broken").orFail();
        cluster.b.await(
                "the problem is gone",
                agent -> !agent.status().problems().toString().contains("broken"));
    }

    @Test
    void theGatewayBridgeIsNoWayAround() {
        String outer =
                cluster.onB
                        .sh("db", "ip -o route get 10.9.0.9")
                        .replaceFirst("(?s).* src (\\S+).*", "$1");
        cluster.b.container("plain", null);
        awaitOpen(cluster.b.machine().file("/proc/1/ns/net"), outer, "5432/tcp");

        assertFalse(PortProbe.responds(cluster.onB.namespace("guest"), outer, "5432/tcp"));
        assertFalse(
                PortProbe.responds(
                        cluster.b.machine().file("/run/netns/plain"), outer, "5432/tcp"));
    }

    @Test
    void aStoppedAgentKeepsEnforcingAndItsClientsAddressesAreNotReused() {
        String fixed = "ip=10.100.0.9";
        run(cluster.onA, "backup", fixed).orFail();
        assertOpenPorts(cluster.onA, "backup", PORTS);
        cluster.b.stopAgent("KILL");
        try {
            assertOpenPorts(cluster.onA, "guest", List.of("9187/tcp"));
            cluster.onA.docker("restart", "backup").orFail();
            assertOpenPorts(cluster.onA, "backup", PORTS);

            cluster.onA.docker("rename", "backup", "former").orFail();
            cluster.a.awaitProblem("former cannot send to other nodes");
            assertOpenPorts(cluster.onA, "former", List.of());

            cluster.onA.docker("rm", "--force", "former").orFail();
            assertFails("still admits 10.100.0.9 as backup", run(cluster.onA, "next", fixed));
            cluster.a.upgrade(Dist.launcher());
            assertFails("still admits 10.100.0.9 as backup", cluster.onA.docker("start", "next"));
        } finally {
            cluster.b.startAgent();
        }
        Await.until("the address is free", () -> cluster.onA.docker("start", "next").exit() == 0);
        assertOpenPorts(cluster.onA, "next", List.of("9187/tcp"));
    }

    @Test
    void aContainerDoesNotInheritTheFlowsOfItsAddress() {
        String send =
                "IO::Socket::INET->new(Proto => 'udp', LocalPort => 7946, PeerAddr => shift)->send('x')";
        WarrenNode node = cluster.b;
        node.container("peer", "10.100.0.21");
        node.container("first", "10.100.0.20", "*");
        node.inContainer("first", "perl", "-MIO::Socket", "-e", send, "10.100.0.21:7946").orFail();
        node.ask(agent -> agent.detach(new DetachRequest("first")));
        node.container("second", "10.100.0.20", "*:80");

        node.inContainer("peer", "perl", "-MIO::Socket", "-e", send, "10.100.0.20:7946").orFail();

        awaitOpen(node.machine().file("/run/netns/peer"), "10.100.0.20", "80/tcp");
        assertEquals(
                List.of("0"),
                Manual.find(
                        "UdpNoPorts +(\\d+)",
                        node.inContainer("second", "nstat", "-asz", "UdpNoPorts").out()));
    }

    @Test
    void mistakesFailTheStart() {
        assertFails("\"web:http\"", run(cluster.onA, "bad1", "driver-opt=warren.allow=web:http"));
        assertFails("warren.alow", run(cluster.onA, "bad2", "driver-opt=warren.alow=web"));
        assertFails(
                "not of a network",
                cluster.onA.docker(
                        "network",
                        "create",
                        "--driver=warren",
                        "--ipam-driver=warren",
                        "--subnet=10.100.200.0/24",
                        "--opt=warren.allow=web",
                        "back"));
    }

    private static void assertFails(String words, Command.Result result) {
        assertTrue(result.exit() != 0 && result.err().contains(words), result::toString);
    }

    @Test
    @Tag("long")
    void operatorsSeeTheRuleAndWhatItRefuses() throws IOException {
        String quoted = RULE.replace(" ", ", ");
        try (NetworkNamespace db = NetworkNamespace.open(cluster.onB.namespace("db"));
                ServerSocket _ = db.run(() -> new ServerSocket(5432))) {
            cluster.a.await(
                    "it admits app", agent -> agent.why(new WhyRequest("app", "db:5432")).good());
        }
        assertTrue(
                cluster.a
                        .warren("why", "guest", "db:5432")
                        .out()
                        .contains(
                                "refuses guest on port 5432/tcp [access-denied]\n  - the rule is \""
                                        + quoted));
        assertTrue(cluster.a.warren("containers").out().contains(quoted));

        long before = refused();
        assertFalse(
                PortProbe.responds(
                        cluster.onB.namespace("guest"), addresses.getFirst(), "5432/udp"));
        cluster.b.upgrade(Dist.launcher());
        assertEquals(before + 1, refused());
    }

    private static long refused() {
        String metrics =
                cluster.b
                        .machine()
                        .sh("curl -s --unix-socket /run/warren/agent.sock http://warren/metrics");
        return Long.parseLong(
                Manual.find("warren_refused_packets_total.*container=\"db\".* (\\d+)", metrics)
                        .getFirst());
    }

    @Test
    void isClosedFromItsFirstPacket() throws Exception {
        restartUnderProbes(3);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"direct", "vxlan"})
    @Tag("scalable")
    void staysClosedDuringManyRestarts(String path) throws Exception {
        usePath(path);
        restartUnderProbes(Integer.getInteger("warren.restarts", 10));
    }

    private static void restartUnderProbes(int restarts) throws Exception {
        // The node resets connections while the address is unused. Only the container's responses
        // count.
        cluster.b
                .machine()
                .sh(
                        "nft 'table inet quiet { chain own { type filter hook output priority 0; tcp sport 5432 drop; }; }'");
        AtomicBoolean done = new AtomicBoolean();
        List<Future<Integer>> responses = new ArrayList<>();
        try (var threads = Executors.newCachedThreadPool()) {
            try {
                for (Docker docker : List.of(cluster.onA, cluster.onB)) {
                    Path guest = docker.namespace("guest");
                    addresses.forEach(
                            it -> responses.add(threads.submit(() -> probe(guest, it, done))));
                }
                Path web = cluster.onA.namespace("app");
                for (int i = 0; i < restarts; i++) {
                    cluster.onB.docker("restart", "db").orFail();
                    awaitOpen(web, addresses.getFirst(), "5432/tcp");
                }
            } finally {
                done.set(true);
            }
        } finally {
            cluster.b.machine().sh("nft delete table inet quiet");
        }
        for (Future<Integer> each : responses) {
            assertEquals(0, each.get());
        }
    }

    private static int probe(Path netns, String address, AtomicBoolean done) throws IOException {
        var to = new InetSocketAddress(InetAddress.ofLiteral(address), 5432);
        try (NetworkNamespace from = NetworkNamespace.open(netns)) {
            return from.run(
                    () -> {
                        int responses = 0;
                        while (!done.get()) {
                            responses += PortProbe.tcp(to, 10) ? 1 : 0;
                        }
                        return responses;
                    });
        }
    }
}
