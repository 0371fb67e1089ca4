// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Running;
import warren.lab.WarrenNode;
import warren.systemtest.CloudInitFile;
import warren.systemtest.Dist;

/// Invitations between real agents.
@Tag("root")
@Tag("long")
final class InvitationTest {
    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode issuer = Dist.node(lan, "issuer", 1);
    private final WarrenNode first = Dist.node(lan, "first", 2);
    private String invitation;

    @BeforeEach
    void invite() {
        first.launchAgent();
        issuer.init();
        invitation = issuer.warren("invite").orFail().out().strip();
        first.await("its agent answers", agent -> agent.status() != null);
    }

    @Test
    void twoSimultaneousJoinsAdmitExactlyOneAlsoAfterACrash() throws Exception {
        WarrenNode second = Dist.node(lan, "second", 3);
        second.startAgent();
        List<Command.Result> results;
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            var one = threads.submit(() -> join(first));
            var two = threads.submit(() -> join(second));
            results = List.of(one.get(), two.get());
        }
        assertEquals(
                List.of(0, 1),
                results.stream().map(Command.Result::exit).sorted().toList(),
                results::toString);
        int lost = results.getFirst().exit() == 0 ? 1 : 0;
        WarrenNode loser = List.of(first, second).get(lost);
        assertFails("already been used", results.get(lost));
        String logs = issuer.log() + first.log() + second.log();

        issuer.stopAgent("KILL");
        issuer.startAgent();
        assertFails("already been used", join(loser));
        assertEquals(1, issuer.ask(AgentCalls::peers).size());

        var list = issuer.json("invite", "list");
        assertFalse((logs + list).contains("warren2."));
        issuer.warren("invite", "revoke", list.at("/0/id").asString()).orFail();
        assertFails("was revoked", join(loser));
    }

    @Test
    void theCloudInitExampleWaitsForTheIssuerAndCanRunTwice() throws Exception {
        CloudInitFile example = CloudInitFile.read("user-data.yaml").with("INVITATION", invitation);
        issuer.stopAgent("TERM");

        Running setup = example.start(first);
        setup.await("it retries", Await.TIMEOUT, () -> setup.output().contains("retrying"));
        issuer.startAgent();
        CloudInitFile.awaitSuccess(setup);
        first.awaitHealthy();

        var id = first.json("status").at("/node/id");
        issuer.stopAgent("TERM");
        CloudInitFile.awaitSuccess(example.start(first));
        assertEquals(id, first.json("status").at("/node/id"));
    }

    @Test
    void aCorrectedJoinReplacesOneThatWaitsForAMistypedDial() {
        Running waiting = joinWithMistypedDial();
        Await.until(
                "the issuer lists the error",
                () ->
                        issuer.warren("invite", "list")
                                .out()
                                .contains("is dialing 10.9.0.99:51821: "));

        String corrected = issuer.warren("invite", "--dial", "10.9.0.2").orFail().out();
        first.warrenReading(corrected, "join", "-").orFail();
        Await.until("the first command exits", () -> !waiting.isAlive());
        assertTrue(waiting.output().contains("has replaced this join"), waiting::output);
    }

    @Test
    void aJoinWaitsForItsIssuerAcrossARestartUntilLeaveEndsIt() {
        Running waiting = joinWithMistypedDial();

        assertFalse(first.warren("doctor").out().contains("join-port-in-use"));
        first.stopAgent("KILL");
        first.startAgent();
        first.awaitProblem("still trying to join");

        first.warren("leave").orFail();
        Await.until("the join exits", () -> !waiting.isAlive());
    }

    private Running joinWithMistypedDial() {
        Machine machine = first.machine();
        machine.write(
                "/run/mistyped", issuer.warren("invite", "--dial", "10.9.0.99").orFail().out());
        Running waiting =
                machine.start(
                        machine.file("/run/join.log"),
                        Dist.launcher(),
                        "join",
                        "/run/mistyped",
                        "--wait",
                        "30m");
        first.awaitProblem("still trying to join");
        return waiting;
    }

    private Command.Result join(WarrenNode node) {
        return node.warrenReading(invitation, "join", "-");
    }

    private static void assertFails(String reason, Command.Result result) {
        assertEquals(1, result.exit(), result::toString);
        assertTrue(result.err().contains(reason), result::toString);
    }
}
