// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.Diagnosis;
import warren.control.Status;

final class CommandsTest {
    private static final String TOKEN =
            "dGhpcyBpcyBub3QgYSByZWFsIHRva2VuIGJ1dCBhcyBsb25nIGFzIG9uZQ";
    private static final String MEMBERSHIP =
            """
            {"cluster":"c0ffee","network":"10.100.0.0/16","name":"alpha","id":"a1b2c3d4e5f6","address":"fd00::1","alreadyMember":false,"peersUnreached":false,"worker":null}""";

    @TempDir Path directory;
    private FakeAgent agent;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private String stdin = "";

    @BeforeEach
    void startAgent() throws IOException {
        agent = new FakeAgent(directory.resolve("agent.sock"));
    }

    @AfterEach
    void stopAgent() {
        agent.close();
    }

    private int warren(String... arguments) {
        out.reset();
        err.reset();
        return Commands.run(
                new Console(
                        new ByteArrayInputStream(stdin.getBytes(StandardCharsets.US_ASCII)),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        directory.resolve("agent.sock")),
                arguments);
    }

    private String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void withoutAnAgentEveryCommandExplainsHowToStartIt() {
        agent.close();
        for (String command : new String[] {"status", "peers", "token", "init"}) {
            assertEquals(1, warren(command), command);
            assertEquals("", out(), command);
            assertLinesMatch(
                    List.of(
                            "warren: the agent is not running",
                            "  - cannot connect to .*",
                            "  fix: start the agent, or run `warren agent`.*",
                            " +systemctl start warren",
                            "  or:  look for a startup error.*",
                            " +journalctl -u warren"),
                    err().lines().toList());
        }
    }

    @Test
    void aRefusalIsOneLineOnStderrAndCodeOne() {
        agent.answer(
                "/v1/init",
                409,
                "{\"error\":\"this node is in a cluster\",\"hint\":\"warren leave\"}");
        assertEquals(1, warren("init"));
        assertEquals("", out());
        assertEquals("warren: this node is in a cluster; warren leave\n", err());
    }

    @Test
    void anInvalidAnswerIsAFailureWithoutAStackTrace() {
        agent.answer("/v1/status", 200, "<html>");
        assertEquals(1, warren("status"));
        assertEquals(1, err().lines().count(), err());
        assertFalse(err().contains("Exception"), err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "frobnicate",
                "status --frobnicate",
                "status surplus",
                "status --json=yes",
                "join",
                "attach c",
                "attach c --netns",
                "detach",
                "init --name",
                "demo --nodes 1",
                "demo --nodes many",
                "agent --port 0",
                "help frobnicate"
            })
    void aUsageErrorIsCodeTwoAndOneLine(String line) {
        assertEquals(2, warren(line.split(" ", -1)));
        assertEquals("", out());
        assertEquals(1, err().lines().count(), err());
        assertTrue(agent.requests().isEmpty());
    }

    @Test
    void helpOfEveryCommandIsPrintedToStdout() {
        assertEquals(0, warren("help"));
        List<String> commands =
                out().lines()
                        .filter(line -> line.matches("  \\S.*"))
                        .map(line -> line.strip().replaceFirst(" .*", ""))
                        .toList();
        assertTrue(commands.containsAll(List.of("init", "join", "status")), out());
        for (String command : commands) {
            assertEquals(0, warren(command, "--help"), command);
            assertTrue(out().startsWith("usage: warren " + command), out());
        }
        assertEquals(0, warren());
        assertEquals(0, warren("--version"));
        assertTrue(out().startsWith("warren "), out());
    }

    @Test
    void initSendsItsOptionsAndPrintsTheNode() {
        agent.answer("/v1/init", 200, MEMBERSHIP);
        assertEquals(
                0,
                warren(
                        "init",
                        "--name",
                        "alpha",
                        "--network=10.100.0.0/16",
                        "--endpoint",
                        "192.0.2.1"));
        String request = agent.requests().getFirst();
        assertTrue(
                request.endsWith(
                        "{\"name\":\"alpha\",\"network\":\"10.100.0.0/16\",\"endpoints\":[\"192.0.2.1\"],\"allowOverlap\":false}"),
                request);
        assertEquals(
                """
                node     alpha (a1b2c3d4e5f6)
                role     admin
                cluster  c0ffee
                network  10.100.0.0/16
                address  fd00::1

                To add a node, pipe `warren invite` on this host into `warren join -` on the new one.
                """,
                out());
    }

    @Test
    void joinReadsTheTokenFromStdin() {
        agent.answer("/v1/join", 200, MEMBERSHIP);
        stdin = "  " + TOKEN + "\n";
        assertEquals(0, warren("join", "-", "--json"));
        assertTrue(agent.requests().getFirst().contains("{\"token\":\"" + TOKEN + "\""));
        assertEquals(MEMBERSHIP.replace("}", ",\"changed\":false}\n"), out());
    }

    @Test
    void joinReportsProblemsAndStillSucceeds() {
        agent.answer("/v1/join", 200, MEMBERSHIP);
        agent.answer(
                "/v1/status",
                200,
                Status.withoutNode(
                                Status.State.UNINITIALISED,
                                List.of(Diagnosis.of("peer", "a has not answered")))
                        .jsonText());
        stdin = TOKEN;
        assertEquals(0, warren("join", "-"));
        assertEquals("problem: a has not answered [peer]\n", err());
    }

    @Test
    void joinOnAMemberDoesNotReportProblemsFromBeforeTheReconnection() {
        agent.answer("/v1/join", 200, MEMBERSHIP.replace("Member\":false", "Member\":true"));
        agent.answer(
                "/v1/status",
                200,
                Status.withoutNode(
                                Status.State.UNINITIALISED,
                                List.of(Diagnosis.of("peer", "a has not answered")))
                        .jsonText());
        stdin = TOKEN;
        assertEquals(0, warren("join", "-"));
        assertEquals("", err());
    }

    @Test
    void forgetPrintsTheForgottenNode() {
        agent.answer("/v1/forget", 200, "{\"name\":\"old\",\"id\":\"0f\"}");
        assertEquals(0, warren("forget", "old"));
        assertEquals("forgot old (0f)\n", out());
        assertTrue(agent.requests().getFirst().endsWith("{\"node\":\"old\"}"));
    }

    @Test
    void trustListsAddsAndRemovesSubnets() {
        agent.answer(
                "/v1/trust",
                200,
                "{\"subnets\":[\"10.0.0.0/24\",\"10.1.0.0/24\"],\"distrusting\":[\"b\",\"c\"]}");
        assertEquals(0, warren("trust"));
        assertEquals(
                """
                trusted: 10.0.0.0/24, 10.1.0.0/24
                not trusted by b, c: traffic to them stays encrypted; if they share this LAN, run `warren trust SUBNET` there
                """,
                out());
        assertEquals(0, warren("trust", "10.1.0.0/24"));
        assertEquals(0, warren("trust", "--remove", "10.2.0.0/24"));
        assertEquals(2, warren("trust", "--remove"));
        assertEquals(2, warren("trust", "10.1.0.0/24", "10.2.0.0/24"));
        assertEquals(3, agent.requests().size());
        assertTrue(agent.requests().get(0).startsWith("GET "));
        assertTrue(
                agent.requests().get(1).endsWith("{\"subnet\":\"10.1.0.0/24\",\"remove\":false}"));
        assertTrue(
                agent.requests().get(2).endsWith("{\"subnet\":\"10.2.0.0/24\",\"remove\":true}"));
    }

    @Test
    void joinReadsTheTokenFromAFile() throws IOException {
        agent.answer("/v1/join", 200, MEMBERSHIP);
        Path file = Files.writeString(directory.resolve("token"), TOKEN + "\n");
        assertEquals(0, warren("join", file.toString()));
        assertTrue(agent.requests().getFirst().contains("{\"token\":\"" + TOKEN + "\""));
    }

    @Test
    void joinRefusesATokenOnTheCommandLineAndDoesNotRepeatIt() {
        assertEquals(2, warren("join", TOKEN));
        assertEquals(1, err().lines().count(), err());
        assertTrue(err().contains("warren join -"), err());
        assertFalse(err().contains(TOKEN), err());
        assertEquals(2, warren("join", "-", TOKEN));
        assertFalse(err().contains(TOKEN), err());
        assertTrue(agent.requests().isEmpty());
    }

    @Test
    void joinReportsAnEmptyStdinOrAMissingFile() {
        assertEquals(1, warren("join", "-"));
        assertEquals("warren: no invitation or token: stdin is empty\n", err());
        assertEquals(1, warren("join", directory + "/nothing"));
        assertEquals("warren: no such file: " + directory + "/nothing (use - for stdin)\n", err());
        assertTrue(agent.requests().isEmpty());
    }

    @Test
    void joinLimitsTheLengthOfItsInput() {
        stdin = "a".repeat(70_000);
        assertEquals(1, warren("join", "-"));
        assertTrue(err().contains("invalid invitation or token"), err());
    }

    @Test
    void lostOutputIsAFailure() {
        OutputStream full =
                new OutputStream() {
                    @Override
                    public void write(int octet) throws IOException {
                        throw new IOException("No space left on device");
                    }
                };
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        Console console =
                new Console(
                        new ByteArrayInputStream(new byte[0]),
                        new PrintStream(full, false, StandardCharsets.UTF_8),
                        new PrintStream(said, true, StandardCharsets.UTF_8),
                        directory.resolve("agent.sock"));
        assertEquals(Exit.FAILED, console.finish(Commands.run(console, "version")));
        assertEquals(
                "warren: the output could not be written\n", said.toString(StandardCharsets.UTF_8));
    }

    @Test
    void tokenPrintsOnlyTheToken() {
        agent.answer("/v1/token", 200, "{\"token\":\"" + TOKEN + "\"}");
        assertEquals(0, warren("token"));
        assertEquals(TOKEN + "\n", out());
        assertEquals("", err());
    }

    @Test
    void attachSendsItsOptionsAndPrintsTheAttachment() {
        String given =
                "{\"name\":\"web\",\"address\":\"10.100.0.3\",\"gateway\":\"169.254.1.1\",\"mtu\":1420}";
        agent.answer("/v1/attach", 200, given);
        assertEquals(
                0,
                warren(
                        "attach",
                        "web",
                        "--netns",
                        "/run/netns/web",
                        "--ip",
                        "10.100.0.3",
                        "--json"));
        assertTrue(
                agent.requests()
                        .getFirst()
                        .endsWith(
                                "{\"name\":\"web\",\"netns\":\"/run/netns/web\",\"address\":\"10.100.0.3\",\"ifname\":null}"));
        assertEquals(given + "\n", out());
        assertEquals(0, warren("attach", "web", "--netns", "/run/netns/web"));
        assertEquals(
                """
                container  web
                address    10.100.0.3
                gateway    169.254.1.1
                mtu        1420
                """,
                out());
    }

    @Test
    void detachPrintsOnlyThatNothingWasAttached() {
        agent.answer("/v1/detach", 200, "{\"attached\":true}");
        assertEquals(0, warren("detach", "web"));
        assertEquals("", out());
        assertEquals("", err());
        agent.answer("/v1/detach", 200, "{\"attached\":false}");
        assertEquals(0, warren("detach", "wbe"));
        assertEquals(
                "warren: nothing to detach: wbe was not attached with `warren attach`\n", err());
    }

    @Test
    void anInterruptedJoinReportsItsOutcome() throws IOException, InterruptedException {
        agent.leaveWaiting("/v1/join");
        Status joined =
                new Status(
                        Status.State.JOINED,
                        "0123456789",
                        null,
                        null,
                        List.of(),
                        null,
                        null,
                        List.of(),
                        List.of(),
                        null,
                        List.of());
        agent.answer("/v1/status", 200, joined.jsonText());
        Path said = directory.resolve("said");
        Process join =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                RetryingJoin.class.getName(),
                                directory.resolve("agent.sock").toString())
                        .redirectError(said.toFile())
                        .start();
        while (agent.requests().isEmpty()) {
            assertFalse(join.waitFor(20, TimeUnit.MILLISECONDS), Files.readString(said));
        }
        join.destroy(); // unlike SIGINT, background jobs do not ignore it
        join.waitFor();
        assertEquals(
                "warren: interrupted, but this node has joined cluster 0123456789;"
                        + " run `warren leave` to undo that\n",
                Files.readString(said));
    }

    @Test
    void afterTwoDashesEverythingIsAnOperand() {
        agent.answer("/v1/detach", 200, "{}");
        assertEquals(0, warren("detach", "--", "--json"));
        assertTrue(agent.requests().getFirst().endsWith("{\"name\":\"--json\"}"));
    }
}
