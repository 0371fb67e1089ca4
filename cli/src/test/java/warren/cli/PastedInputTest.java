// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.control.JoinRequest;
import warren.control.Message;
import warren.control.NewInvitation;
import warren.control.WorkerRights;

final class PastedInputTest {
    @TempDir Path directory;
    private final Random random = new Random(Long.getLong("warren.seed", 1));
    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();

    @Test
    void tokensSurviveWrappingQuotingAndEncoding() throws IOException {
        for (int round = 0; round < 500; round++) {
            String token = token();
            StringBuilder wrapped = new StringBuilder(token);
            for (int at = token.length() - 1; at > 0; at -= random.nextInt(1, 60)) {
                wrapped.insert(at, pick("\n", "\r\n  ", "\\\n", "\u00A0", "\u200B", "\u00AD"));
            }
            String text =
                    "\uFEFF"
                            + pick("T", "\"T\"\r\n", "‘T’.", "```\nT\n```", "T.")
                                    .replace("T", wrapped);
            byte[] bytes = text.getBytes(Charset.forName(pick("UTF-8", "UTF-16LE", "UTF-16BE")));
            String read = new TokenSource(console(new ByteArrayInputStream(bytes))).read("-");
            assertEquals(
                    token, new JoinRequest(read, null, List.of(), false, null, null).token(), text);
            assertTrue(TokenSource.looksLikeToken(text), text);
        }
    }

    @Test
    void joinAcceptsEverythingThatInvitePrints() throws IOException {
        String token = token();
        try (FakeAgent agent = new FakeAgent(directory.resolve("agent.sock"))) {
            agent.answer(
                    "/v1/invitations/create",
                    200,
                    new NewInvitation(token, "0a1b2c3d", "2030-01-02T03:04:05Z", 1, List.of(), null)
                            .jsonText());
            var rights =
                    new WorkerRights(List.of("warren"), List.of("warren2.example"), true, "vps");
            agent.answer(
                    "/v1/invitations/worker",
                    200,
                    new NewInvitation(
                                    token, "0a1b2c3d", "2030-01-02T03:04:05Z", 1, List.of(), rights)
                            .jsonText());
            agent.answer("/v1/join", 409, "{\"error\":\"no\"}");
            for (String option : List.of("--uses=1", "--uses=20", "--worker")) {
                assertEquals(
                        3, run(InputStream.nullInputStream(), "invite", option).lines().count());
                var _ = run(new ByteArrayInputStream(screen.toByteArray()), "join", "-");
                assertTrue(agent.requests().getLast().contains("\"token\":\"" + token + "\""));
            }
        }
    }

    @Test
    void requestBodiesMayHaveAByteOrderMark() throws IOException {
        for (String name : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
            byte[] body =
                    "\uFEFF{\"token\":\"'warren1.ab\\r\\ncd'\"}\r\n"
                            .getBytes(Charset.forName(name));
            assertEquals("warren1.abcd", Message.read(JoinRequest.class, body).token());
        }
    }

    @Test
    void joinStopsReadingAtTheLimit() {
        var in = new ByteArrayInputStream(new byte[100_000]);
        assertEquals(
                "warren: invalid invitation or token: longer than 65536 bytes\n",
                run(in, "join", "-"));
        assertEquals(100_000 - 65_537, in.available());
    }

    @Test
    void commandsNameTheLineThatKeepsTheAgentDown() throws IOException {
        Path file = Files.writeString(directory.resolve("agent.conf"), "\nport = 5183O\n");
        for (String command : List.of("status", "peers", "init", "token")) {
            String message = run(InputStream.nullInputStream(), command);
            assertTrue(
                    message.contains(file + ": invalid settings: line 2: port = 5183O (expected"),
                    message);
        }
        Files.writeString(file, "port = 51830\n");
        assertFalse(run(InputStream.nullInputStream(), "status").contains("agent.conf"));
    }

    private String run(InputStream in, String... arguments) {
        screen.reset();
        var _ = Commands.run(console(in), arguments);
        return screen.toString(StandardCharsets.UTF_8);
    }

    private Console console(InputStream in) {
        PrintStream out = new PrintStream(screen, true, StandardCharsets.UTF_8);
        return new Console(
                in,
                out,
                out,
                directory.resolve("agent.sock"),
                directory.resolve("agent.conf"),
                null);
    }

    private String token() {
        byte[] bytes = new byte[random.nextInt(50, 200)];
        random.nextBytes(bytes);
        return pick("warren1.", "warren2.")
                + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
