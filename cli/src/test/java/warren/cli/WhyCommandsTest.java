// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.control.Attempt;
import warren.control.CheckLine;
import warren.control.Diagnosis;
import warren.control.Remedy;
import warren.control.WhyResult;

/// The requests and output of `why`, `ping` and `doctor`.
class WhyCommandsTest {
    @TempDir Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private FakeAgent agent;

    @BeforeEach
    void start() throws IOException {
        agent = new FakeAgent(directory.resolve("agent.sock"));
    }

    @AfterEach
    void stop() throws IOException {
        agent.close();
    }

    private int run(String... arguments) {

        Console console = FakeAgent.console(directory.resolve("agent.sock"), out, err);
        return Commands.run(console, arguments);
    }

    @Test
    void whyPrintsTheVerdictAndChecks() {
        agent.answer(
                "/v1/why",
                200,
                """
                {"good":false,"headline":"a does not reach b","causes":0,"related":0,"steps":[
                {"node":"a","about":"member","state":"good","text":"b is a member"},
                {"node":"b","about":"firewall","state":"bad","text":"it is shut"},
                {"node":"a","about":"tunnel","state":"unknown","text":"not tried"}]}""");
        assertEquals(Exit.DONE, run("why", "b", "--verbose"));
        assertEquals(
                """
                a does not reach b

                     NODE  CHECKED   FOUND
                ok   a     member    b is a member
                BAD  b     firewall  it is shut
                ?    a     tunnel    not tried
                """,
                out.toString(StandardCharsets.UTF_8));
        assertTrue(agent.requests().getLast().endsWith("{\"from\":null,\"to\":\"b\"}"));
        run("why", "a", "b");
        assertTrue(agent.requests().getLast().endsWith("{\"from\":\"a\",\"to\":\"b\"}"));
        assertEquals(Exit.USAGE, run("why"));
        assertEquals(Exit.USAGE, run("why", "a", "b", "c"));
    }

    @Test
    void pingFailsWithoutAReply() {
        agent.answer(
                "/v1/ping",
                200,
                """
                {"name":"b","pathInfo":{"kind":"none"},"endpoint":"192.0.2.2:51820","mtu":1420,"hops":[
                {"from":"a","to":"b","sent":2,"micros":[]}]}""");
        assertEquals(Exit.FAILED, run("ping", "b"));
        assertEquals(
                """
                b: none at 192.0.2.2:51820, MTU 1420
                FROM  TO  ANSWERED  MIN MS  MAX MS
                a     b     0 of 2       -       -
                """,
                out.toString(StandardCharsets.UTF_8));
        assertEquals(
                "warren: b is not responding; run `warren why b` to find the cause\n",
                err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void doctorFailsOnMissingRequirement() {
        agent.answer("/v1/doctor", 200, "{\"good\":true,\"verdict\":\"fit\",\"steps\":[]}");
        assertEquals(Exit.DONE, run("doctor"));
        agent.answer("/v1/doctor", 200, "{\"good\":false,\"verdict\":\"shut\",\"steps\":[]}");
        assertEquals(Exit.FAILED, run("doctor"));
        assertEquals("fit\nshut\n", out.toString(StandardCharsets.UTF_8));
    }

    @Test
    void whyPrintsEachReplicaAndSeparatesTheCauseFromOtherProblems() {
        var denied =
                new Diagnosis(
                        "access-denied",
                        "a rule refuses web",
                        List.of("the rule is none"),
                        List.of(Remedy.of("add web")),
                        "b");
        var skew =
                new Diagnosis(
                        "clock-skew",
                        "the clock is wrong",
                        List.of(),
                        List.of(Remedy.of("use NTP")),
                        null);
        List<Diagnosis> problems =
                List.of(
                        denied,
                        skew,
                        new Diagnosis("share-empty", "elsewhere", List.of(), List.of(), null));
        List<Attempt> rows =
                List.of(
                        attempt("a", Attempt.Outcome.CONNECTED, 1500L),
                        attempt("b", Attempt.Outcome.REFUSED_BY_RULE, null));
        agent.answer(
                "/v1/why",
                200,
                new WhyResult(
                                false,
                                List.of(
                                        new CheckLine(
                                                "b", "rule", CheckLine.State.BAD, denied.line())),
                                "headline",
                                List.of("note"),
                                List.of(),
                                rows,
                                problems,
                                1,
                                2)
                        .jsonText());

        assertEquals(Exit.DONE, run("why", "web", "app:80"));

        assertEquals(
                """
                headline
                  - note

                TO   NODE  NETWORK  ADDRESS     RESULT
                app  a     front    10.100.0.3  ok, 1.5 ms
                app  b     front    10.100.0.3  refused by a rule

                problem: on b, a rule refuses web [access-denied]
                  - the rule is none
                  fix: add web

                Also found:
                problem: the clock is wrong [clock-skew]
                  fix: use NTP

                --verbose also shows problems that are not on this path: share-empty
                """,
                out.toString(StandardCharsets.UTF_8));
    }

    @Test
    void whyShowsTheDetailsOfEachKindOfProblemOnceForAllReplicas() {
        List<String> nodes = List.of("a", "b", "c");
        List<Diagnosis> problems =
                nodes.stream()
                        .map(
                                it ->
                                        Diagnosis.of(
                                                        it.equals("b")
                                                                ? "nothing-listens"
                                                                : "access-denied",
                                                        "app fails")
                                                .because("seen on " + it)
                                                .on(it))
                        .toList();
        List<Attempt> rows =
                nodes.stream().map(it -> attempt(it, Attempt.Outcome.NO_PATH, null)).toList();
        agent.answer(
                "/v1/why",
                200,
                new WhyResult(
                                false,
                                List.of(),
                                "headline",
                                List.of(),
                                List.of(),
                                rows,
                                problems,
                                3,
                                3)
                        .jsonText());

        run("why", "web", "app:80");
        assertEquals(
                """
                problem: on a, app fails [access-denied]
                  - seen on a
                  also: on c, app fails
                  --verbose shows the details of each
                problem: on b, app fails [nothing-listens]
                  - seen on b
                """,
                out.toString(StandardCharsets.UTF_8).split("\n\n")[2]);
        run("why", "web", "app:80", "--verbose");
        assertTrue(out.toString(StandardCharsets.UTF_8).contains("seen on c"));
    }

    private static Attempt attempt(String node, Attempt.Outcome outcome, Long micros) {
        return new Attempt(
                "web", "a", "app", node, "10.100.0.3", "front", outcome, false, micros, null, null);
    }
}
