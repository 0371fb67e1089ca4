// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.Agent;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.StateDirectory;
import warren.agent.membership.invitation.Redeemer;
import warren.agent.membership.join.JoinAddress;
import warren.cluster.join.Invitation;
import warren.cluster.join.InvitationId;
import warren.cluster.join.InvitationIssuer;
import warren.cluster.join.Redemption;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NodeId;
import warren.control.CancellationReport;
import warren.control.CancelledInvitation;
import warren.control.ErrorResponse;
import warren.control.InvitationStatus;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.NewInvitation;
import warren.control.NodeRequest;
import warren.control.RefusedException;
import warren.control.RevokeRequest;
import warren.control.Routes;
import warren.control.Status;

/// Invitations on in-memory machines with real state files.
@ExtendWith(FastCurves.class)
final class InvitationsTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private Agents agents;
    private Agents.Agent issuer;
    private Agents.Agent first;
    private Agents.Agent second;

    @BeforeEach
    void start() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        issuer = agents.init("issuer");
        first = agents.new Agent("first");
        second = agents.new Agent("second");
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    @Test
    void admitsAsManyNodesAsItHasUsesAcrossRestarts() throws Exception {
        NewInvitation invitation = invite(2);
        String one = join(first, invitation).id();
        issuer.restart();
        String two = join(second, invitation).id();
        issuer.restart();

        assertDenied("already been used", agents.new Agent("third"), invitation);
        assertEquals(
                List.of(
                        new InvitationStatus(
                                invitation.id(),
                                "used",
                                invitation.expires(),
                                2,
                                List.of(one, two),
                                false)),
                api().call(Routes.INVITATIONS));
        assertFalse(Files.exists(directory.resolve("first/pending-join")));
        assertFalse(Files.exists(directory.resolve("third/pending-join")));
    }

    @Test
    void concurrentRedemptionsGetOneGrant() throws Exception {
        InvitationIssuer invitations = issuer.daemon().running().components().joins.invitations;
        try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
            for (int round = 0; round < 50; round++) {
                InvitationId id = InvitationId.parse(invite(1).id());
                CyclicBarrier start = new CyclicBarrier(8);
                List<Callable<Redemption>> calls = new ArrayList<>();
                for (int i = 0; i < 8; i++) {
                    NodeId node = new NodeId(0, i);
                    calls.add(
                            () -> {
                                start.await();
                                return invitations.redeem(id, node);
                            });
                }
                List<Redemption> results =
                        threads.invokeAll(calls).stream().map(Future::resultNow).toList();
                assertEquals(7, Collections.frequency(results, Redemption.Denied.USED));
            }
        }
    }

    @Test
    void onlyTheSameNodeCanRetryAfterALostReplyAndRestarts() throws Exception {
        NewInvitation invitation = redeemWithoutJoining();
        first.restart();
        issuer.restart();

        assertDenied("already been used", second, invitation);
        join(first, invitation);
        first.attach();
        issuer.attach();
        agents.settle();
        assertEquals(1, issuer.peers().size());
    }

    @Test
    void revocationAlsoStopsARetry() throws Exception {
        NewInvitation invitation = redeemWithoutJoining();
        assertEquals(
                "revoked",
                api().call(Routes.REVOKE_INVITATION, new RevokeRequest(invitation.id())).state());
        issuer.restart();
        assertDenied("was revoked", first, invitation);
        assertDenied("was revoked", second, invitation);
    }

    @Test
    void expiryAlsoStopsARetry() throws Exception {
        NewInvitation invitation = redeemWithoutJoining();
        issuer.host().setClock(120);
        assertDenied("has expired", first, invitation);
        issuer.host().setClock(Duration.ofDays(31).toSeconds());
        assertDenied("no longer has a record", first, invitation);
        assertEquals(List.of(), api().call(Routes.INVITATIONS));
    }

    @Test
    void settingTheClockBackNeitherExtendsNorRevivesIt() throws Exception {
        NewInvitation invitation = invite(1);
        agents.pass(Duration.ofSeconds(100));
        issuer.host().setClock(-100);
        agents.pass(Duration.ofSeconds(25));
        issuer.restart();
        assertDenied("has expired", first, invitation);
    }

    @Test
    void aClockBeforeItsCreationSuspendsIt() throws Exception {
        NewInvitation invitation = invite(1);
        issuer.host().setClock(-3600);
        assertTrue(refusal("clock has gone back", first, invitation).retryable());
        issuer.host().setClock(0);
        join(first, invitation);
    }

    @Test
    void survivesMoreRotationsThanSecretsAreKept() throws Exception {
        NewInvitation invitation = invite(1);
        for (int i = 0; i < 5; i++) {
            issuer.daemon().call(Routes.ROTATE_SECRET);
            agents.pass(Duration.ofSeconds(10));
        }
        join(first, invitation);
        assertEquals(6, first.daemon().call(Routes.SECRET).epoch());
    }

    @Test
    void anEvictionByAnyMemberCancelsEarlierInvitationsOnly() throws Exception {
        NewInvitation invitation = invite(5);
        join(first, invitation);
        join(second, invitation);
        agents.pass(Duration.ofSeconds(10));
        second.daemon().call(Routes.EVICT, new NodeRequest("first"));
        agents.pass(Duration.ofSeconds(10));
        first.leave(new LeaveRequest(true));
        NewInvitation later = invite(1);
        issuer.restart();

        assertDenied("a node was evicted", first, invitation);
        join(first, later);
    }

    @Test
    void noSecretIsSentUnlessTheUseIsSaved() throws Exception {
        NewInvitation invitation = invite(1);
        Path obstacle = Files.createDirectories(directory.resolve("issuer/invitations.new/x"));
        assertTrue(refusal("cannot save", first, invitation).retryable());
        assertThrows(
                IOException.class,
                () -> api().call(Routes.REVOKE_INVITATION, new RevokeRequest(invitation.id())));
        Files.delete(obstacle);
        join(second, invitation);

        first.leave(new LeaveRequest(true));
        assertFalse(Files.exists(directory.resolve("first/pending-join")));
    }

    @Test
    void aLocalProblemCostsNoUse() throws Exception {
        NewInvitation invitation = invite(1);
        JoinRequest badName =
                new JoinRequest(invitation.invitation(), "no name", List.of(), false, null, null);
        assertThrows(RefusedException.class, () -> first.join(badName));
        Files.createDirectories(directory.resolve("first/pending-join.new/x"));
        assertDenied("cannot save", first, invitation);
        join(second, invitation);
    }

    @Test
    void aDamagedFileVoidsInvitationsButTheNodeRuns() throws Exception {
        NewInvitation invitation = invite(1);
        Files.writeString(directory.resolve("issuer/invitations"), "damaged");
        issuer.restart();
        assertDenied("no longer has a record", first, invitation);
        join(first, invite(1));
    }

    @Test
    void aDamagedFileOfAnEarlierAttemptDoesNotBlockTheJoin() throws Exception {
        Files.createDirectories(directory.resolve("first"));
        Files.writeString(directory.resolve("first/pending-join"), "damaged");
        Files.createDirectories(directory.resolve("second"));
        Files.writeString(directory.resolve("second/pending-join"), "");
        NewInvitation invitation = invite(2);
        assertEquals("first", join(first, invitation).name());
        assertEquals("second", join(second, invitation).name());
    }

    @Test
    void joiningAgainSucceedsOnlyInTheSameCluster() throws Exception {
        NewInvitation invitation = invite(2);
        assertEquals(join(first, invitation).withAlreadyMember(), join(first, invitation));
        assertEquals("open", api().call(Routes.INVITATIONS).getFirst().state());
        assertFalse(refusal("is a node of cluster", agents.init("other"), invitation).retryable());
    }

    @Test
    void rejectsBadRequests() throws Exception {
        for (InviteRequest request :
                List.of(
                        new InviteRequest(0L, 1),
                        new InviteRequest(Long.MAX_VALUE, 1),
                        new InviteRequest(1L, 0),
                        new InviteRequest(1L, 1001))) {
            assertThrows(
                    RefusedException.class, () -> api().call(Routes.CREATE_INVITATION, request));
        }
        assertThrows(
                RefusedException.class,
                () -> api().call(Routes.REVOKE_INVITATION, new RevokeRequest("0".repeat(16))));
        String text = invite(1).invitation();
        var error =
                assertThrows(
                        RefusedException.class,
                        () -> api().call(Routes.REVOKE_INVITATION, new RevokeRequest(text)));
        assertFalse(error.getMessage().contains(text));
    }

    @Test
    void aFullTableDropsOnlyEntriesThatAreNotOpen() throws Exception {
        String last = "";
        for (int i = 0; i < 1000; i++) {
            last = invite(1).id();
        }
        assertThrows(RefusedException.class, () -> invite(1));
        api().call(Routes.REVOKE_INVITATION, new RevokeRequest(last));
        invite(1);
        assertEquals(
                Collections.nCopies(1000, "open"),
                api().call(Routes.INVITATIONS).stream().map(InvitationStatus::state).toList());
    }

    @Test
    void aRedemptionDuringStartupSeesTheSavedEvictions() throws Exception {
        join(second, invite(1));
        issuer.daemon().call(Routes.EVICT, new NodeRequest("second"));
        Invitation invitation = Invitation.parse(invite(1).invitation());
        Redeemer redeemer =
                new Redeemer(
                        first.host(), StateDirectory.open(directory.resolve("first")), invitation);
        List<JoinAddress> seeds = JoinAddress.tcp(invitation.seeds());
        issuer.host().onListen(() -> assertDoesNotThrow(() -> redeemer.redeem(seeds, _ -> null)));
        issuer.restart();
        assertEquals("used", api().call(Routes.INVITATIONS).getLast().state());
    }

    @Test
    void anEvictionNamesTheInvitationsThatItCancelsOnAllNodes() throws Exception {
        NewInvitation template = invite(5);
        join(first, invite(1));
        String evicted = join(second, template).id();
        api().call(Routes.REVOKE_INVITATION, new RevokeRequest(invite(1).id()));
        agents.pass(Duration.ofSeconds(10));
        var expected =
                new CancellationReport(
                        List.of(
                                new CancelledInvitation(
                                        template.id(), "issuer", template.expires(), 4)),
                        List.of());

        first.daemon().call(Routes.EVICT, new NodeRequest("second"));
        assertEquals(
                expected,
                first.daemon().call(Routes.CANCELLED_INVITATIONS, new NodeRequest(evicted)));
        agents.pass(Duration.ofSeconds(10));
        invite(1);
        assertEquals(
                expected,
                first.daemon().call(Routes.CANCELLED_INVITATIONS, new NodeRequest(evicted)));

        agents.cutOff(issuer);
        assertEquals(
                new CancellationReport(List.of(), List.of("issuer")),
                first.daemon().call(Routes.CANCELLED_INVITATIONS, new NodeRequest(evicted)));
        agents.unite();

        String next = api().call(Routes.EVICT, new NodeRequest("first")).id();
        var later = api().call(Routes.CANCELLED_INVITATIONS, new NodeRequest(next));
        assertEquals(
                List.of(1),
                later.cancelledInvitations().stream()
                        .map(CancelledInvitation::remainingUses)
                        .toList());
    }

    @Test
    void theIssuerReportsRefusalsUntilTheOperatorReactsOrADayHasPassed() throws Exception {
        NewInvitation invitation = invite(1);
        agents.pass(Duration.ofSeconds(130));
        assertEquals(List.of(), issuer.diagnoses());
        assertDenied("has expired", first, invitation);
        assertDenied("has expired", second, invitation);

        String report = issuer.diagnoses().getFirst().line();
        assertTrue(
                report.contains("2 attempts to join with invitation " + invitation.id()), report);
        invite(1);
        assertEquals(List.of(), issuer.diagnoses());

        assertDenied("has expired", first, invitation);
        assertTrue(ProblemCode.INVITATION_ENDED.isIn(issuer.diagnoses()));
        agents.pass(Duration.ofHours(25));
        assertEquals(List.of(), issuer.diagnoses());
        assertTrue(
                issuer.metrics()
                        .contains("warren_invitation_refusals_total{reason=\"expired\"} 3.0"));
    }

    @Test
    void metricsShowOpenInvitations() throws Exception {
        NewInvitation invitation = invite(3);
        join(first, invitation);
        String label = "{id=\"" + invitation.id() + "\"} ";
        double expiry = (double) Instant.parse(invitation.expires()).getEpochSecond();
        assertEquals(
                List.of(
                        "warren_invitation_expiry_seconds" + label + expiry,
                        "warren_invitation_remaining_uses" + label + "2.0",
                        "warren_invitation_uses" + label + "3.0"),
                issuer.metrics().lines().filter(it -> it.contains(label)).toList());
        agents.pass(Duration.ofSeconds(130));
        assertFalse(issuer.metrics().contains(label));
    }

    private NewInvitation redeemWithoutJoining() throws IOException {
        NewInvitation invitation = invite(1);
        issuer.host().loseWelcomes(true);
        assertTrue(refusal("timed out", first, invitation).retryable());
        issuer.host().loseWelcomes(false);
        return invitation;
    }

    private Daemon api() throws IOException {
        return issuer.daemon();
    }

    private NewInvitation invite(int uses) throws IOException {
        return api().call(Routes.CREATE_INVITATION, new InviteRequest(120L, uses));
    }

    private static Membership join(Agents.Agent agent, NewInvitation invitation)
            throws IOException {
        return agent.join(
                new JoinRequest(
                        invitation.invitation(), agent.name(), List.of(), false, null, null));
    }

    private static ErrorResponse refusal(
            String reason, Agents.Agent agent, NewInvitation invitation) {
        ErrorResponse problem =
                ErrorResponse.of(
                        assertThrows(RefusedException.class, () -> join(agent, invitation)));
        assertTrue(problem.error().contains(reason), problem::error);
        return problem;
    }

    private static void assertDenied(String reason, Agents.Agent agent, NewInvitation invitation) {
        assertFalse(refusal(reason, agent, invitation).retryable());
        assertEquals(Status.State.UNINITIALISED, agent.status().state());
    }
}
