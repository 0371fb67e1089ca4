// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.Agent;
import warren.cluster.node.FastCurves;
import warren.control.ErrorResponse;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.Membership;
import warren.control.PeerCount;
import warren.control.RefusedException;
import warren.control.Routes;

/// `warren join` on a node that already belongs to that cluster.
@ExtendWith(FastCurves.class)
final class JoinOnMemberTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;
    private String firstInvitation;
    private Membership member;

    @BeforeEach
    void start() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.new Agent("b");
        firstInvitation = invite();
        member =
                b.join(new JoinRequest(firstInvitation, "b", List.of(), false, null, null))
                        .withAlreadyMember();
        agents.pass(Duration.ofSeconds(5));
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    @Test
    void reconnectsAtTheInvitationsAddressWithoutUsingIt() throws IOException {
        moveBoth();
        assertEquals(member, join(invite(), null));
        assertEquals(new PeerCount(1, 1, 0), b.status().peers(), "as the command reports it");
        assertConnected();
        assertEquals("open", a.daemon().call(Routes.INVITATIONS).getLast().state());
    }

    @Test
    void reconnectsAtTheTokensAddress() throws IOException {
        moveBoth();
        assertEquals(member, join(a.daemon().call(Routes.TOKEN).token(), null));
        assertConnected();
    }

    @Test
    void reconnectsAtTheViaAddressAndRemembersIt() throws IOException {
        moveBoth();
        String via = a.host().address().toString();
        assertEquals(member, join(firstInvitation, via));
        assertConnected();
        assertEquals(via, b.saved().settings().seeds().getFirst().host());
    }

    @Test
    void catchesUpWithRotationsWhileReconnecting() throws IOException {
        moveBoth();
        a.daemon().call(Routes.ROTATE_SECRET);
        join(invite(), null);
        assertConnected();
        assertEquals(2, b.daemon().call(Routes.SECRET).epoch());
    }

    @Test
    void failsIfTheNodeIsTooOutdatedToReconnect() throws IOException {
        moveBoth();
        for (int i = 0; i < 4; i++) {
            a.daemon().call(Routes.ROTATE_SECRET);
        }
        assertFalse(refusal("this node missed too many", request(invite(), null)).retryable());
    }

    @Test
    void failsIfNoMemberAnswersAtANewAddress() throws IOException {
        moveBoth();
        String invitation = invite();
        a.powerOff();
        assertTrue(refusal("cannot reconnect", request(invitation, null)).retryable());
    }

    @Test
    void repeatingTheFirstJoinSucceedsEvenIfTheIssuerIsDown() throws IOException {
        JoinRequest again = new JoinRequest(firstInvitation, "b", List.of(), false, null, null);
        assertEquals(member, b.join(again));
        a.powerOff();
        agents.pass(Duration.ofMinutes(1));
        assertEquals(member, b.join(again));
        assertEquals(new PeerCount(1, 0, 0), b.status().peers(), "as the command reports it");
    }

    @Test
    void repeatingAJoinWithTheSameOptionsSucceeds() throws IOException {
        Agents.Agent c = agents.new Agent("c");
        JoinRequest request =
                new JoinRequest(
                        invite(), "c", List.of(c.host().address().toString()), true, null, null);
        assertEquals(c.join(request).withAlreadyMember(), c.join(request));
    }

    @Test
    void stillRefusesATokenIfThereIsNothingToReconnect() throws IOException {
        refusal("is a node of cluster", request(a.daemon().call(Routes.TOKEN).token(), null));
    }

    @Test
    void stillRefusesATokenThatReachesOnlyConnectedPeers() throws IOException {
        agents.join("c", a);
        agents.pass(Duration.ofSeconds(5));
        String token = a.daemon().call(Routes.TOKEN).token();
        a.powerOff();
        agents.pass(Duration.ofMinutes(1));
        refusal("is a node of cluster", request(token, null));
    }

    @Test
    void doesNotDialItsOwnAddressInAToken() throws IOException {
        String token = a.daemon().call(Routes.TOKEN).token();
        a.powerOff();
        agents.pass(Duration.ofMinutes(1));
        String error = refusal("cannot reconnect", request(token, null)).error();
        assertFalse(error.contains(b.host().address() + ":"), error);
    }

    @Test
    void refusesOptionsThatItWouldIgnore() throws IOException {
        String invitation = invite();
        refusal(
                "cannot be renamed",
                new JoinRequest(invitation, "c", List.of(), false, null, null));
        refusal(
                "warren endpoint --set",
                new JoinRequest(invitation, null, List.of("192.0.2.1"), false, null, null));
        refusal(
                "allow-overlap = on",
                new JoinRequest(invitation, null, List.of(), true, null, null));
        refusal("invalid --via", request(invitation, "a b"));
    }

    /// Boots each node's state directory on a machine with another address.
    private void moveBoth() throws IOException {
        a.powerOff();
        b.powerOff();
        a = agents.new Agent("a");
        b = agents.new Agent("b");
        agents.pass(Duration.ofMinutes(1));
        assertEquals(1, b.daemon().call(Routes.SECRET).alive());
    }

    private void assertConnected() throws IOException {
        agents.pass(Duration.ofSeconds(20));
        for (Agents.Agent agent : List.of(a, b)) {
            assertEquals(2, agent.daemon().call(Routes.SECRET).alive(), agent::name);
            assertEquals(List.of(), agent.status().problems(), agent::name);
        }
    }

    private String invite() throws IOException {
        return a.daemon()
                .call(Routes.CREATE_INVITATION, new InviteRequest(null, null))
                .invitation();
    }

    private static JoinRequest request(String token, @Nullable String via) {
        return new JoinRequest(token, null, List.of(), false, via, null);
    }

    private Membership join(String token, @Nullable String via) throws IOException {
        return b.join(request(token, via));
    }

    private ErrorResponse refusal(String text, JoinRequest request) {
        RefusedException e = assertThrows(RefusedException.class, () -> b.join(request));
        assertTrue(e.getMessage().contains(text), e::getMessage);
        return ErrorResponse.of(e);
    }
}
