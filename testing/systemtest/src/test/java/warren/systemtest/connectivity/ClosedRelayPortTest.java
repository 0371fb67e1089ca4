// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.AgentCalls;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Paths;
import warren.systemtest.explore.ScriptedCluster;

/// The entry point's own firewall closes the relay's UDP port, which two nodes behind symmetric
/// NATs need. All steps use one cluster, in order.
@Tag("root")
@Tag("long")
@Scenario
final class ClosedRelayPortTest {
    private static final String CLOSED = "the relay of alder does not answer on UDP 51822";
    private static final String OVER_WEBSOCKET = "websocket, relayed by alder";

    @AutoClose private static ScriptedCluster cluster;
    private static WarrenNode entry;
    private static WarrenNode client;

    @BeforeAll
    static void createNodes() {
        cluster = new ScriptedCluster();
        cluster.perform(
                """
                node alder public websocket=443; node birch symmetric; node cedar symmetric
                attach birch b; attach cedar c
                """);
        cluster.settle();
        entry = cluster.node("alder");
        client = cluster.node("birch");
    }

    @Test
    @Order(1)
    void relayedTrafficMovesToWebSocketAndWhyGivesTheReason() {
        entry.machine()
                .sh(
                        """
                        nft add table inet own
                        nft add chain inet own input '{ type filter hook input priority 0; }'
                        nft add rule inet own input iifname != lo udp dport 51822 drop
                        """);

        client.awaitProblem(CLOSED);
        client.awaitPing("b", cluster.address("c"));
        Paths.await(client, "cedar", OVER_WEBSOCKET);
        Paths.await(client, "alder", "direct");
        String why = client.warren("why", "b", "c").orFail().out();
        assertTrue(why.contains(CLOSED), why);
    }

    @Test
    @Order(2)
    void aRestartedAgentReportsThePortAgain() {
        client.stopAgent("TERM");
        client.startAgent();

        client.awaitProblem(CLOSED);
        client.assertReaches("b", cluster.address("c"));
    }

    @Test
    @Order(3)
    void theEntryPointReportsARuleThatAlsoMatchesLoopbackAndItsCommandRepairsBoth() {
        entry.machine().sh("nft add rule inet own input udp dport 51822 drop");
        client.inContainer("b", "ping", "-c10", "-i0.2", "-w3", cluster.address("c"));

        entry.awaitProblem("drops all packets from WebSocket clients to its relay");
        var problems = entry.ask(AgentCalls::status).findings();
        assertEquals(1, problems.size(), problems::toString);
        entry.machine().sh(problems.getFirst().command());

        Paths.await(client, "cedar", "relayed by alder");
        client.awaitPing("b", cluster.address("c"));
        client.awaitHealthy();
    }
}
