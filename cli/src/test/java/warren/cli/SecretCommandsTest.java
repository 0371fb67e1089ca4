// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.DeviceReport;
import warren.control.LaggingNode;
import warren.control.SecretStatus;

final class SecretCommandsTest {
    private static final String DONE =
            """
            {"epoch":2,"alive":3,"ready":3,"waiting":[{"name":"far","id":"ff","alive":false}],"evicted":[]}""";
    private static final String IN_PROGRESS =
            """
            {"epoch":2,"alive":3,"ready":2,"waiting":[{"name":"slow","id":"5","alive":true}],"evicted":[{"name":"bad","id":"bb"}]}""";

    @TempDir Path directory;
    private FakeAgent agent;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeEach
    void startAgent() throws IOException {
        agent = new FakeAgent(directory.resolve("agent.sock"));
    }

    @AfterEach
    void stopAgent() {
        agent.close();
    }

    @Test
    void aRotationShowsProgressUntilAllNodesHaveTheSecret() {
        agent.answer("/v1/secret/rotate", 200, IN_PROGRESS);
        agent.answer("/v1/secret", 200, DONE);
        assertEquals(0, warren("secret", "rotate"));
        assertEquals("epoch 2: 3 of 3 nodes have it\n", text(err));
        assertTrue(text(out).contains("pending, offline  far"), text(out));
    }

    @Test
    void rotationContinuesAfterTimeout() {
        agent.answer("/v1/secret/rotate", 200, IN_PROGRESS);
        agent.answer("/v1/secret", 200, IN_PROGRESS);
        assertEquals(1, warren("secret", "rotate", "--timeout", "1", "--json"));
        assertEquals(1, text(err).lines().count(), text(err));
        assertTrue(text(err).contains("the rotation continues"), text(err));
        assertTrue(text(out).contains("\"ready\":2"), text(out));
        assertEquals(0, warren("secret", "rotate", "--timeout", "0"));
    }

    @ParameterizedTest
    @CsvSource({
        "secret rotate, 1, ''",
        "secret rotate, 0, the next rotation or eviction locks out far;",
        "secret rotate --json, -1, locked out after missing too many rotations: far;",
        "evict bad --yes, 0, the next rotation or eviction locks out far;",
        "evict bad --yes, -1, locked out after missing too many rotations: far;",
        "secret status, 0, the next rotation or eviction locks out far;",
        "secret status, -1, ''"
    })
    void warnsOfALockoutAndStillSucceeds(String command, int rotationsLeft, String warning) {
        agent.answer("/v1/evict", 200, "{\"name\":\"bad\",\"id\":\"bb\"}");
        agent.answer("/v1/secret/rotate", 200, DONE);
        agent.answer("/v1/secret", 200, DONE);
        agent.answer(
                "/v1/secret/lagging",
                200,
                "[" + new LaggingNode("far", "ff", rotationsLeft).jsonText() + "]");
        assertEquals(0, warren(command.split(" ")));
        assertEquals(!warning.isEmpty(), text(err).contains("lock"), text(err));
        assertTrue(text(err).contains(warning), text(err));
        assertFalse(text(out).contains("lock"), text(out));
    }

    @Test
    void anEvictionNamesTheForgottenNodesThatCanReturn() {
        agent.answer("/v1/evict", 200, "{\"name\":\"bad\",\"id\":\"bb\"}");
        agent.answer("/v1/secret", 200, DONE);
        agent.answer("/v1/forgotten", 200, "[{\"name\":\"hidden\",\"id\":\"cc\"}]");
        assertEquals(0, warren("evict", "bad", "--yes"));
        assertTrue(
                text(err).contains("can still return: hidden (cc)\n  fix: evict any"), text(err));
    }

    @Test
    void anUnknownNodeIsRefusedBeforeTheConfirmation() {
        agent.answer("/v1/evict/find", 409, "{\"error\":\"no node named typo\"}");
        assertEquals(Exit.FAILED, warren("evict", "typo"));
        assertTrue(text(err).contains("no node named typo"), text(err));
    }

    @Test
    void aForcedEvictionUsesItsOwnRoute() {
        agent.answer("/v1/evict/force", 200, "{\"name\":\"bad\",\"id\":\"bb\"}");
        agent.answer("/v1/secret", 200, IN_PROGRESS);
        assertEquals(1, warren("evict", "bad", "--yes"));
        assertEquals(0, warren("evict", "bad", "--yes", "--force", "--timeout", "0"));
        assertTrue(text(err).contains("if this node really was evicted"), text(err));
        assertFalse(text(out).contains("will be notified"), text(out));
    }

    @Test
    void theStatusNamesWaitingAndEvictedNodes() {
        agent.answer("/v1/secret", 200, IN_PROGRESS);
        assertEquals(0, warren("secret", "status"));
        assertTrue(text(out).contains("2 of 3 nodes alive"), text(out));
        assertTrue(text(out).contains("slow"), text(out));
        assertTrue(text(out).contains("bad (bb)"), text(out));
        assertEquals(2, warren("secret", "show"));
    }

    @ParameterizedTest
    @CsvSource({
        "0, , 'every 10 min, due in 5 min'",
        "0, cannot reach b, 'every 10 min, due in 5 min, but cannot reach b'",
        "630, cannot reach b, 'every 10 min, overdue by 30 s: cannot reach b'"
    })
    void theStatusShowsTheSchedule(long age, String waiting, String expected) {
        var schedule = new SecretStatus.Schedule(600, age, 300, waiting);
        agent.answer(
                "/v1/secret",
                200,
                new SecretStatus(1, 1, 1, List.of(), List.of(), schedule).jsonText());
        assertEquals(0, warren("secret", "status"));
        assertTrue(text(out).endsWith("rotation  " + expected + "\n"), text(out));
    }

    @Test
    void anEvictionNamesNodesThatCouldNotBeReached() {
        agent.answer("/v1/evict", 200, "{\"name\":\"bad\",\"id\":\"bb\"}");
        agent.answer("/v1/secret", 200, DONE);
        agent.answer("/v1/evict/find", 200, "{\"name\":\"bad\",\"id\":\"bb\"}");
        assertEquals(1, warren("evict", "bad"), "nobody can be asked");
        assertTrue(text(err).contains("--yes"), text(err));
        assertEquals(1, agent.requests().size());
        assertEquals(0, warren("evict", "bad", "--yes"));
        assertTrue(text(out).startsWith("evicted bad (bb)\nnot yet notified: far;"), text(out));
        assertTrue(agent.requests().get(1).startsWith("GET /v1/peers"));
        assertTrue(agent.requests().get(3).contains("{\"node\":\"bad\"}"));
    }

    @Test
    void anEvictionNamesOnlyTheDevicesOfThatNode() {
        agent.answer("/v1/evict", 200, "{\"name\":\"bad\",\"id\":\"bb\"}");
        agent.answer("/v1/secret", 200, DONE);
        var devices =
                List.of(
                        new DeviceReport.Device("laptop", "bad", "bb", "warren", "10.100.0.2"),
                        new DeviceReport.Device("phone", "good", "aa", "warren", "10.100.1.2"));
        agent.answer("/v1/devices/all", 200, new DeviceReport(devices, List.of()).jsonText());
        assertEquals(0, warren("evict", "bad", "--yes"));
        assertTrue(text(err).contains("as any service: laptop\n"), text(err));
    }

    @Test
    void leaveIsForcedOnlyWithTheOption() {
        String left =
                "{\"cluster\":\"c0\",\"network\":\"10.100.0.0/16\",\"name\":\"a\",\"id\":\"aa\",\"address\":\"fd00::1\",\"changed\":true}";
        agent.answer("/v1/leave", 200, left);
        assertEquals(0, warren("leave"));
        assertEquals("", text(out));
        assertTrue(agent.requests().getLast().contains("{\"force\":false}"));
        String status =
                "{\"state\":\"joined\",\"problems\":[],\"unencrypted\":[],"
                        + "\"containers\":[{\"name\":\"web\",\"address\":\"10.100.0.2\"}]}";
        agent.answer("/v1/status", 200, status);
        assertEquals(0, warren("leave", "--force"));
        assertTrue(text(out).contains("detached containers: web"), text(out));
        assertTrue(agent.requests().getLast().contains("{\"force\":true}"));
        assertEquals(0, warren("leave", "--json"));
        assertTrue(
                text(out).contains("\"name\":\"a\"") || text(out).contains("\"name\" : \"a\""),
                text(out));
    }

    private int warren(String... arguments) {
        out.reset();
        err.reset();
        return Commands.run(
                new Console(
                        new ByteArrayInputStream(new byte[0]),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        directory.resolve("agent.sock")),
                arguments);
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
