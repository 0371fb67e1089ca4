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
import warren.control.PeerStatus;
import warren.lab.Command;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.SteadyPing;

/// An ephemeral node beside a permanent one and a node on the last release.
/// Each node has a container `c`.
@Tag("root")
@Tag("long")
@Scenario
final class EphemeralNodesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int RUNNER_HOST = 3;
    private static final String RUNNER_ADDRESS = "10.100.0.4";

    @AutoClose private static Lan lan;
    private static WarrenNode server;
    private static WarrenNode old;
    private static WarrenNode runner;

    @BeforeAll
    static void createNodes() {
        lan = new Lan();
        server = Dist.node(lan, "server", 1);
        old =
                new WarrenNode(
                        lan.machine("old", 2), Fixtures.path("old-release", Fixtures.LAST_RELEASE));
        runner = Dist.node(lan, "runner", RUNNER_HOST);
        server.init();
        old.join(server);
        server.container("c", "10.100.0.2");
        old.container("c", "10.100.0.3");
    }

    private static Command.Result joinAsEphemeral(WarrenNode member) {
        return runner.warrenReading(
                member.invitation(),
                "join",
                "-",
                "--name",
                "runner",
                "--ephemeral",
                "--forget-after",
                TIMEOUT.toSeconds() + "s");
    }

    private static boolean listsRunner(List<PeerStatus> peers, String state) {
        return peers.stream()
                .anyMatch(peer -> peer.name().equals("runner") && peer.state().equals(state));
    }

    @Test
    @Order(2)
    void joinsThroughTheOlderNode() {
        runner.startAgent();
        joinAsEphemeral(old).orFail();
        runner.container("c", RUNNER_ADDRESS);

        old.awaitPing("c", RUNNER_ADDRESS);
        server.awaitPing("c", RUNNER_ADDRESS);
        server.awaitAlivePeers(2);
        assertTrue(server.warren("peers").orFail().out().contains("alive (ephemeral)"));
    }

    @Test
    @Order(3)
    void aStoppedAgentDoesNotExpireTheNode() throws InterruptedException {
        SteadyPing ping = new SteadyPing(old, "c", RUNNER_ADDRESS, 200);
        runner.stopAgent("KILL");
        server.await("the runner is dead", agent -> listsRunner(agent.peers(), "dead"));

        Thread.sleep(TIMEOUT.multipliedBy(3)); // nothing must happen in this time

        assertEquals(List.of(), ping.unanswered());
        assertFalse(server.log().contains("state=FORGOTTEN"), server::log);
    }

    @Test
    @Order(4)
    void anExpiredNodeIsListedAgainWhenOnlyItsTunnelReturns() {
        lan.cable(RUNNER_HOST, false);
        old.await("the runner is forgotten", agent -> agent.peers().size() == 1);

        lan.cable(RUNNER_HOST, true);

        server.awaitPing("c", RUNNER_ADDRESS);
        old.awaitPing("c", RUNNER_ADDRESS);
    }

    @Test
    @Order(5)
    void aVanishedNodeIsForgottenByBothReleases() {
        lan.cable(RUNNER_HOST, false);

        server.await(
                "the runner is forgotten",
                agent -> {
                    assertEquals(List.of(), agent.status().problems());
                    return agent.peers().size() == 1;
                });
        old.await("the runner is forgotten", agent -> agent.peers().size() == 1);
        old.awaitHealthy();
        old.container("successor", RUNNER_ADDRESS);
        server.awaitPing("c", RUNNER_ADDRESS);
    }

    @Test
    @Order(6)
    void theNodeReturnsAndTheConflictIsReported() {
        lan.cable(RUNNER_HOST, true);
        runner.startAgent();

        List.of(server, old, runner).forEach(node -> node.awaitAlivePeers(2));
        old.awaitProblem("address conflict");
        runner.awaitPing("c", "10.100.0.2");
    }
}
