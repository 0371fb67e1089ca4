// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Office;
import warren.lab.WarrenNode;

/// Kernel WireGuard on an entry point and on clients whose firewalls block UDP or filter WireGuard.
@Tag("kernel")
@Tag("long")
class KernelWebSocketTest {
    @AutoClose private final Lan lan = new Lan();

    @Test
    @Tag("soak")
    void aNodeWithoutUdpReachesAnOldMemberAndAnotherClient() throws IOException {
        String launcher = System.getProperty("warren.launcher");
        WarrenNode entry = node("entry", 1, launcher, "websocket = 443");
        WarrenNode old = node("old", 2, System.getProperty("warren.previous"), "");
        WarrenNode blocked = node("blocked", 3, launcher, "");
        WarrenNode second = node("second", 4, launcher, "");
        entry.initEntryPoint(443);
        old.join(entry);
        joinWithoutUdp(blocked, entry, "");
        // The second node passes probes, and drops only WireGuard.
        joinWithoutUdp(second, entry, "@th,64,32 { 0x01000000, 0x02000000, 0x04000000 }");

        entry.container("c", "10.100.0.2");
        old.container("c", "10.100.0.3");
        second.container("c", "10.100.0.4");
        assertReachesOverWebSocket(blocked, "10.100.0.2", "10.100.0.3", "10.100.0.4");
    }

    /// @param match an nft expression that limits which UDP packets the node's firewall drops
    private static void joinWithoutUdp(WarrenNode node, WarrenNode entry, String match) {
        node.machine()
                .sh(
                        "nft 'table inet office { chain outbound { type filter hook postrouting priority 0;"
                                + " oifname eth0 meta l4proto udp "
                                + match
                                + " drop; }; }'");
        node.joinByInvitation(entry);
    }

    private static void assertReachesOverWebSocket(WarrenNode blocked, String... addresses)
            throws IOException {
        blocked.container("c", "10.100.0.5");
        for (String address : addresses) {
            blocked.awaitPing("c", address);
            blocked.inContainer("c", "ping", "-c1", "-w60", "-s20000", address).orFail();
        }
        assertEquals("kernel", blocked.control().status().node().tunnel());
        blocked.await(
                "all paths use WebSocket",
                agent -> agent.peers().stream().allMatch(it -> it.path().startsWith("websocket")));
    }

    @Test
    void nodesUseWebSocketOnlyWhileUdpIsFilteredOrBlocked() throws IOException {
        String launcher = System.getProperty("warren.launcher");
        try (Office office = Office.on(lan, 1)) {
            WarrenNode entry = node("entry", 1, launcher, "websocket = 443");
            WarrenNode client = node(office.machine("client", 2), launcher, "");
            entry.initEntryPoint(443);
            client.joinByInvitation(entry);
            entry.container("c", "10.100.0.2");
            client.container("c", "10.100.0.3");
            assertEquals("kernel", entry.control().status().node().tunnel());
            assertEquals("kernel", client.control().status().node().tunnel());
            awaitTraffic(client, "direct");

            office.filterWireguard();
            awaitTraffic(client, "websocket");
            client.awaitProblem("something filters WireGuard on the direct path to entry");

            office.allowAll();
            awaitTraffic(client, "direct");
            client.awaitHealthy();
            entry.awaitHealthy();

            // Only UDP can carry the last ping.
            office.router()
                    .sh(
                            "nft 'table inet udp_only { chain forward { type filter hook forward"
                                    + " priority 0; meta l4proto tcp drop; }; }'");
            client.assertReaches("c", "10.100.0.2");

            WarrenNode blocked = node("blocked", 3, launcher, "");
            joinWithoutUdp(blocked, entry, "");
            assertReachesOverWebSocket(blocked, "10.100.0.2", "10.100.0.3");
        }
    }

    /// Waits until the client's only peer is on this path, and large packets cross it.
    private static void awaitTraffic(WarrenNode client, String path) {
        client.await(
                "large pings pass, and the path is " + path,
                agent ->
                        client.inContainer("c", "ping", "-c1", "-W2", "-s20000", "10.100.0.2")
                                                .exit()
                                        == 0
                                && agent.peers().getFirst().path().equals(path));
    }

    private WarrenNode node(String name, int host, String launcher, String setting) {
        return node(lan.machine(name, host), launcher, setting);
    }

    private static WarrenNode node(Machine machine, String launcher, String setting) {
        WarrenNode node = new WarrenNode(machine, launcher);
        node.machine().write("/etc/warren/agent.conf", "tunnel = kernel\n" + setting + "\n");
        return node;
    }
}
