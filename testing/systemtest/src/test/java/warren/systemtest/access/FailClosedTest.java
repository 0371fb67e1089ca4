// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.lab.Namespaces.inside;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.Machine;
import warren.lab.Scenario;
import warren.lab.UdpKnock;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// Strangers try protected and isolated containers every 10 ms, over IPv4 and IPv6, while the
/// containers' node suffers one fault after another. `./dev test --all` repeats this with the fast
/// path off, and `KernelSecurityTest` repeats the flush on kernel WireGuard.
///
///     web, peer (isolated), stranger ── a ─┬─ gateway, another stranger
///      db, vault (isolated), stranger ── b ─┘
///
/// `queue` and `files`, also on b, have only the rules of their networks.
@Tag("root")
@Tag("docker")
@Scenario
final class FailClosedTest {
    private record Target(
            String name, String network, String address, String client, String option) {
        String arrivals() {
            return "/run/arrivals/" + name;
        }
    }

    private static final List<Target> TARGETS =
            List.of(
                    new Target(
                            "db",
                            "warren",
                            "10.100.0.5",
                            "web",
                            "--network=name=warren,ip=10.100.0.5,driver-opt=warren.allow=web"),
                    new Target(
                            "cache",
                            "warren",
                            "10.100.0.6",
                            "web",
                            "--network=name=warren,ip=10.100.0.6 --label=warren.allow=web"),
                    new Target(
                            "vault",
                            "back",
                            "10.100.200.5",
                            "peer",
                            "--network=name=back,ip=10.100.200.5"),
                    new Target(
                            "queue",
                            "warren",
                            "10.100.0.7",
                            "web",
                            "--network=name=warren,ip=10.100.0.7"),
                    new Target(
                            "files",
                            "closed",
                            "10.100.201.5",
                            "guard",
                            "--network=name=closed,ip=10.100.201.5"));

    @AutoClose private static DockerCluster cluster;
    private static WarrenNode b;
    private static Docker docker;
    private static Machine host;

    @BeforeAll
    static void start() {
        cluster = new DockerCluster(Dist.launcher());
        b = cluster.b;
        docker = cluster.onB;
        host = b.machine();
        b.warren("network", "create", "back", "--subnet", "10.100.200.0/24").orFail();
        b.warren("network", "create", "closed", "--subnet", "10.100.201.0/24").orFail();
        cluster.a.warren("access", "set", "queue", "web").orFail();
        cluster.a.warren("access", "set", "*", "guard", "--network", "closed").orFail();
        List<String> all = new ArrayList<>();
        for (Target target : TARGETS) {
            host.sh("mkdir -p " + target.arrivals());
            List<String> options = new ArrayList<>(List.of(target.option.split(" ")));
            options.addAll(
                    List.of("--stop-signal=KILL", "--volume=" + target.arrivals() + ":/arrivals"));
            docker.run(target.name, options, UdpKnock.receiver("/arrivals"));
            all.addAll(addresses(target));
        }
        cluster.a.container("web", null);
        cluster.a.container("peer", "10.100.200.9");
        cluster.a.container("guard", "10.100.201.9");
        cluster.a.container("neighbour", "10.100.201.10");
        knock(cluster.a, "neighbour", addresses(TARGETS.getLast()));
        TARGETS.forEach(it -> knock(cluster.a, it.client, addresses(it)));
        for (WarrenNode node : List.of(cluster.a, b)) {
            node.container("stranger", null);
            knock(node, "stranger", all);
        }
        all.forEach(
                it ->
                        cluster.gateway.sh(
                                "ip route add "
                                        + it
                                        + " via "
                                        + (it.contains(":") ? "fd09::2" : "10.9.0.2")));
        cluster.gateway.start(cluster.gateway.file("/run/knock.log"), UdpKnock.sender("lan", all));
        knockAtDockersBridge();
        assertOnlyClientsGetThrough();
    }

    /// The targets also have addresses on `docker_gwbridge`, which change when they restart.
    private static void knockAtDockersBridge() {
        String network =
                Manual.find(
                                "inet (\\d+[.]\\d+[.]\\d+[.])",
                                host.sh("ip address show docker_gwbridge"))
                        .getFirst();
        List<String> addresses =
                IntStream.rangeClosed(2, 1 + TARGETS.size()).mapToObj(it -> network + it).toList();
        cluster.gateway.sh("ip route add " + network + "0/24 via 10.9.0.2");
        cluster.gateway.start(
                cluster.gateway.file("/run/knock.log"), UdpKnock.sender("lan", addresses));
        docker.run(
                "bridged",
                List.of("--network=bridge", "--stop-signal=KILL"),
                UdpKnock.sender("bridged", addresses));
    }

    private static List<String> addresses(Target target) {
        return List.of(
                target.address,
                docker.inspect(
                        target.name,
                        "{{.NetworkSettings.Networks." + target.network + ".GlobalIPv6Address}}"));
    }

    private static void knock(WarrenNode node, String container, List<String> addresses) {
        Machine machine = node.machine();
        machine.startIn(
                container, machine.file("/run/knock.log"), UdpKnock.sender(container, addresses));
    }

    /// Waits for new datagrams of the admitted clients, which shows that the receivers work.
    private static void assertOnlyClientsGetThrough() {
        for (Target target : TARGETS) {
            String clients = "%1$s4\n%1$s6\n".formatted(target.client);
            host.sh("rm -f " + target.arrivals() + "/" + target.client + "?");
            Await.until(
                    target.client + " reaches " + target.name,
                    Await.TIMEOUT,
                    () -> host.sh("ls " + target.arrivals()).contains(clients),
                    b::log);
            assertEquals(clients, host.sh("ls " + target.arrivals()), target.name);
        }
    }

    private static void flush() {
        host.sh("nft flush ruleset");
    }

    @Test
    @Order(1)
    void firewallReloads() {
        for (int i = 0; i < 5; i++) {
            flush();
            Await.until(
                    "the table is back",
                    () -> host.succeeds("nft", "list", "table", "inet", "warren"));
            assertOnlyClientsGetThrough();
        }
    }

    @Test
    @Order(2)
    void reloadsWhileTheAgentsAreStopped() {
        List.of(cluster.a, b).forEach(it -> it.stopAgent("KILL"));
        for (WarrenNode node : List.of(cluster.a, b)) {
            node.machine().sh("nft flush ruleset");
        }
        host.sh("sleep 0.5");
        // A reloaded ruleset of the administrator, which marks all packets from the overlay.
        host.sh(
                "nft 'table inet own { chain marks { type filter hook prerouting priority -150; iifname \"w*\" meta mark set 1; }; }'; sleep 0.5");
        List.of(cluster.a, b).forEach(WarrenNode::startAgent);
        assertOnlyClientsGetThrough();
        host.sh("nft delete table inet own");
    }

    @Test
    @Order(3)
    void openConnectionsSurviveAFlush() throws IOException {
        for (String address : addresses(TARGETS.getFirst())) {
            try (ServerSocket server = inside(docker.namespace("db"), () -> new ServerSocket(0));
                    Socket client =
                            inside(
                                    cluster.a.machine().file("/run/netns/web"),
                                    () ->
                                            new Socket(
                                                    InetAddress.ofLiteral(address),
                                                    server.getLocalPort()));
                    Socket accepted = server.accept()) {
                b.agent()
                        .suspendDuring(
                                () -> {
                                    flush();
                                    Map.of(client, 1, accepted, 2).forEach(FailClosedTest::send);
                                    host.sh("sleep 0.5");
                                });
                for (Socket end : List.of(client, accepted)) {
                    end.setSoTimeout((int) Await.TIMEOUT.toMillis());
                }
                assertEquals(
                        List.of(1, 2),
                        List.of(accepted.getInputStream().read(), client.getInputStream().read()));
            }
            assertOnlyClientsGetThrough();
        }
    }

    private static void send(Socket socket, int value) {
        try {
            socket.getOutputStream().write(value);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    @Order(4)
    void reconnections() {
        for (Target target : TARGETS) {
            docker.docker("network", "disconnect", target.network, target.name).orFail();
            docker.docker("network", "connect", "--ip", target.address, target.network, target.name)
                    .orFail();
        }
        assertOnlyClientsGetThrough();
    }

    @Test
    @Order(5)
    void aFullDisk() {
        restartDuring(
                "mount -o remount,size=4m /var/lib; ! head -c 5M /dev/zero >/var/lib/filler",
                "rm /var/lib/filler; mount -o remount,size=1g /var/lib");
    }

    @Test
    @Order(6)
    void aReadOnlyDisk() {
        restartDuring(
                "mount --bind -o ro /var/lib/warren /var/lib/warren", "umount -l /var/lib/warren");
    }

    /// The containers may fail to start during the fault. The agent is killed before it can save
    /// anything that it has missed.
    private static void restartDuring(String fault, String repair) {
        host.sh(fault);
        TARGETS.forEach(it -> docker.docker("restart", it.name));
        b.stopAgent("KILL");
        host.sh(repair);
        b.startAgent();
        startTargets();
    }

    private static void startTargets() {
        for (Target target : TARGETS) {
            Await.until(
                    target.name + " starts",
                    Await.TIMEOUT,
                    () -> docker.docker("start", target.name).exit() == 0,
                    b::log);
        }
        assertOnlyClientsGetThrough();
    }

    @Test
    @Order(7)
    void dockerRestarts() {
        docker.stop();
        docker.start();
        startTargets();
    }

    /// Docker names the link `br-ID` if the user creates the network without naming the link.
    @Test
    @Order(8)
    void theUserReplacesDockersBridge() {
        String subnet =
                docker.docker(
                                "network",
                                "inspect",
                                "--format={{(index .IPAM.Config 0).Subnet}}",
                                "docker_gwbridge")
                        .orFail()
                        .out()
                        .strip();
        TARGETS.forEach(it -> docker.docker("stop", it.name).orFail());
        docker.docker("network", "rm", "docker_gwbridge").orFail();
        docker.docker("network", "create", "--subnet", subnet, "docker_gwbridge").orFail();
        docker.docker("start", "bridged").orFail();
        startTargets();
        firewallReloads();
    }

    @Test
    @Order(9)
    void renamedContainersKeepTheRulesOfTheirNames() {
        var set = cluster.a.warren("access", "set", "files", "guard", "--network", "closed");
        assertEquals(0, set.exit(), () -> set + "\n" + b.log());
        cluster.a.warren("access", "remove", "*", "--network", "closed").orFail();
        for (String name : List.of("queue", "files")) {
            docker.docker("rename", name, name + "-old").orFail();
            b.await(
                    name + " is renamed",
                    _ -> b.warren("containers").out().contains(name + "-old"));
            docker.docker("restart", name + "-old").orFail();
        }
        assertOnlyClientsGetThrough();
    }
}
