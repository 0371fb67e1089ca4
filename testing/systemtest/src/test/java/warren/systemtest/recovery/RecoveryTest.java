// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.control.PeerStatus;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// Nodes that come back after a change: with other underlay addresses, with a seed whose name
/// resolves to another address, with a name used twice, or from a copied disk. All steps use one
/// cluster, in order.
@Tag("root")
@Tag("long")
@Scenario
final class RecoveryTest {
    private static final String SEED = "seed.wad.example";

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
    void findsTheOnlyReachableSeedOverIpv6() throws IOException {
        a.startAgent();
        a.warren("init", "--name", "a", "--endpoint", SEED, "--endpoint", "[fd09::1]").orFail();
        b.machine().sh("ip addr del 10.9.0.2/24 dev eth0");
        joinAsTwin(b); // b cannot resolve the name
        b.awaitAlivePeers(1);
        String endpoint = b.control().peers().getFirst().endpoint();
        b.machine().sh("ip addr add 10.9.0.2/24 dev eth0");
        assertEquals("[fd09::1]:51820", endpoint);
    }

    /// Returns the warnings of `join`.
    private static String joinAsTwin(WarrenNode node) throws IOException {
        node.startAgent();
        String token = a.control().token().token();
        return node.warrenReading(token, "join", "-", "--name", "twin").orFail().err();
    }

    @Test
    @Order(2)
    void everyNodeListsTheIdsOfTwoNodesWithOneName() throws IOException {
        String warnings = joinAsTwin(c);
        assertTrue(warnings.contains("problem: 2 nodes are called twin"), warnings);
        for (WarrenNode node : List.of(a, b, c)) {
            node.awaitAlivePeers(2);
        }
        String one = b.json("status").at("/node/id").asString();
        String other = c.json("status").at("/node/id").asString();
        assertNotEquals(one, other);
        for (WarrenNode node : List.of(a, b, c)) {
            String status = node.warren("status").orFail().out();
            assertEquals(1, Manual.find("(2 nodes are called twin)", status).size(), status);
            assertTrue(status.contains(one) && status.contains(other), status);
        }
        assertEquals(
                Set.of(one, other),
                a.control().peers().stream().map(PeerStatus::id).collect(Collectors.toSet()));
        b.container("cb", "10.100.0.2");
        c.container("cc", "10.100.0.3");
        b.awaitPing("cb", "10.100.0.3");
    }

    @Test
    @Order(3)
    void allNodesRecoverInAnyOrderAlthoughOneHasANewAddress() {
        stop(a, b, c);
        readdress(b, 2, 22);
        for (WarrenNode node : List.of(c, b, a)) {
            node.startAgent();
        }
        for (WarrenNode node : List.of(a, b, c)) {
            node.awaitAlivePeers(2);
        }
        b.awaitPing("cb", "10.100.0.3");
        c.awaitPing("cc", "10.100.0.2");
        c.await(
                "it knows b's new address",
                agent ->
                        agent.peers().stream()
                                .map(PeerStatus::endpoint)
                                .anyMatch(
                                        endpoint ->
                                                "10.9.0.22:51820".equals(endpoint)
                                                        || "[fd09::22]:51820".equals(endpoint)));
    }

    @Test
    @Order(4)
    void everyNodeReportsACopiedDisk() {
        stop(c);
        WarrenNode copy = Dist.node(lan, "copy", 4);
        Path state = c.machine().file("/var/lib/warren");
        Command.run(
                        "cp",
                        "-aT",
                        state.toString(),
                        copy.machine().file("/var/lib/warren").toString())
                .orFail();
        c.startAgent();
        copy.startAgent();
        for (WarrenNode twin : List.of(c, copy)) {
            twin.awaitProblem("another machine runs with this node's identity");
        }
        for (WarrenNode witness : List.of(a, b)) {
            witness.awaitProblem("two machines run with the identity of node twin");
        }
        copy.machine().close();
    }

    /// Both have moved, so they can find each other only by name.
    @Test
    @Order(5)
    void nodeWithoutPeersResolvesItsSeedAgain() {
        hosts("10.9.0.1 " + SEED);
        stop(a, b, c);
        readdress(a, 1, 11);
        readdress(b, 22, 23);
        b.startAgent(); // before the name resolves to the new address
        hosts("10.9.0.11 " + SEED);
        a.startAgent();
        b.awaitAlivePeers(1);
        a.awaitAlivePeers(1);
    }

    @Test
    @Order(6)
    void joinReconnectsNodesThatBothMovedWithoutAName() {
        stop(a, b);
        hosts("");
        readdress(a, 11, 12);
        readdress(b, 23, 24);
        a.startAgent();
        b.startAgent();
        a.warren("endpoint", "--auto").orFail();
        String id = b.json("status").at("/node/id").asString();
        String invitation = a.warren("invite").orFail().out();

        assertEquals(1, b.warrenReading(invitation, "join", "-", "--name", "new").exit());
        b.warrenReading(invitation, "join", "-").orFail();

        a.awaitAlivePeers(1);
        b.awaitAlivePeers(1);
        assertEquals(id, b.json("status").at("/node/id").asString());
    }

    @Test
    @Order(7)
    void onlyTheNodeThatMissedFourRotationsIsToldToRejoin() {
        stop(b);
        for (int i = 0; i < 2; i++) {
            assertEquals("", lockoutWarnings());
        }
        assertTrue(lockoutWarnings().contains("the next rotation or eviction locks out twin"));
        assertTrue(lockoutWarnings().contains("locked out after missing too many rotations"));
        b.startAgent();

        b.awaitProblem("this node missed too many secret rotations (epoch 1 here, 5 on a)");
        a.awaitProblem("twin missed too many secret rotations");
        a.warren("invite").orFail();
    }

    /// Rotates the secret on a. With `--json`, only warnings go to standard error.
    private static String lockoutWarnings() {
        return a.warren("secret", "rotate", "--timeout", "0", "--json").orFail().err();
    }

    private static void stop(WarrenNode... nodes) {
        for (WarrenNode node : nodes) {
            node.stopAgent("TERM");
            node.stopTunnel();
        }
    }

    /// Replaces both underlay addresses.
    private static void readdress(WarrenNode node, int host, int next) {
        node.machine()
                .sh(
                        """
                        ip addr del 10.9.0.%1$d/24 dev eth0; ip addr add 10.9.0.%2$d/24 dev eth0
                        ip addr del fd09::%1$d/64 dev eth0; ip addr add fd09::%2$d/64 dev eth0 nodad
                        """
                                .formatted(host, next));
    }

    /// Replaces `/etc/hosts` of a and b.
    private static void hosts(String line) {
        for (WarrenNode node : List.of(a, b)) {
            node.machine().sh("rm -f /etc/hosts; echo '" + line + "' >/etc/hosts");
        }
    }
}
