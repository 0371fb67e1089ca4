// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.CancelledInvitation;
import warren.control.Diagnosis;
import warren.control.ErrorResponse;
import warren.control.InvitationStatus;
import warren.control.Membership;
import warren.control.Message;
import warren.control.NewInvitation;
import warren.control.NodeRef;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.WaitingJoins;
import warren.control.WorkerInviteRequest;
import warren.control.WorkerRights;

final class InviteCommandTest extends FakeAgentFixture {
    private static final String EXPIRES = "2030-01-02T03:04:05Z";

    @Test
    void printsOnlyTheInvitationOnStandardOutput() throws Exception {
        NewInvitation created = new NewInvitation("warren2.x", "ab", EXPIRES, 3, List.of(), null);
        agent.answer("/v1/invitations/create", 200, created.jsonText());
        assertEquals("warren2.x\n", run(Exit.DONE, "invite --ttl 15m --uses 3"));
        assertTrue(agent.requests().getLast().endsWith("{\"ttlSeconds\":900,\"uses\":3}"));
        assertEquals(created.jsonText() + "\n", run(Exit.DONE, "invite --json"));
        assertTrue(agent.requests().getLast().endsWith("{\"ttlSeconds\":3600,\"uses\":1}"));
    }

    @Test
    void aWorkersInvitationHasItsOwnRouteAndStatesItsLimits() throws Exception {
        var rights = new WorkerRights(List.of("ci"), List.of("a", "b", "c"), true, "vps");
        agent.answer(
                "/v1/invitations/worker",
                200,
                new NewInvitation("warren5.x", "ab", EXPIRES, 1, List.of(), rights).jsonText());

        assertEquals(
                "warren5.x\n",
                run(
                        Exit.DONE,
                        "invite --worker --network ci --names a,b,,c --share --devices vps"));
        assertTrue(
                agent.requests()
                        .getLast()
                        .endsWith(new WorkerInviteRequest(rights, 3600L, 1, null).jsonText()));
        assertEquals(
                "Invitation ab admits one worker until "
                        + EXPIRES
                        + ".\nLimits: networks: ci; names: a, b, c; shares labels; devices: NAME.vps\n",
                err.toString(UTF_8));
    }

    @Test
    void warnsOfAFailedEntryPoint() throws Exception {
        var failed = Diagnosis.of("websocket-failed", "cannot listen").fix("free the port");
        agent.answer(
                "/v1/status",
                200,
                "{\"state\":\"joined\",\"diagnoses\":[" + failed.jsonText() + "]}");
        agent.answer(
                "/v1/invitations/create",
                200,
                new NewInvitation("warren2.x", "ab", EXPIRES, 1, List.of(), null).jsonText());
        assertEquals("warren2.x\n", run(Exit.DONE, "invite"));
        assertTrue(err.toString(UTF_8).contains("unable to join: cannot listen"));
    }

    @Test
    void listsAndRevokes() throws Exception {
        String entry =
                new InvitationStatus("ab", "open", EXPIRES, 3, List.of("cd"), false).jsonText();
        agent.answer("/v1/invitations", 200, "[" + entry + "]");
        agent.answer("/v1/invitations/revoke", 200, entry);
        assertEquals(
                "ID  STATE  USED  EXPIRES               ROLE\nab  open   1/3   "
                        + EXPIRES
                        + "  admin\n",
                run(Exit.DONE, "invite list"));
        assertEquals("[" + entry + "]\n", run(Exit.DONE, "invite list --json"));
        assertEquals("[" + entry + "]\n", run(Exit.DONE, "invite ls --json"));
        assertEquals("", run(Exit.DONE, "invite rm ab"));
        assertEquals("", run(Exit.DONE, "invite revoke ab"));
        assertTrue(err.toString(UTF_8).contains("keep their access: cd"));
    }

    @Test
    void leaveAndEvictNameTheInvitationsThatTheyCancel() throws Exception {
        var open = new InvitationStatus("ab", "open", EXPIRES, 3, List.of("cd"), false);
        var used = new InvitationStatus("ef", "used", EXPIRES, 1, List.of("cd"), false);
        agent.answer("/v1/invitations", 200, Message.jsonText(List.of(open, used)));
        agent.answer("/v1/leave", 200, new Membership("c", "n", "web", "i", "a").jsonText());
        String cancelled =
                Message.jsonText(List.of(new CancelledInvitation("ab", "web", EXPIRES, 2)));
        agent.answer(
                "/v1/invitations/cancelled",
                200,
                "{\"cancelledInvitations\":" + cancelled + ",\"issuersNotAsked\":[\"old\"]}");
        agent.answer("/v1/evict", 200, new NodeRef("db", "cd").jsonText());
        agent.answer("/v1/secret", 200, "{\"epoch\":2,\"alive\":1,\"ready\":1}");

        for (String command : List.of("leave", "evict db --yes")) {
            err.reset();
            assertTrue(
                    run(Exit.DONE, command + " --json")
                            .contains("\"cancelledInvitations\":" + cancelled));
            assertTrue(
                    err.toString(UTF_8).contains("ab from web, which had 2 uses left"),
                    () -> err.toString(UTF_8));
        }
        assertTrue(err.toString(UTF_8).contains("did not answer: old"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "invite --ttl 0s",
                "invite --ttl 366d",
                "invite --ttl 5",
                "invite --ttl 1M",
                "invite --uses 0",
                "invite other",
                "invite --names web",
                "invite --share",
                "invite list --worker",
                "invite --dial a --uses 2",
                "invite list --dial a",
                "invite list ab",
                "invite list --uses 2",
                "invite revoke",
                "join - --wait soon"
            })
    void rejects(String line) {
        run(Exit.USAGE, line);
        assertEquals(List.of(), agent.requests());
    }

    @Test
    void joinRetriesNeitherPermanentFailuresNorWithoutWait() throws Exception {
        agent.answer(
                "/v1/join", 409, ErrorResponse.of(RefusedException.of("expired", null)).jsonText());
        run(Exit.FAILED, "join - --wait 5s");
        agent.answer(
                "/v1/join",
                409,
                new ErrorResponse("no answer", null, true, "no answer", List.of(), List.of())
                        .jsonText());
        run(Exit.FAILED, "join -");
        assertEquals(2, agent.requests().size());
    }

    @Test
    void onlyLeaveEndsAWaitingJoin() throws Exception {
        agent.answer(
                "/v1/leave/if-needed",
                200,
                Outcome.unchanged(new Membership("", "", "", "", "")).jsonText());
        agent.answer(
                "/v1/join",
                409,
                new ErrorResponse("no answer", null, true, "no answer", List.of(), List.of())
                        .jsonText());
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<String> waiting = thread.submit(() -> run(Exit.FAILED, "join - --wait 30s"));
            while (agent.requests().isEmpty() && !waiting.isDone()) {
                Thread.sleep(10);
            }
            run(Exit.FAILED, "init");
            assertEquals(1, WaitingJoins.nextTo(socket).processes().size());
            run(Exit.DONE, "leave");
            waiting.get();
        }
        assertTrue(
                err.toString(UTF_8).contains("has cancelled this join"), () -> err.toString(UTF_8));
    }

    @Test
    void joinGivesUpAfterTheWait() throws Exception {
        agent.answer(
                "/v1/join",
                409,
                new ErrorResponse("no answer", null, true, "no answer", List.of(), List.of())
                        .jsonText());
        run(Exit.FAILED, "join - --wait 1s");
        assertTrue(err.toString(UTF_8).endsWith("warren: no answer\n"));
    }
}
