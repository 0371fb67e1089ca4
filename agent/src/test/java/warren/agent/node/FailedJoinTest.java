// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.Agent;
import warren.agent.machine.kernel.FakeKernel;
import warren.cluster.join.JoinToken;
import warren.cluster.node.FastCurves;
import warren.cluster.node.HostPort;
import warren.control.Diagnosis;
import warren.control.InitRequest;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.PeerStatus;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.Status;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.net.IpPrefix;

/// If a join fails, there is no node afterwards, and no second one after the next attempt. With
/// machines in memory and real files.
@ExtendWith(FastCurves.class)
class FailedJoinTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private Agents agents;
    private Agents.Agent member;
    private Agents.Agent late;
    private String untouched;
    private JoinRequest join;

    @BeforeEach
    void aMemberAndAMachine() throws IOException {
        agents = new Agents(directory, 7);
        member = agents.init("member");
        late = agents.new Agent("late");
        untouched = late.text();
        join =
                new JoinRequest(
                        member.daemon().call(Routes.TOKEN).token(),
                        "late",
                        List.of(),
                        false,
                        null,
                        null);
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    private Path state() {
        return directory.resolve("late");
    }

    private void assertNoNode() throws IOException {
        assertEquals(Status.State.UNINITIALISED, late.status().state());
        assertEquals(untouched, late.text());
        try (Stream<Path> files = Files.list(state())) {
            assertEquals(List.of(), files.filter(Files::isRegularFile).toList());
        }
    }

    /// The states in which the member sees others.
    private List<String> seen() throws IOException {
        return member.peers().stream().map(PeerStatus::state).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "node.json", "records"})
    void aJoinThatCannotBeSavedLeavesNoNode(String file) throws IOException {
        Path obstacle = Files.createDirectories(state().resolve(file + ".new/obstacle"));
        assertThrows(IOException.class, () -> late.join(join));
        assertNoNode();
        if (!"records".equals(file)) {
            assertEquals(List.of(), seen(), "the cluster has heard of it");
        }
        Files.delete(obstacle);
        Files.delete(obstacle.getParent());
        late.join(join);
        assertEquals(Status.State.JOINED, late.status().state());
    }

    /// The next attempt uses the same identity, so no second node stays in the cluster.
    @Test
    void aJoinWhoseAnswerWasLostLeavesNoSecondNode() throws IOException {
        member.host().loseWelcomes(true);
        assertThrows(IOException.class, () -> late.join(join));
        assertNoNode();
        assertEquals(1, seen().size(), "the member has not admitted it");
        member.host().loseWelcomes(false);
        late.join(join);
        agents.pass(Duration.ofSeconds(10));
        assertEquals(List.of("alive"), seen(), "the first attempt left another node");
    }

    @Test
    void anInvitationOfAReplacedIssuerNeedsANewInvitation() throws IOException {
        JoinRequest old = invitation();
        member.leave(new LeaveRequest(true));
        member.daemon().init(new InitRequest("member", null, List.of(), false));
        assertFailure(old, "another node answers at the issuer's address", "warren invite");
    }

    @Test
    void aStoppedAgentIsToldApartFromASilentHost() throws IOException {
        JoinRequest request = invitation();
        member.kill();
        assertFailure(
                request,
                "the connection to the invitation's issuer was refused",
                "systemctl start warren");
        agents.cutOff(member);
        assertFailure(request, "the invitation's issuer did not answer", "open TCP port");
    }

    @Test
    void aMemberWithOnlyTheOtherIpVersionIsNamed() {
        JoinToken token = JoinToken.parse(join.token());
        String v6 =
                new JoinToken(
                                token.cluster(),
                                token.secret(),
                                List.of(HostPort.parse("[2001:db8::7]", 51820)))
                        .encode();
        assertFailure(
                new JoinRequest(v6, "late", List.of(), false, null, null),
                "this host and the member share no IP version",
                "both IPv4 and IPv6");
    }

    private JoinRequest invitation() throws IOException {
        return new JoinRequest(
                member.daemon()
                        .call(Routes.CREATE_INVITATION, new InviteRequest(null, null))
                        .invitation(),
                "late",
                List.of(),
                false,
                null,
                null);
    }

    /// Checks the refusal, and that `status` repeats its parts.
    private void assertFailure(JoinRequest request, String summary, String firstRemedy) {
        Diagnosis refusal =
                Diagnosis.of(assertThrows(RefusedException.class, () -> late.join(request)));
        assertEquals("cannot join: " + summary, refusal.summary());
        assertTrue(refusal.remedies().getFirst().line().contains(firstRemedy), refusal::toString);
        assertEquals(
                List.of(
                        new Diagnosis(
                                "join-failed",
                                "the last join failed: " + summary,
                                refusal.evidence(),
                                refusal.remedies(),
                                null)),
                late.diagnoses());
    }

    @Test
    void anOverlappingRouteIsRefusedWithAListOfRemedies() throws IOException {
        FakeKernel kernel = late.host().kernel();
        kernel.route(
                Route.to(IpPrefix.parse("10.100.7.0/24"))
                        .dev(kernel.addLink("eth7", "", 1500, null).index())
                        .protocol(RtnetlinkConstants.RTPROT_BOOT)
                        .table(RtnetlinkConstants.RT_TABLE_MAIN)
                        .build());

        for (JoinRequest request : List.of(join, invitation())) {
            Diagnosis refusal =
                    Diagnosis.of(assertThrows(RefusedException.class, () -> late.join(request)));
            assertEquals(
                    "cannot join: the overlay network 10.100.0.0/16 overlaps this host's route 10.100.7.0/24 dev eth7",
                    refusal.summary());
            assertEquals(3, refusal.remedies().size());
        }
    }
}
