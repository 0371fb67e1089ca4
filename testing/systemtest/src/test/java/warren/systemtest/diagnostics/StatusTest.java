// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.control.AgentClient;
import warren.control.PeerCount;
import warren.control.Status;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// `warren status` reports each problem until it is fixed. All steps use one cluster, in order:
/// each leaves it healthy.
@Tag("root")
@Scenario
@Tag("long")
final class StatusTest {
    private static final String STATE = "/var/lib/warren/identity";

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static WarrenNode c;

    @BeforeAll
    static void createThreeMachines() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        c = Dist.node(lan, "c", 3);
        a.init();
    }

    private static void awaitAllConnected(WarrenNode node, int peers) {
        node.await(
                peers + " of " + peers + " peers are connected and nothing is wrong",
                agent ->
                        new PeerCount(peers, peers, 0).equals(agent.status().peers())
                                && agent.status().problems().isEmpty());
    }

    @Test
    @Order(1)
    void joinAndStatusReportATunnelThatDoesNotComeUp() {
        b.join(a);
        c.startAgent();
        c.machine()
                .sh(
                        "nft 'add table inet shut; add chain inet shut inbound { type filter hook input"
                                + " priority 0; }; add rule inet shut inbound udp dport 51820 drop'");
        String token = a.warren("token").orFail().out();
        Command.Result join = c.warrenReading(token, "join", "-", "--name", "c").orFail();
        assertTrue(join.err().contains("this host's own firewall drops"), join::toString);
        assertTrue(
                c.warren("status").out().lines().findFirst().orElse("").startsWith("0 of 2 peers"));
        c.machine().sh("nft delete table inet shut");
        awaitAllConnected(c, 2);
        awaitAllConnected(a, 2);
    }

    private static void awaitDead(WarrenNode node, String name) {
        node.await(
                name + " is dead",
                agent ->
                        agent.peers().stream()
                                .anyMatch(
                                        peer ->
                                                peer.name().equals(name)
                                                        && peer.state().equals("dead")));
    }

    /// Its addresses become free. When it starts again, it is a member again.
    @Test
    @Order(2)
    void allNodesForgetADeadNodeUntilItReturns() {
        assertEquals(1, a.warren("forget", "c").exit(), "a live node was forgotten");
        c.stopAgent("KILL");
        c.machine().sh("rm /run/wireguard/wg0.sock");
        awaitDead(a, "c");
        awaitDead(b, "c");
        a.warren("forget", "c").orFail();
        awaitAllConnected(a, 1);
        awaitAllConnected(b, 1);
        assertEquals(1, b.json("peers").size());
        assertEquals(2, b.json("addresses").path("owners").size());
        assertEquals(1, a.json("secret", "status").path("epoch").asInt(), "a new secret");
        c.startAgent();
        awaitAllConnected(a, 2);
        awaitAllConnected(c, 2);
    }

    @Test
    @Order(3)
    void aNodeReportsMissingStateAndRecoversOnceItIsRestored() {
        a.machine().sh("rm -r /var/lib/warren/*");
        a.await("its files are back", _ -> a.machine().run("test", "-e", STATE).exit() == 0);
        a.machine().sh("mkdir /run/warren/saved; cp -a /var/lib/warren/. /run/warren/saved");
        a.machine().sh("mount -t tmpfs -o ro tmpfs /var/lib/warren");
        a.awaitProblem("the state of this node cannot be saved in /var/lib/warren (Read-only");
        a.machine().sh("umount /var/lib/warren");
        awaitAllConnected(a, 2);

        String id = a.json("status").at("/node/id").asString();
        a.stopAgent("TERM");
        a.machine().sh("echo damaged > " + STATE);
        a.startAgent();
        a.await("it does not run", agent -> agent.status().state() == Status.State.FAILED);
        a.awaitProblem("cannot use " + STATE);
        assertEquals(1, a.warren("init").exit(), "it became another node");
        a.machine().sh("cp -a /run/warren/saved/. /var/lib/warren");
        a.await("it runs", agent -> agent.status().state() == Status.State.JOINED);
        assertEquals(id, a.json("status").at("/node/id").asString());
    }

    @Test
    @Order(4)
    void anAgentRestoresItsSocketAndItsLock() {
        a.machine().sh("rm /run/warren/*.lock " + AgentClient.SOCKET);
        a.await("it answers again", agent -> agent.status() != null);
        var teardown = a.warren("teardown");
        assertTrue(teardown.err().contains("stop the agent first"), teardown::toString);
    }
}
