// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AgentConfigTest {
    @Test
    void theDefaultsApplyWithoutAFile() throws IOException {
        AgentConfig config = AgentConfig.load(Path.of("/nonexistent/agent.conf"));
        assertEquals(AgentConfig.standard(), config);
        assertEquals("wg0", config.interfaceName());
        assertEquals(51820, config.tunnelPort());
        assertEquals(51821, config.joinPort());
        assertEquals(Path.of("/run/warren/agent.sock"), config.socket());
    }

    @Test
    void theFileOverridesDefaults() throws IOException {
        AgentConfig config =
                AgentConfig.parse(
                        "f",
                        List.of(
                                "# comment",
                                "",
                                " interface = warren0 ",
                                "port=5000",
                                "join-port = 5001",
                                "tunnel = userspace"));
        assertEquals(
                AgentConfig.standard()
                        .with(Settings.INTERFACE, "warren0")
                        .with(Settings.PORT, 5000)
                        .with(Settings.JOIN_PORT, 5001)
                        .with(Settings.TUNNEL, Settings.TunnelKind.USERSPACE)
                        .values(),
                config.values());
    }

    @Test
    void relayingIsLimitedOrRefused() throws IOException {
        assertEquals(1000, AgentConfig.parse("f", List.of("relay = on")).get(Settings.RELAY));
        assertEquals(200, AgentConfig.parse("f", List.of("relay = 200")).get(Settings.RELAY));
        assertEquals(0, AgentConfig.parse("f", List.of("relay = off")).get(Settings.RELAY));
        assertThrows(IOException.class, () -> AgentConfig.parse("f", List.of("relay = 0")));
    }

    @Test
    void portsServedToContainersAreListed() throws IOException {
        assertEquals(
                List.of(9100, 5432),
                AgentConfig.parse("f", List.of("serve = 9100, 5432")).get(Settings.SERVE));
        assertEquals(
                List.of(9100),
                AgentConfig.parse("f", List.of("serve = 9100 # metrics", " # x"))
                        .get(Settings.SERVE));
        assertThrows(IOException.class, () -> AgentConfig.parse("f", List.of("serve = ssh")));
    }

    @Test
    void rotationIntervalsAreAtLeastAMinuteOrOff() throws IOException {
        assertEquals(
                Optional.of(Duration.ofDays(30)),
                AgentConfig.standard().get(Settings.KEY_ROTATION));
        assertEquals(Optional.empty(), AgentConfig.standard().get(Settings.SECRET_ROTATION));
        AgentConfig settings =
                AgentConfig.parse("f", List.of("key-rotation = off", "secret-rotation = 60s"));
        assertEquals(Optional.empty(), settings.get(Settings.KEY_ROTATION));
        assertEquals(Optional.of(Duration.ofMinutes(1)), settings.get(Settings.SECRET_ROTATION));
        for (String line : List.of("key-rotation = 59s", "secret-rotation = 59s")) {
            var e = assertThrows(IOException.class, () -> AgentConfig.parse("f", List.of(line)));
            assertEquals(
                    "f: invalid settings: line 1: " + line + " (expected at least 1m, or off)",
                    e.getMessage());
        }
    }

    @Test
    void anAbbreviationSuggestsItsSetting() {
        assertEquals(
                "the closest is websocket-certificate",
                assertThrows(IllegalArgumentException.class, () -> Settings.named("websocket-cert"))
                        .getMessage()
                        .split("; ", -1)[1]);
    }

    @Test
    void reportsAllErrorsAtOnce() {
        IOException e =
                assertThrows(
                        IOException.class,
                        () ->
                                AgentConfig.parse(
                                        "f",
                                        List.of(
                                                "port = 0",
                                                "port = 65536",
                                                "interface = a/b",
                                                "interface = far-too-long-a-name",
                                                "tunnel = vxlan",
                                                "trust = 10.0.0.0/8",
                                                "colour = red",
                                                "nonsense")));
        String port = " (expected a number from 1 to 65535)";
        String link = " (expected a letter, then up to 14 letters, digits, '_', '.' or '-')";
        assertEquals(
                String.join(
                        ", ",
                        "f: invalid settings: line 1: port = 0" + port,
                        "line 2: port = 65536" + port,
                        "line 3: interface = a/b" + link,
                        "line 4: interface = far-too-long-a-name" + link,
                        "line 5: tunnel = vxlan (expected auto, kernel or userspace)",
                        "line 6: trust = 10.0.0.0/8 (10.0.0.0/8 is wider than a /16)",
                        "line 7: colour = red (unknown setting; the closest is websocket-url; valid settings are "
                                + String.join(", ", Settings.names())
                                + ")",
                        "line 8: nonsense (expected key = value)"),
                e.getMessage());
    }
}
