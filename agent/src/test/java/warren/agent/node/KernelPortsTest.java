// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import warren.control.LeaveRequest;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Machine;
import warren.lab.Running;
import warren.lab.WarrenNode;

/// Conflicts over the port of the kernel's WireGuard.
@Tag("kernel")
@Tag("long")
class KernelPortsTest {
    /// Prints every UDP port that the kernel still gives to sockets that ask for none.
    private static final String TAKE_EPHEMERAL_PORTS =
            """
            while (socket(my $socket, AF_INET, SOCK_DGRAM, 0)) {
                bind($socket, sockaddr_in(0, INADDR_ANY)) or last;
                push @sockets, $socket;
                print((sockaddr_in(getsockname($socket)))[0], "\\n");
            }
            """;

    private static final String HOLD_TUNNEL_PORT =
            """
            socket(my $socket, AF_INET, SOCK_DGRAM, 0) or die $!;
            bind($socket, sockaddr_in(51820, INADDR_ANY)) or die $!;
            warn "bound $$\\n";
            sleep;
            """;

    @RegisterExtension final KernelPair pair = new KernelPair();

    @Test
    void noSocketGetsTheTunnelsPortByChance() {
        WarrenNode seed = pair.alpha();
        Machine machine = pair.lan().machine("newcomer", 4);
        WarrenNode node = new WarrenNode(machine, System.getProperty("warren.launcher"));
        machine.write("/etc/warren/agent.conf", "tunnel = kernel\n");
        machine.sh("sysctl -qw net.ipv4.ip_local_port_range='51819 51826'");
        node.join(seed);
        assertOwnsItsPorts(node, seed);

        machine.reboot();
        machine.sh("echo >/proc/sys/net/ipv4/ip_local_reserved_ports");
        node.startAgent();
        assertOwnsItsPorts(node, seed);
        node.ask(agent -> agent.leave(new LeaveRequest(false)));
        node.stopAgent("TERM");
    }

    private static void assertOwnsItsPorts(WarrenNode node, WarrenNode peer) {
        awaitTunnel(node, peer);
        // The agent's few sockets would usually miss Warren's ports even without a reservation.
        List<Integer> offered =
                node.machine()
                        .run("perl", "-MSocket", "-e", TAKE_EPHEMERAL_PORTS)
                        .orFail()
                        .out()
                        .lines()
                        .map(Integer::valueOf)
                        .toList();
        String sockets = node.machine().sh("ss -Huanp");
        assertFalse(offered.isEmpty(), sockets);
        assertTrue(
                offered.stream().noneMatch(port -> port >= 51820 && port <= 51823),
                "the kernel offers " + offered + "\n" + sockets);
    }

    @Test
    void statusNamesTheHolderOfTheTunnelsPortAndTheNodeRecovers() {
        WarrenNode seed = pair.alpha();
        WarrenNode node = pair.beta();
        Machine machine = node.machine();
        awaitTunnel(node, seed);

        machine.reboot();
        Running holder =
                machine.start(
                        machine.file("/run/holder.log"),
                        "perl",
                        "-MSocket",
                        "-e",
                        HOLD_TUNNEL_PORT);
        holder.await(
                "it has the port", Await.TIMEOUT, () -> holder.output().matches("bound \\d+\n"));
        String pid = holder.output().replaceAll("\\D", "");
        node.startAgent();
        node.awaitProblem("perl (PID " + pid + ") uses UDP 51820");

        holder.signal("TERM");
        awaitTunnel(node, seed);
    }

    @Test
    void aDevicePortEqualToTheTunnelsIsRefused() {
        Machine machine = pair.lan().machine("misconfigured", 3);
        WarrenNode node = new WarrenNode(machine, System.getProperty("warren.launcher"));
        machine.write("/etc/warren/agent.conf", "tunnel = kernel\ndevice-port = 51820\n");
        node.launchAgent();
        Await.until("the agent exits", Await.TIMEOUT, () -> !node.agent().isAlive(), node::log);

        assertNotEquals(0, node.agent().nsenter().exitValue());
        assertTrue(node.log().contains("`device-port` and `port` both use UDP 51820"), node::log);
        assertEquals("", node.machine().sh("ip link show type wireguard"));
    }

    /// Waits until the kernel's tunnel has its port and carries traffic, and `status` is clean.
    private static void awaitTunnel(WarrenNode node, WarrenNode peer) {
        String address = peer.ask(AgentCalls::status).node().address();
        node.await(
                "it reaches its peer", _ -> node.machine().succeeds("ping", "-c1", "-W1", address));
        node.awaitHealthy();
        assertEquals("kernel", node.ask(AgentCalls::status).node().tunnel());
        assertEquals("51820", node.machine().sh("wg show wg0 listen-port").strip());
    }
}
