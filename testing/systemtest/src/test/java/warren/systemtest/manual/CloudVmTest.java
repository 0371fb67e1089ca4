// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.AgentCalls;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Nat;
import warren.lab.WarrenNode;

/// A first node behind 1:1 NAT that was not told its public address, and a boot with a full disk.
@Tag("root")
@Tag("long")
final class CloudVmTest {
    private static final String LAUNCHER = System.getProperty("warren.dist") + "/bin/warren";

    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Lan cloud = new Lan(1);

    @Test
    void nodesJoinThroughThePublicAddressAndReconnectAfterReboots() {
        WarrenNode vm = new WarrenNode(cloud.machine("vm", 2), LAUNCHER);
        Nat.PORT_RESTRICTED
                .between(cloud, internet, 11)
                .sh("nft add rule ip nat inbound iifname wan dnat to 10.1.0.2");
        WarrenNode b = new WarrenNode(internet.machine("b", 2), LAUNCHER);
        WarrenNode c = new WarrenNode(internet.machine("c", 3), LAUNCHER);
        // As on the internet, the route to the private address is a black hole.
        List.of(b, c).forEach(node -> node.machine().sh("ip route add 10.1.0.0/16 via 10.9.0.99"));
        vm.init();
        b.startAgent();
        String invitation = vm.warren("invite").out();
        Command.Result refused = b.warrenReading(invitation, "join", "-");
        assertLinesMatch(
                List.of(
                        "warren: cannot join: the invitation's issuer did not answer",
                        "  - 10.1.0.2:.*",
                        "  - \\[fd01::2]:.*",
                        "  - the invitation holds only private addresses",
                        "  fix: check that the member's host is running, and open TCP port.*",
                        "  or:  if the member is behind NAT.*",
                        "  or:  if the member accepts no connections but this host does.*",
                        " +warren invite --dial THIS_HOST"),
                refused.err().lines().toList());
        b.warrenReading(invitation, "join", "-", "--name", "b", "--via", "10.9.0.11").orFail();
        awaitTunnel(b, vm);
        assertTrue(b.warrenReading(invitation, "join", "-").out().contains("already a member"));
        c.join(b);
        awaitTunnel(c, vm);

        List.of(vm, b, c).forEach(node -> node.machine().reboot());
        vm.startAgent();
        b.startAgent();
        awaitTunnel(b, vm);
        assertEquals(
                "10.9.0.11:51820 (configured)",
                vm.warren("endpoint", "--set", "10.9.0.11").out().strip());

        internet.cable(2, false);
        Command.Result left = b.warren("leave");
        assertEquals(0, left.exit());
        assertTrue(left.err().contains("warren forget "), left.err());
    }

    @Test
    void aNodeBootsWithAFullOrReadOnlyDisk() {
        WarrenNode a = new WarrenNode(internet.machine("a", 1), LAUNCHER);
        WarrenNode b = new WarrenNode(internet.machine("b", 2), LAUNCHER);
        b.machine().sh("mkdir -p /var/lib/warren; mount -t tmpfs -o size=2m tmpfs /var/lib/warren");
        a.init();
        b.join(a);
        b.container("web", "10.100.7.7");
        for (String fault :
                List.of(
                        "! cat /dev/zero >/var/lib/warren/fill",
                        "mount -o remount,ro /var/lib/warren")) {
            b.machine().reboot();
            b.machine().sh(fault);
            b.startAgent();
            b.awaitProblem("cannot be saved");
            awaitTunnel(a, b);
            b.machine().sh("mount -o remount,rw /var/lib/warren; rm -f /var/lib/warren/fill");
            b.awaitHealthy();
        }
    }

    private static void awaitTunnel(WarrenNode from, WarrenNode to) {
        to.await("its node runs", agent -> agent.status().node() != null);
        String address = to.ask(AgentCalls::status).node().address();
        from.await(
                "it reaches " + to.machine().name(),
                _ -> from.machine().succeeds("ping", "-c1", "-W1", address));
    }
}
