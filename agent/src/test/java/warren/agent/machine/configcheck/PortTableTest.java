// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.configcheck;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;

final class PortTableTest {
    @TempDir Path directory;

    @Test
    void refusesCollidingPorts() throws IOException {
        assertRefused(load("device-port = 51820"), "`device-port` and `port` both use UDP 51820");
        assertRefused(load("device-port = 51822"), "`device-port` and `relay`");
        assertRefused(load("device-port = 4789"), "`device-port` and VXLAN");
        assertRefused(load("device-port = 61053"), "`device-port` and DNS");
        assertRefused(load("device-port = 293"), "`device-port` and WebSocket");
        assertRefused(load("device-port = 822"), "`device-port` and diagnostics");
        assertRefused(load("port = 821"), "`port` and gossip");
        assertRefused(load("websocket = 61053"), "`websocket` and DNS");
        assertRefused(load("websocket = 51821"), "`websocket` and `join-port`");
        assertRefused(load("metrics = 127.0.0.1:51821"), "`metrics` and `join-port`");
        assertRefused(
                load("metrics = 127.0.0.1:443\nwebsocket = 443"), "`metrics` and `websocket`");
    }

    @Test
    void acceptsSettingsThatCanWork() throws IOException {
        assertAccepted(load("port = 51822"));
        assertAccepted(load("port = 51823"));
        assertAccepted(load("port = 51821"));
        assertAccepted(load("device-port = 51822\nrelay = off"));
        assertAccepted(load("metrics = 127.0.0.1:443\nwebsocket = 192.0.2.1:443"));
    }

    @Test
    void thePortOptionOverridesTheFile() throws IOException {
        assertAccepted(load("device-port = 51820").with(Settings.PORT, 51830));
        assertRefused(load("device-port = 51830").with(Settings.PORT, 51830), "both use UDP 51830");
    }

    @Test
    void listsPortsThatOpenOnDemand() throws IOException {
        assertEquals(
                Set.of(4789, 40000, 51820, 51821, 51822, 51823, 61053),
                new PortTable(load("websocket = 40000")).numbers());
    }

    private AgentConfig load(String text) throws IOException {
        return AgentConfig.load(Files.writeString(directory.resolve("agent.conf"), text));
    }

    private static void assertAccepted(AgentConfig config) {
        assertDoesNotThrow(() -> new PortTable(config).requireNoCollision(AgentConfig.FILE));
    }

    private static void assertRefused(AgentConfig config, String expected) {
        IOException e =
                assertThrows(
                        IOException.class,
                        () -> new PortTable(config).requireNoCollision(AgentConfig.FILE));
        assertTrue(e.toString().contains(expected), e::toString);
    }
}
