// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Interruption;
import warren.systemtest.Paths;
import warren.systemtest.UdpSockets;

/// Two containers whose nodes cannot punch through their NATs, and what happens to their traffic
/// when part of the path fails. Both nodes have the same private address, and their NAT mappings
/// expire within ten seconds.
///
///     ca 10.100.0.2 ── a 10.1.0.2 ─ NAT 10.9.0.11 ─┬─ c 10.9.0.3
///     cb 10.100.0.3 ── b 10.1.0.2 ─ NAT 10.9.0.12 ─┴─ d 10.9.0.4
@Tag("root")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RelayedPathTest {
    @AutoClose private static Lan internet;
    @AutoClose private static Lan home;
    @AutoClose private static Lan office;
    private static WarrenNode a;
    private static WarrenNode b;
    private static WarrenNode c;
    private static WarrenNode d;
    private static Machine router;

    @BeforeAll
    static void twoContainersBehindSymmetricNats() {
        internet = new Lan();
        home = new Lan(1);
        office = new Lan(1);
        a = Dist.node(home, "a", 2);
        b = Dist.node(office, "b", 2);
        c = Dist.node(internet, "c", 3);
        d = Dist.node(internet, "d", 4);
        router = Nat.SYMMETRIC.between(home, internet, 11);
        for (Machine nat : List.of(router, Nat.SYMMETRIC.between(office, internet, 12))) {
            nat.sh("cd /proc/sys/net/netfilter; echo 10 | tee nf_conntrack_udp_timeout*");
        }
        c.init();
        d.join(c);
        a.join(c);
        b.join(c);
        Interruption.containers(a, b);
    }

    /// Traffic resumes before the whole cluster has recovered from the previous test's fault.
    @BeforeEach
    void awaitHealthyCluster() {
        for (WarrenNode node : List.of(a, b, c, d)) {
            node.awaitAlivePeers(3);
        }
    }

    /// The current relay.
    private static WarrenNode relay() {
        String path = Paths.await(a, "b", "relayed", it -> it.startsWith("relayed by "));
        return path.endsWith("c") ? c : d;
    }

    private static void assertRecovers(String what, Runnable event) {
        Interruption.assertRecovers(a, b, what, event);
    }

    @Test
    @Order(1) // before any fault
    void doctorNamesRelay() {
        relay();
        String doctor = a.warren("doctor").out();
        assertTrue(doctor.contains("peers see this node at 10.9.0.11:"), doctor);
        assertTrue(doctor.contains("traffic is relayed by "), doctor);
        assertTrue(
                doctor.startsWith("this host and its network meet Warren's requirements"), doctor);
    }

    @Test
    @Tag("long")
    void killedRelayRecoversAllSessions() {
        WarrenNode relay = relay();
        assertRecovers(
                "relay restarted",
                () ->
                        relay.machine()
                                .sh(
                                        "kill -KILL $(ss -Hulnp sport = 51822"
                                                + " | sed 's/.*pid=\\([0-9]*\\).*/\\1/;q')"));
    }

    @Test
    @Tag("long")
    void theRelayReturnsAfterItsDirectoryIsDeleted() {
        WarrenNode relay = relay();
        String before = UdpSockets.inodes(relay, 51822);
        relay.machine().sh("mv /run/warren/relay /run/deleted; rm -r /run/deleted");
        relay.await(
                "a new relay runs",
                _ -> !List.of("", before).contains(UdpSockets.inodes(relay, 51822)));
    }

    @Test
    @Tag("long")
    void secondRelayReplacesADeadOne() {
        WarrenNode relay = relay();
        int host = relay == c ? 3 : 4;
        try {
            assertRecovers("relay gone", () -> internet.cable(host, false));
        } finally {
            internet.cable(host, true);
        }
    }

    @Test
    @Tag("long")
    void recoversAfterNatReset() {
        relay();
        assertRecovers(
                "NAT started anew", () -> router.sh("ip link set wan down; ip link set wan up"));
    }

    @Test
    @Tag("long")
    void aNodeMovesToAnotherAddress() {
        relay();
        assertRecovers(
                "node moved",
                () ->
                        a.machine()
                                .sh(
                                        "ip addr add 10.1.0.7/24 dev eth0;"
                                                + " ip addr del 10.1.0.2/24 dev eth0;"
                                                + " ip addr add 10.1.0.7/24 dev eth0 2>/dev/null;"
                                                + " ip route replace default via 10.1.0.1"));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void anEvictedNodeCannotUseTheRelay() {
        WarrenNode relay = relay();
        String key = b.json("status").at("/node/publicKey").asString();
        String members = "cat /run/warren/relay/members";
        assertTrue(relay.machine().sh(members).contains(key));
        c.warren("evict", "b", "--yes").orFail();
        Await.until("b is off the list", () -> !relay.machine().sh(members).contains(key));
    }
}
