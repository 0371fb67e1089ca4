// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
    void whyPrintsVerdictThenChecks() {
        agent.answer(
                "/v1/why",
                200,
                """
                {"good":false,"verdict":"a does not reach b: on b, it is shut","steps":[
                {"node":"a","about":"member","state":"good","text":"b is a member"},
                {"node":"b","about":"firewall","state":"bad","text":"it is shut"},
                {"node":"a","about":"tunnel","state":"unknown","text":"not tried"}]}""");
        assertEquals(Exit.DONE, run("why", "b"));
        assertEquals(
                """
                a does not reach b: on b, it is shut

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
                {"name":"b","path":"none","endpoint":"192.0.2.2:51820","mtu":1420,"hops":[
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
}
