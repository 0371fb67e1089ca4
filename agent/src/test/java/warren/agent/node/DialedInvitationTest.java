// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.host.MemoryInternet;
import warren.cluster.node.FastCurves;
import warren.control.DialRequest;
import warren.control.InitRequest;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.NewInvitation;
import warren.control.PeerStatus;
import warren.control.RefusedException;
import warren.control.RevokeRequest;
import warren.control.Routes;

/// Issuers behind symmetric NATs that connect to a public host, as whole agents in virtual time.
@ExtendWith(FastCurves.class)
final class DialedInvitationTest {
    private final long seed = Long.getLong("warren.seed", 1);
    @AutoClose private Agents agents;
    private MemoryInternet internet;
    private Agents.Agent old;
    private Agents.Agent b;
    private Agents.Agent c;
    private Agents.Agent server;

    @BeforeEach
    void twoNodesBehindNatAndTheirRelay(@TempDir(factory = Agents.InMemory.class) Path directory)
            throws IOException {
        agents = new Agents(directory, seed);
        internet = agents.network().useInternet();
        old = agents.host("old", internet, MemoryInternet.Uplink.PUBLIC);
        b = agents.host("b", internet, MemoryInternet.Uplink.SYMMETRIC_NAT);
        c = agents.host("c", internet, MemoryInternet.Uplink.SYMMETRIC_NAT);
        server = agents.host("server", internet, MemoryInternet.Uplink.PUBLIC);
        old.daemon().init(new InitRequest("old", null, List.of(), false));
        join(b, invite(old).invitation());
        join(c, invite(old).invitation());
        pass(30);
    }

    private void pass(int seconds) {
        agents.pass(Duration.ofSeconds(seconds));
    }

    private static NewInvitation invite(Agents.Agent issuer) throws IOException {
        return issuer.daemon().call(Routes.CREATE_INVITATION, new InviteRequest(null, null));
    }

    private NewInvitation dial(Agents.Agent issuer) throws IOException {
        var request = new DialRequest(server.host().address().toString(), null);
        return issuer.daemon().call(Routes.CREATE_DIALED_INVITATION, request);
    }

    @CanIgnoreReturnValue
    private static Membership join(Agents.Agent agent, String invitation) throws IOException {
        return agent.join(new JoinRequest(invitation, agent.name(), List.of(), false, null, null));
    }

    private void assertNoLongerDials(Agents.Agent issuer) throws IOException {
        pass(10);
        int dials = issuer.host().dials();
        issuer.restart();
        pass(60);
        assertEquals(dials, issuer.host().dials(), "seed " + seed);
        assertFalse(Files.exists(issuer.file(NodeFiles.INVITATION_DIALS)));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 600})
    void aReplacementForTheOnlyPublicNodeReconnectsTheOthers(int outageSeconds) throws IOException {
        agents.cutOff(old); // its relay would outlive its agent
        agents.destroy(old);
        pass(outageSeconds);

        long start = b.host().nanoTime();
        assertFalse(join(server, dial(b).invitation()).alreadyMember());
        assertTrue(join(server, dial(c).invitation()).alreadyMember());
        agents.pass(Duration.ofSeconds(60).minusNanos(b.host().nanoTime() - start));

        for (Agents.Agent each : List.of(b, c)) {
            PeerStatus other =
                    each.peers().stream()
                            .filter(it -> it.name().length() == 1)
                            .findAny()
                            .orElseThrow();
            assertEquals(
                    "alive, relayed by server",
                    other.state() + ", " + other.path(),
                    "seed " + seed);
        }
    }

    @Test
    void otherMembersFindTheNewNodeAndTheIssuerStopsDialing() throws IOException {
        join(server, dial(b).invitation());
        pass(30);
        assertEquals("alive", c.peerStates().get("server"), "seed " + seed);
        assertEquals("used", b.daemon().call(Routes.INVITATIONS).getFirst().state());
        assertNoLongerDials(b);
    }

    @Test
    void theIssuerKeepsDialingAcrossARestartAndALostWelcome() throws IOException {
        String invitation = dial(b).invitation();
        b.restart();
        pass(1200);
        b.host().loseWelcomes(true);
        assertThrows(RefusedException.class, () -> join(server, invitation));
        b.host().loseWelcomes(false);
        join(server, invitation);
        assertEquals(3, b.peers().size());
    }

    @Test
    void aMemberCanLeaveAndJoinAgainWithOneInvitation() throws IOException {
        String before = join(server, invite(old).invitation()).id();
        String invitation = dial(b).invitation();
        pass(10);
        server.leave(new LeaveRequest(false));
        assertNotEquals(before, join(server, invitation).id());
    }

    @Test
    void anEndedInvitationDialsNoMoreAndTheHolderSaysWhereToLook() throws IOException {
        NewInvitation revoked = dial(b);
        b.daemon().call(Routes.REVOKE_INVITATION, new RevokeRequest(revoked.id()));
        assertNoLongerDials(b);
        RefusedException problem =
                assertThrows(RefusedException.class, () -> join(server, revoked.invitation()));
        assertTrue(
                problem.isRetryable() && problem.getMessage().contains("warren invite list"),
                problem::getMessage);

        dial(c);
        pass(3600);
        assertNoLongerDials(c);
    }

    @Test
    void aPlainInvitationFromBehindNatPointsToDialing() throws IOException {
        assertEquals(List.of(), invite(old).warnings());
        NewInvitation plain = invite(b);
        assertTrue(plain.warnings().getFirst().contains("--dial"));
        var refusal = assertThrows(RefusedException.class, () -> join(server, plain.invitation()));
        assertTrue(refusal.getMessage().contains("--dial"), refusal::getMessage);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "root@a.example", "a.example:0", "10.100.0.5"})
    void aBadAddressCreatesNoInvitation(String target) throws IOException {
        assertThrows(
                RefusedException.class,
                () ->
                        b.daemon()
                                .call(
                                        Routes.CREATE_DIALED_INVITATION,
                                        new DialRequest(target, null)));
        assertEquals(List.of(), b.daemon().call(Routes.INVITATIONS));
    }

    @Test
    void theNumberOfDialsIsLimited() throws IOException {
        for (int i = 0; i < 128; i++) {
            assertNotNull(dial(b));
        }
        String message = assertThrows(RefusedException.class, () -> dial(b)).getMessage();
        assertTrue(message.contains("already dialing 128 hosts"), message);
    }
}
