// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Node `a` runs alongside a real Docker, which makes the host drop unknown traffic. Node `b` is on
/// a host that had forwarding disabled.
///
///     ca  10.100.0.2 ─┬ a 10.9.0.1 ─┐
///     web 172.17.0.2 ─┘             ├─ lan ─ outsider 10.9.0.9, the default gateway
///     cb  10.100.0.3 ─┬ b 10.9.0.2 ─┘
///     lan 172.31.0.2 ─┘
@Tag("root")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("docker")
@Tag("long")
final class DockerHostTest {
    private static final String CA = "10.100.0.2";
    private static final String CB = "10.100.0.3";
    private static final List<String> OUTSIDE = List.of("10.9.0.9", "fd09::9");

    private static final String SETTINGS =
            "cd /proc/sys/net; grep . ipv4/ip_forward ipv4/conf/*/tag ipv4/conf/eth0/forwarding"
                    + " ipv6/conf/all/forwarding ipv6/conf/eth0/forwarding"
                    + " ipv6/conf/eth0/accept_ra";

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Machine outsider;
    private static Docker docker;
    private static String before;

    @BeforeAll
    static void twoNodesOneOfThemWithDocker() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        outsider = lan.gateway("outsider", 9);
        docker = new Docker(a.machine());
        docker.start();
        before = b.machine().sh(SETTINGS);
        a.init();
        b.join(a);
        a.container("ca", CA);
        b.container("cb", CB);
    }

    @Test
    void containersReachPeersAndExternalHosts() {
        a.awaitPing("ca", CB);
        b.awaitPing("cb", CA);
        for (String address : OUTSIDE) {
            a.awaitPing("ca", address);
            b.awaitPing("cb", address);
        }
    }

    /// When Docker itself enables forwarding, it also sets the policy of FORWARD to drop again.
    @Test
    void recoversAfterFlushAndDockerRestart() {
        a.awaitPing("ca", CB);
        docker.stop();
        a.machine().sh("nft flush ruleset; sysctl -qw net.ipv4.ip_forward=0");
        docker.start();
        Await.until(
                "ca reaches cb again",
                Duration.ofSeconds(20),
                () -> a.reaches("ca", CB),
                () -> a.machine().sh("iptables -S") + a.log());
    }

    @Test
    void bridgeContainersAndPortsKeepWorking() {
        docker.run("web", List.of("--publish=8080:80"), "/usr/bin/iperf3", "-s", "-p", "80");
        docker.run("shut", List.of(), "/usr/bin/iperf3", "-s", "-p", "80");
        Await.until(
                "the outsider reaches the published port",
                Duration.ofMinutes(1),
                () -> connects(outsider, "10.9.0.1", 8080),
                () -> a.machine().sh("nft list ruleset"));
        assertEquals(0, a.inContainer("ca", connecting("10.9.0.1", 8080)).exit());
        assertTrue(connects(a.machine(), "172.17.0.3", 80));
        assertNotEquals(0, a.inContainer("ca", connecting("172.17.0.3", 80)).exit());
        docker.docker("exec", "web", "/usr/bin/ping", "-c1", "-W2", "10.9.0.9").orFail();
    }

    @Test
    void dockersRulesInTheRawTableLeaveTheFastPathOn() {
        docker.run("raw", List.of("--publish=127.0.0.1:8081:80"), "/usr/bin/iperf3", "-s");
        try {
            String rules = a.machine().sh("iptables -t raw -S");
            assertTrue(rules.contains("-j DROP"), rules);
            // The agent must have read Docker's rules by the time it has noticed the later ones.
            String own = " PREROUTING -p tcp --dport 9 -j DROP";
            a.machine().sh("iptables -t raw -A" + own);
            a.await("the fast path yields", agent -> !agent.fastPath().active());
            a.machine().sh("iptables -t raw -D" + own);
            a.await("the fast path is on", agent -> agent.fastPath().active());
        } finally {
            docker.docker("rm", "--force", "raw").orFail();
        }
    }

    private static boolean connects(Machine from, String address, int port) {
        return from.run(connecting(address, port)).exit() == 0;
    }

    private static String[] connecting(String address, int port) {
        return new String[] {
            "timeout", "2", "bash", "-c", "</dev/tcp/%s/%d".formatted(address, port)
        };
    }

    @Test
    void detectsFirewallDroppingContainerPackets() {
        b.awaitPing("cb", CA);
        b.machine()
                .sh(
                        "nft add table inet other; nft 'add chain inet other through"
                                + " { type filter hook forward priority 5; policy drop; }'");
        b.await(
                "the status names it",
                agent ->
                        !b.reaches("cb", CA)
                                && agent.status()
                                        .problems()
                                        .toString()
                                        .contains("inet other through"));
        b.machine().sh("nft delete table inet other");
        b.awaitPing("cb", CA);
        b.await("all is well", agent -> agent.status().problems().isEmpty());
    }

    @Test
    void nonRouterForwardsOnlyForContainers() {
        b.awaitPing("cb", OUTSIDE.getFirst());
        b.machine()
                .sh(
                        "ip netns add lan; ip link add eth1 type veth peer name eth0 netns lan;"
                                + " ip addr add 172.31.0.1/24 dev eth1; ip link set eth1 up;"
                                + " ip -n lan addr add 172.31.0.2/24 dev eth0;"
                                + " ip -n lan link set eth0 up;"
                                + " ip -n lan route add default via 172.31.0.1");
        b.awaitPing("cb", "172.31.0.2");
        assertEquals("2", b.machine().sh("cat /proc/sys/net/ipv6/conf/eth1/accept_ra").strip());
        outsider.sh("ip route add 172.31.0.0/24 via 10.9.0.2");
        assertNotEquals(0, outsider.run("ping", "-c1", "-W1", "172.31.0.2").exit());
        b.machine().sh("ip link del eth1; ip netns del lan");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void leaveRestoresHost() {
        for (WarrenNode node : List.of(a, b)) {
            node.warren("leave", "--force").orFail();
        }
        assertFalse(a.machine().sh("iptables -S").contains("WARREN"));
        assertTrue(a.machine().sh("iptables -S").contains("-P FORWARD DROP"));
        assertEquals(before, b.machine().sh(SETTINGS));
        assertEquals("", b.machine().sh("nft list ruleset"));
    }
}
