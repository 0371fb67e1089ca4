// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.Membership;
import warren.control.Message;
import warren.control.PathInfo;
import warren.control.PeerStatus;
import warren.control.WorkerRights;

/// `join --ephemeral`, `forget` for several nodes, and how `peers` shows them.
final class FleetCommandsTest {
    private static final String TWO_NODES =
            "[{\"name\":\"a\",\"id\":\"01\"},{\"name\":\"b\",\"id\":\"02\"}]";

    @TempDir Path directory;
    @AutoClose private FakeAgent agent;
    private Path invitation;

    @BeforeEach
    void start() throws IOException {
        agent = new FakeAgent(directory.resolve("agent.sock"));
        invitation = Files.writeString(directory.resolve("invitation"), "warren2.abc\n");
    }

    /// Returns the output and the errors.
    private String run(int exit, String line) {
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        Console console = FakeAgent.console(directory.resolve("agent.sock"), screen, screen);
        String[] words = line.replace("FILE", invitation.toString()).split(" ", -1);
        assertEquals(exit, Commands.run(console, words), () -> screen.toString(UTF_8));
        return screen.toString(UTF_8);
    }

    private boolean wasRequested(String path, String content) {
        return agent.requests().stream()
                .anyMatch(it -> it.startsWith("POST " + path + " ") && it.contains(content));
    }

    @ParameterizedTest
    @CsvSource({"join FILE --ephemeral, 600", "join FILE --ephemeral --forget-after 2h, 7200"})
    void joinSendsTheTimeout(String line, long seconds) {
        agent.answer(
                "/v1/join/ephemeral", 200, new Membership("c", "n", "a", "01", "::1").jsonText());

        run(Exit.DONE, line);

        assertTrue(
                wasRequested("/v1/join/ephemeral", "\"forgetAfterSeconds\":" + seconds),
                agent.requests()::toString);
    }

    @Test
    void aRefusedEphemeralJoinIsNotRepeatedAsAPermanentOne() {
        run(Exit.FAILED, "join FILE --ephemeral --wait 1m");
        assertFalse(wasRequested("/v1/join", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "join FILE --forget-after 5m, --forget-after needs --ephemeral",
        "join FILE --ephemeral --forget-after 5, must be a duration",
        "forget, missing NODE or --dead-for",
        "forget a --dead-for 1h, not both",
        "forget --dead-for 0s, must be a duration"
    })
    void mistakesReachNoAgent(String line, String error) {
        String output = run(Exit.USAGE, line);

        assertTrue(output.contains(error), output);
        assertEquals(List.of(), agent.requests());
    }

    @Test
    void forgetPrintsAnObjectForOneNodeAndAnArrayOtherwise() {
        agent.answer("/v1/forget", 200, "{\"name\":\"a\",\"id\":\"01\"}");
        agent.answer("/v1/forget/many", 200, TWO_NODES);

        assertTrue(run(Exit.DONE, "forget a --json").startsWith("{"));
        assertTrue(run(Exit.DONE, "forget --dead-for 1d --json").startsWith("["));
        assertEquals("forgot a (01)\nforgot b (02)\n", run(Exit.DONE, "forget a b"));
        assertTrue(wasRequested("/v1/forget/many", "\"deadForSeconds\":86400"));
        assertTrue(wasRequested("/v1/forget/many", "[\"a\",\"b\"]"));
    }

    private void answerPeer(PathInfo path, String endpoint, Long forgetAfterSeconds) {
        answerPeer("dead", null, path, endpoint, forgetAfterSeconds);
    }

    private void answerPeer(
            String state,
            WorkerRights rights,
            PathInfo path,
            String endpoint,
            Long forgetAfterSeconds) {
        PeerStatus peer =
                new PeerStatus(
                        "runner",
                        "01",
                        "::1",
                        "key",
                        state,
                        endpoint,
                        null,
                        0,
                        0,
                        1420,
                        List.of(),
                        null,
                        List.of(),
                        List.of(),
                        path,
                        forgetAfterSeconds,
                        false,
                        rights);
        agent.answer("/v1/peers", 200, Message.jsonText(List.of(peer)));
    }

    @Test
    void peersMarksEphemeralNodes() {
        answerPeer(new PathInfo(PathInfo.Kind.NONE, null, null), null, 600L);
        assertTrue(run(Exit.DONE, "peers").contains("dead (ephemeral)"));
        assertTrue(
                run(Exit.DONE, "peers --json").matches("(?s).*\"forgetAfterSeconds\" ?: ?600.*"));

        answerPeer(new PathInfo(PathInfo.Kind.NONE, null, null), null, null);
        assertFalse(run(Exit.DONE, "peers").contains("ephemeral"));
    }

    @Test
    void peersHidesTheLoopbackEndpointOfAWebSocketPathThatIsDown() {
        answerPeer(new PathInfo(PathInfo.Kind.NONE, null, null), "127.64.1.2:293", null);

        assertFalse(run(Exit.DONE, "peers").contains("127.64"));
    }

    @Test
    void peersShowsTheLimitsOfAWorkerUntilItHasLeft() {
        var rights = new WorkerRights(List.of("warren"), List.of("proxy"), false, null);
        var path = new PathInfo(PathInfo.Kind.NONE, null, null);

        answerPeer("dead", rights, path, null, null);
        assertTrue(
                run(Exit.DONE, "peers")
                        .contains("limits: runner (networks: warren; names: proxy)"));
        answerPeer("left", rights, path, null, null);
        assertFalse(run(Exit.DONE, "peers").contains("limits:"));
    }
}
