// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.control.DeviceStatus;
import warren.control.Diagnosis;
import warren.control.ErrorResponse;
import warren.control.Membership;
import warren.control.Outcome;
import warren.control.PeerCount;
import warren.control.Remedy;
import warren.control.Routes;
import warren.control.Status;

/// What `init`, `join` and `leave` report besides their result.
final class MembershipCommandsTest {
    private static final Membership MEMBER = new Membership("a", "b", "c", "d", "e");
    private static final Diagnosis BLOCKED =
            new Diagnosis(
                    "udp-blocked",
                    "UDP is blocked",
                    List.of("TCP passes"),
                    List.of(Remedy.of("open the port")),
                    null);
    private static final String REPORT =
            "problem: UDP is blocked [udp-blocked]\n  - TCP passes\n  fix: open the port\n";

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    @TempDir Path directory;
    private FakeAgent agent;
    private String invitation;

    @BeforeEach
    void start() throws IOException {
        agent = new FakeAgent(directory.resolve("agent.sock"));
        invitation = Files.writeString(directory.resolve("invitation"), "warren2.x").toString();
        answerStatus(0);
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    @Test
    void aNewNodeReportsItsProblems() {
        agent.answer("/v1/init", 200, MEMBER.jsonText());
        agent.answer("/v1/join", 200, MEMBER.jsonText());
        assertEquals(REPORT, run(0, "init"));
        assertEquals(REPORT, run(0, "join", invitation));
    }

    @Test
    void aRepeatedJoinSaysWhetherAnyPeerIsConnected() {
        agent.answer("/v1/join", 200, MEMBER.withAlreadyMember().jsonText());
        assertEquals(
                "problem: this node is not connected to any peer\n" + REPORT,
                run(0, "join", invitation));
        assertFalse(out.toString(StandardCharsets.UTF_8).contains("connected"));
        answerStatus(1);
        assertEquals("", run(0, "join", invitation));
        assertTrue(out.toString(StandardCharsets.UTF_8).endsWith("Connected peers: 1 of 2.\n"));
    }

    @Test
    void anOlderAgentsHintIsNotSplit() {
        agent.answer(
                "/v1/join",
                409,
                new ErrorResponse(
                                "no answer",
                                "this; that",
                                true,
                                "no answer",
                                List.of(),
                                List.of(Remedy.of("this; that")))
                        .jsonText());
        assertEquals("warren: no answer; this; that\n", run(1, "join", invitation));
    }

    @Test
    void aForcedLeaveNamesTheDeletedDevices() {
        var laptop = new DeviceStatus("laptop", "", "", "", null, null, 0, 0, null, null);
        agent.answer(Routes.DEVICES.path(), 200, "[" + laptop.jsonText() + "]");
        agent.answer("/v1/leave", 200, Outcome.changed(MEMBER).jsonText());
        assertEquals("", run(0, "leave", "--force"));
        assertEquals("deleted devices: laptop\n", out.toString(StandardCharsets.UTF_8));
    }

    private void answerStatus(int connected) {
        var status =
                new Status(
                        Status.State.JOINED,
                        null,
                        null,
                        null,
                        List.of(),
                        null,
                        new PeerCount(2, connected, 0),
                        List.of(),
                        List.of(),
                        null,
                        List.of(BLOCKED));
        agent.answer("/v1/status", 200, status.jsonText());
    }

    /// Returns the command's standard error.
    private String run(int exit, String... arguments) {
        var err = new ByteArrayOutputStream();
        assertEquals(
                exit,
                Commands.run(
                        FakeAgent.console(directory.resolve("agent.sock"), out, err), arguments));
        return err.toString(StandardCharsets.UTF_8);
    }
}
