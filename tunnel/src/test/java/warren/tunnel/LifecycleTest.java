// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.lab.Await;
import warren.lab.Command;
import warren.tunnel.userspace.Queues;

/// How tunnel processes start, follow their interface, and exit.
@Tag("root")
@Timeout(120)
@Tag("long")
class LifecycleTest {
    private TestNode node;

    @BeforeEach
    void start() throws Exception {
        node = new TestNode();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void daemonisesOnceTheInterfaceExists() throws Exception {
        node.run(TestNode.warren("wtn0"));
        assertTrue(node.hasLink("wtn0"));
        assertTrue(node.run("wg show wtn0").contains("interface: wtn0"));
        assertEquals("srw-------", node.run("stat -c %A /run/wireguard/wtn0.sock").strip());
        node.run("ip link del wtn0");
        Await.until("the socket to go", () -> !node.hasSocket("wtn0"));
        Await.until("the process to go", () -> !node.succeeds("pgrep", "-f", "TunnelMain"));
    }

    @Test
    void exitsWhenItsSocketIsRemoved() throws Exception {
        Process tunnel = node.startTunnel("wtn0");
        node.run("rm /run/wireguard/wtn0.sock");
        assertEquals(0, exitCode(tunnel));
        assertFalse(node.hasLink("wtn0"));
    }

    @Test
    void exitsWhenItsInterfaceIsDeletedWhileInUse() throws Exception {
        Process tunnel = node.startTunnel("wtn0");
        node.run("ip link set wtn0 up");
        node.run("ip link del wtn0");
        assertEquals(0, exitCode(tunnel));
        assertFalse(node.hasSocket("wtn0"));
        assertFalse(node.log("wtn0.log").contains("Exception"), node.log("wtn0.log"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "INT"})
    void exitsOnASignal(String signal) throws Exception {
        Process tunnel = node.startTunnel("wtn0");
        node.run("ip link set wtn0 up");
        node.run("pkill -" + signal + " -f TunnelMain");
        assertEquals(0, exitCode(tunnel));
        assertFalse(node.hasLink("wtn0"));
        assertFalse(node.hasSocket("wtn0"));
    }

    @Test
    void replacesAKilledTunnelButNotARunningOne() throws Exception {
        Process killed = node.startTunnel("wtn0");
        node.run("pkill -KILL -f TunnelMain");
        exitCode(killed);
        assertTrue(node.hasSocket("wtn0"));
        node.startTunnel("wtn0");
        for (String[] again :
                new String[][] {TestNode.warren("wtn0"), TestNode.warren("-f", "wtn0")}) {
            Command.Result refused = node.attempt(again);
            assertEquals(WireguardProcess.FAILED, refused.exit());
            assertTrue(refused.err().contains("already running"), refused.err());
            assertEquals(1, refused.err().lines().count(), refused.err());
        }
        assertTrue(node.run("wg show wtn0").contains("interface: wtn0"));
    }

    @Test
    void doesNotTakeOverAForeignInterface() throws Exception {
        node.run("ip tuntap add wtn0 mode tun");
        Command.Result refused = node.attempt(TestNode.warren("wtn0"));
        assertEquals(WireguardProcess.FAILED, refused.exit());
        assertTrue(refused.err().contains("EBUSY"), refused.err());
        assertFalse(node.hasSocket("wtn0"));
        assertTrue(node.hasLink("wtn0"));
    }

    @Test
    void closesItsPortWhileTheInterfaceIsDown() throws Exception {
        node.startTunnel("wtn0");
        node.run("wg set wtn0 listen-port 51820");
        assertFalse(listens(51820));
        node.run("ip link set wtn0 up");
        Await.until("the port to open", () -> listens(51820));
        node.run("wg set wtn0 listen-port 51821");
        assertTrue(listens(51821));
        assertFalse(listens(51820));
        node.run("ip link set wtn0 down");
        Await.until("the port to close", () -> !listens(51821));
        node.run("ip link set wtn0 up");
        Await.until("the port to open again", () -> listens(51821));
    }

    @Test
    void keepsHandshakeTimestampsInAPrivateFile() throws Exception {
        node.startTunnel("wtn0");
        Path key = node.file("key", node.run("wg genkey"));
        String peer = node.run("sh", "-c", "wg genkey | wg pubkey").strip();
        node.run("ip link set wtn0 up");
        node.run("wg set wtn0 private-key " + key);
        TestPair.peer(node, peer, "127.0.0.1:9", "10.9.0.2/32");
        node.run("ip addr add 10.9.0.1/24 dev wtn0");
        node.attempt("ping", "-c", "1", "-W", "1", "10.9.0.2");
        Await.until(
                "the file", () -> node.succeeds("sh", "-c", "test -s /var/lib/warren/handshake-*"));
        assertEquals(
                "-rw-------",
                node.run("sh", "-c", "stat -c %A /var/lib/warren/handshake-*").strip());
    }

    @Test
    void staysInItsNamespaceWhenTheInterfaceMovesToAnother() throws Exception {
        try (TestPair pair = new TestPair()) {
            Process ours = pair.a.startTunnel(TestPair.TUNNEL);
            pair.b.startTunnel(TestPair.TUNNEL);
            pair.configure(4);
            pair.a.run("ip netns add wtnin");
            pair.a.run("ip link set wtn0 netns wtnin");
            pair.a.run("ip -n wtnin addr add 10.9.0.1/24 dev wtn0");
            pair.a.run("ip -n wtnin link set wtn0 up");
            pair.a.run("ip netns exec wtnin ping -c 3 -i 0.2 -W 5 10.9.0.2");
            pair.b.run("ping -c 3 -i 0.2 -W 5 10.9.0.1");
            pair.a.run("ip -n wtnin link del wtn0");
            assertEquals(0, exitCode(ours));
            assertFalse(pair.a.hasSocket("wtn0"));
        }
    }

    /// The socket appears once the tunnel is ready. The interface appears earlier, so it proves
    /// nothing.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "until [ -e /run/wireguard/wtn0.sock ]; do :; done; ip link set wtn0 netns wtnin",
                "until ip link set wtn0 netns wtnin 2>/dev/null; do :; done",
            })
    void interfaceMayMoveAsSoonAsItAppears(String move) throws Exception {
        node.run("ip netns add wtnin");
        List<String> command = new ArrayList<>(List.of("env", Queues.VARIABLE + "=4"));
        command.addAll(List.of(TestNode.warren("-f", "wtn0")));
        for (int attempt = 0; attempt < 2; attempt++) {
            Process tunnel = node.start("wtn0.log", command.toArray(String[]::new));
            node.run("sh", "-c", move);
            Await.until(
                    "the tunnel to answer",
                    () -> !tunnel.isAlive() || node.succeeds("wg", "show", "wtn0"));
            assertTrue(tunnel.isAlive(), node.log("wtn0.log"));
            assertFalse(node.hasLink("wtn0"), "a second interface");
            node.run("ip -n wtnin link set wtn0 up");
            node.run("ip -n wtnin link del wtn0");
            assertEquals(0, exitCode(tunnel));
        }
    }

    private boolean listens(int port) {
        return node.succeeds("sh", "-c", "ss -Hlun | grep -q ':" + port + " '");
    }

    private static int exitCode(Process process) throws InterruptedException {
        assertTrue(process.waitFor(30, TimeUnit.SECONDS), "the process does not end");
        return process.exitValue();
    }
}
