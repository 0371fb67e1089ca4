// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.SteadyPing;

/// The everyday events in a cluster of three nodes: forming it, and restarting each part and
/// everything at once. All steps use one cluster, in order, so each also tests that the cluster
/// survived the step before.
///
///     a 10.9.0.1 ─┐
///     b 10.9.0.2 ─┼─ lan      containers ca 10.100.0.2, cb 10.100.0.3, cc 10.100.0.4
///     c 10.9.0.3 ─┘
@Tag("root")
@Scenario
@Tag("long")
final class ClusterTest {
    private static final String[] ADDRESS = {"10.100.0.2", "10.100.0.3", "10.100.0.4"};
    private static final String[] CONTAINER = {"ca", "cb", "cc"};

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static WarrenNode c;

    @BeforeAll
    static void createThreeNodes() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        c = Dist.node(lan, "c", 3);
    }

    @Test
    @Order(1)
    void containersOnTwoNodesReachEachOther() {
        a.init();
        b.join(a);
        a.container("ca", ADDRESS[0]);
        b.container("cb", ADDRESS[1]);
        a.awaitPing("ca", ADDRESS[1]);
        b.awaitPing("cb", ADDRESS[0]);
    }

    @Test
    @Order(2)
    void aThirdNodeFindsBothThroughOneSeed() {
        c.join(a);
        c.container("cc", ADDRESS[2]);
        for (WarrenNode node : nodes()) {
            node.awaitAlivePeers(2);
        }
        awaitEveryPair();
    }

    @Test
    @Order(3)
    void statusAndPeersReportAllFields() {
        JsonNode status = a.json("status");
        assertEquals("joined", status.path("state").asString());
        assertEquals("10.100.0.0/16", status.path("network").asString());
        assertEquals("a", status.path("node").path("name").asString());
        assertTrue(status.path("node").path("address").asString().startsWith("fd"));
        assertTrue(List.of("kernel", "userspace").contains(status.at("/node/tunnel").asString()));
        assertEquals(44, status.at("/node/publicKey").asString().length());
        assertEquals("ca", status.at("/containers/0/name").asString());
        assertEquals(ADDRESS[0], status.at("/containers/0/address").asString());

        JsonNode peers = a.json("peers");
        assertEquals(2, peers.size());
        for (JsonNode peer : peers) {
            assertEquals("alive", peer.path("state").asString());
            assertEquals("direct", peer.path("path").asString());
            assertTrue(peer.path("endpoint").asString().endsWith(":51820"), peer::toString);
            assertTrue(peer.path("lastHandshakeSeconds").asInt(-1) >= 0, peer::toString);
            assertTrue(peer.path("rxBytes").asLong() > 0, peer::toString);
            assertTrue(peer.path("txBytes").asLong() > 0, peer::toString);
            assertTrue(peer.path("mtu").asInt() >= 1280, peer::toString);
            assertTrue(peer.path("blocks").isArray(), peer::toString);
        }
    }

    @Test
    @Order(4)
    void noPingIsLostWhileAnAgentRestarts() {
        List<Integer> lost =
                lostWhile(
                        () -> {
                            b.stopAgent("TERM");
                            b.startAgent();
                        });
        assertEquals(List.of(), lost);
        a.awaitAlivePeers(2);
    }

    @Test
    @Order(5)
    void noPingIsLostWhenAnAgentIsKilled() {
        List<Integer> lost =
                lostWhile(
                        () -> {
                            b.stopAgent("KILL");
                            b.startAgent();
                        });
        assertEquals(List.of(), lost);
        a.awaitAlivePeers(2);
    }

    @Test
    @Order(6)
    void killedTunnelIsRestarted() {
        String before = b.json("status").at("/node/publicKey").asString();
        b.stopTunnel();
        awaitEveryPair();
        assertEquals(before, b.json("status").at("/node/publicKey").asString());
    }

    @Test
    @Order(7)
    void recoversFromFullRestart() {
        for (WarrenNode node : nodes()) {
            node.stopAgent("KILL");
            node.stopTunnel();
        }
        for (WarrenNode node : nodes()) {
            node.startAgent();
        }
        for (WarrenNode node : nodes()) {
            node.awaitAlivePeers(2);
        }
        awaitEveryPair();
    }

    @Test
    @Order(8)
    void aDetachedContainerIsUnreachable() {
        c.warren("detach", "cc").orFail();
        Await.until(
                "10.100.0.4 no longer answers",
                Duration.ofMinutes(1),
                () -> a.inContainer("ca", "ping", "-c1", "-W1", ADDRESS[2]).exit() != 0);
        assertEquals(0, c.json("status").path("containers").size());
        c.warren("detach", "cc").orFail();
        assertTrue(c.machine().sh("ip netns exec cc ip -br link").startsWith("lo"));
    }

    @Test
    @Order(9)
    void logsHaveNoExceptionOrSecret() {
        String token = a.warren("token").orFail().out().strip();
        for (WarrenNode node : nodes()) {
            assertFalse(node.log().contains("Exception"), node::log);
            assertFalse(node.log().contains(token), "the token stands in a log");
        }
    }

    private static List<WarrenNode> nodes() {
        return List.of(a, b, c);
    }

    private static void awaitEveryPair() {
        for (int from = 0; from < 3; from++) {
            for (int to = 0; to < 3; to++) {
                if (from != to) {
                    nodes().get(from).awaitPing(CONTAINER[from], ADDRESS[to]);
                }
            }
        }
    }

    /// The pings from `ca` to `cb` that were not answered during `event`.
    private static List<Integer> lostWhile(Runnable event) {
        a.awaitPing("ca", ADDRESS[1]);
        SteadyPing ping = new SteadyPing(a, "ca", ADDRESS[1]);
        event.run();
        b.awaitAlivePeers(2);
        return ping.unanswered();
    }
}
