// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.host.LinuxHost;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.control.InitRequest;
import warren.control.Status;

/// Failures while a machine becomes a node. Reads the host's network and does not change it.
class DaemonTest {
    @TempDir Path directory;

    @Test
    void aFailedInitLeavesNoNode() throws IOException {
        NodeFiles files = new NodeFiles(StateDirectory.open(directory.resolve("state")));
        try (ServerSocket taken = new ServerSocket(0);
                Daemon daemon =
                        new Daemon(
                                new LinuxHost(new FakeTunnel()),
                                config(taken.getLocalPort()),
                                directory.resolve("agent.conf"),
                                files)) {
            IOException e =
                    assertThrows(
                            IOException.class,
                            () ->
                                    daemon.init(
                                            new InitRequest(
                                                    "n", "198.18.0.0/16", List.of(), false)));
            assertTrue(String.valueOf(e.getMessage()).contains("cannot listen"), e.getMessage());
            assertEquals(Status.State.UNINITIALISED, daemon.status().state());
            assertNull(files.load());
        }
    }

    private AgentConfig config(int joinPort) {
        return AgentConfig.standard()
                .under(directory)
                .with(Settings.INTERFACE, "wrv0")
                .with(Settings.JOIN_PORT, joinPort);
    }
}
