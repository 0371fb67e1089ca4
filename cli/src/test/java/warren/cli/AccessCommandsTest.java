// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.AccessChange;
import warren.control.NetworkRule;
import warren.control.NodeRef;
import warren.control.Outcome;

/// `warren access`, `warren expose`, and the options of limited devices.
final class AccessCommandsTest {
    @TempDir Path directory;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int warren(String line) {
        return Commands.run(
                FakeAgent.console(directory.resolve("agent.sock"), out, err), line.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "b, 1"})
    void setFailsIfANodeHasNotConfirmed(String node, int exit) throws IOException {
        List<NodeRef> unconfirmed = node.isEmpty() ? List.of() : List.of(new NodeRef(node, "01"));
        var change =
                new AccessChange(
                        new NetworkRule("db", "back", "web:5432", 1), unconfirmed, List.of());
        try (FakeAgent agent = new FakeAgent(directory.resolve("agent.sock"))) {
            agent.answer("/v1/access/set", 200, Outcome.changed(change).jsonText());
            assertEquals(exit, warren("access set db web:5432 --network back"));
        }
        assertEquals("On network back, db now admits: web:5432\n", out.toString(UTF_8));
        assertEquals(
                exit == 1,
                err.toString(UTF_8).contains("have not confirmed it: b\n"),
                err::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"access set pom.xml src none", "access remove pom.xml src"})
    void anExpandedStarGetsAHint(String line) {
        assertEquals(2, warren(line));
        assertTrue(err.toString(UTF_8).contains("if you typed *"), err::toString);
    }

    /// An agent of version 0.3.0 would ignore the limits on the ordinary route.
    @ParameterizedTest
    @ValueSource(strings = {"--reach wiki:80", "--network a --network b"})
    void aLimitedDeviceIsNeverAddedByTheOrdinaryRoute(String options) throws IOException {
        try (FakeAgent agent = new FakeAgent(directory.resolve("agent.sock"))) {
            assertEquals(1, warren("device add guest " + options));
            assertEquals(1, agent.requests().size());
            assertTrue(agent.requests().toString().contains("/v1/devices/add/limited"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "access set db",
                "access set db web backup",
                "access remove db web",
                "access list db",
                "access show",
                "expose add nas 192.168.1.20",
                "expose add nas --ports 445",
                "expose list nas",
                "expose remove nas --network back",
                "device remove guest --all",
                "device list --reach wiki"
            })
    void rejectsWrongUsage(String line) {
        assertEquals(2, warren(line));
    }
}
