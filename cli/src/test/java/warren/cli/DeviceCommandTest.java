// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.DeviceRequest;
import warren.control.DeviceStatus;
import warren.control.NewDevice;
import warren.control.Outcome;

final class DeviceCommandTest extends FakeAgentFixture {
    private static final DeviceStatus DEVICE =
            new DeviceStatus(
                    "laptop",
                    "10.100.0.2",
                    "warren",
                    "key",
                    null,
                    7L,
                    2048,
                    1,
                    "2030-01-02T03:04:05Z",
                    null);

    @Test
    void addPrintsOnlyTheFileOnStandardOutput() throws Exception {
        NewDevice added = new NewDevice(DEVICE, "[Interface]\n", List.of("it is private"));
        agent.answer("/v1/devices/add", 200, added.jsonText());

        assertEquals(
                "[Interface]\n",
                run(
                        Exit.DONE,
                        "device add laptop --network back --public-key k --endpoint h:1 --no-dns --ttl 2m"));
        assertTrue(
                agent.requests()
                        .getLast()
                        .endsWith(
                                new DeviceRequest("laptop", "back", "k", "h:1", true, 120L)
                                        .jsonText()));
        assertTrue(err.toString(UTF_8).endsWith("warning: it is private\n"));
        assertEquals(
                Outcome.changed(added).jsonText() + "\n",
                run(Exit.DONE, "device add laptop --json"));
        assertTrue(
                agent.requests()
                        .getLast()
                        .endsWith(
                                new DeviceRequest("laptop", null, null, null, false, null)
                                        .jsonText()));
    }

    @Test
    void aDeviceWhoseFileIsLostIsRemoved() throws Exception {
        agent.answer(
                "/v1/devices/add", 200, new NewDevice(DEVICE, "[Interface]", List.of()).jsonText());
        agent.answer("/v1/devices/remove", 200, DEVICE.jsonText());
        try (PrintStream full = new PrintStream("/dev/full", UTF_8)) {
            Console console =
                    new Console(
                            InputStream.nullInputStream(),
                            full,
                            new PrintStream(err, true, UTF_8),
                            socket);
            assertEquals(Exit.FAILED, Commands.run(console, "device", "add", "laptop"));
        }
        assertTrue(agent.requests().getLast().contains("/v1/devices/remove"));
    }

    @ParameterizedTest
    @CsvSource({"ls, list", "rm a, remove a", "add a --ttl Never, add a"})
    void synonymsSendTheSameRequest(String synonym, String usual) throws Exception {
        agent.answer("/v1/devices", 200, "[]");
        agent.answer("/v1/devices/add", 200, new NewDevice(DEVICE, "", List.of()).jsonText());
        agent.answer("/v1/devices/remove", 200, DEVICE.jsonText());
        run(Exit.DONE, "device " + usual);
        String expected = agent.requests().getLast();

        run(Exit.DONE, "device " + synonym);

        assertEquals(List.of(expected, expected), agent.requests());
    }

    @Test
    void lists() throws Exception {
        agent.answer("/v1/devices", 200, "[" + DEVICE.jsonText() + "]");

        assertEquals(
                """
                NAME    ADDRESS     NETWORK  HANDSHAKE  RECEIVED  SENT  EXPIRES               REACH
                laptop  10.100.0.2  warren         7 s   2.0 KiB   1 B  2030-01-02T03:04:05Z  *
                """,
                run(Exit.DONE, "device list"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "device",
                "device add",
                "device remove",
                "device show a",
                "device list a",
                "device remove a --ttl 1h",
                "device add a --ttl 5"
            })
    void rejects(String line) {
        run(Exit.USAGE, line);
        assertEquals(List.of(), agent.requests());
    }
}
