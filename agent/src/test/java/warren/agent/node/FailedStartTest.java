// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.Eventually;
import warren.control.InitRequest;
import warren.control.LeaveRequest;
import warren.control.RefusedException;
import warren.control.Status;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;

/// If creating a node fails, there is no node afterwards, nor after a restart. All tests use one
/// machine. [FailedJoinTest] has the cases that need no real sockets and interfaces.
@Tag("root")
@Timeout(300)
@Tag("long")
class FailedStartTest {
    private static final InitRequest INIT = new InitRequest("late", null, List.of(), false);

    @AutoClose private static Lan lan;
    private static WarrenNode late;

    @BeforeAll
    static void aMachine() {
        lan = new Lan();
        late = NodeMain.on(lan.machine("late", 1));
        late.startAgent();
    }

    @AfterEach
    void noNode() throws IOException {
        if (late.control().status().state() == Status.State.JOINED) {
            late.control().leave(new LeaveRequest(true));
        }
    }

    private void assertNoNode() throws IOException {
        assertEquals(Status.State.UNINITIALISED, late.control().status().state());
        try (Stream<Path> files = Files.list(late.machine().file("/var/lib/warren"))) {
            assertEquals(List.of(), files.filter(Files::isRegularFile).toList());
        }
        Eventually.holds("the tunnel is gone", () -> !links(late).contains("wg0"));
    }

    private static String links(WarrenNode node) {
        return node.machine().sh("ip -o link");
    }

    /// Listens on a port of the machine, as another program would.
    private Closeable take(String protocol, int port) throws IOException {
        try (NetworkNamespace namespace = NetworkNamespace.open(late.machine().network())) {
            return namespace.run(
                    () ->
                            protocol.equals("UDP")
                                    ? new DatagramSocket(port)
                                    : new ServerSocket(port));
        }
    }

    @ParameterizedTest
    @CsvSource({"TCP,51821", "UDP,51820"})
    void aTakenPortPreventsInitAndLeavesNoNode(String protocol, int port) throws IOException {
        try (Closeable _ = take(protocol, port)) {
            IOException e = assertThrows(IOException.class, () -> late.control().init(INIT));
            assertTrue(
                    String.valueOf(e.getMessage()).contains(protocol + " " + port), e.getMessage());
            assertNoNode();
            late.stopAgent("TERM");
            late.startAgent();
            assertNoNode();
        }
        Eventually.holds("init works", () -> late.control().init(INIT) != null);
    }

    @Test
    void reportsATakenTunnelPortUntilItIsFree() throws IOException {
        late.control().init(INIT);
        late.stopAgent("TERM");
        late.stopTunnel();
        try (Closeable _ = take("UDP", 51820)) {
            late.startAgent();
            Eventually.holds(
                    "the status names the port",
                    () -> late.control().status().problems().toString().contains("UDP 51820"));
        }
        Eventually.holds("all is well", () -> late.control().status().problems().isEmpty());
    }

    /// The tunnel uses the next free name, and moves when another name is configured.
    @Test
    void choosesAnotherNameIfTheInterfaceExists() throws IOException {
        late.machine().sh("ip link add wg0 type bridge");
        late.control().init(INIT);
        assertEquals(List.of(), late.control().status().problems());
        assertTrue(links(late).contains(" wg1"), links(late));
        late.machine().sh("ip link del wg0");
        restartWith("");
        assertFalse(links(late).contains(" wg0"), "the tunnel keeps its name");
        restartWith("interface = other0");
        Eventually.holds("it has moved", () -> links(late).contains(" other0"));
        assertFalse(links(late).contains(" wg1"), "the old one is still there");
        restartWith("");
        Eventually.holds("it has moved back", () -> links(late).contains(" wg0"));
    }

    private void restartWith(String setting) throws IOException {
        late.stopAgent("TERM");
        late.machine().write("/etc/warren/agent.conf", WarrenNode.CONFIGURATION + setting + "\n");
        late.startAgent();
        Eventually.holds("all is well", () -> late.control().status().problems().isEmpty());
    }

    @Test
    void refusesAnUnreachableEndpoint() throws IOException {
        for (String endpoint :
                List.of("::1", "127.0.0.1:51820", "0.0.0.0", "224.0.0.1", "[fe80::1]:1")) {
            InitRequest init = new InitRequest("late", null, List.of(endpoint), false);
            RefusedException e =
                    assertThrows(RefusedException.class, () -> late.control().init(init), endpoint);
            assertFalse(e.problem().cause().isBlank(), endpoint);
            assertNoNode();
        }
    }
}
