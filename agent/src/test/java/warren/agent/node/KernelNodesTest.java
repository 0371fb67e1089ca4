// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import warren.agent.Eventually;
import warren.cluster.join.JoinToken;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.control.AttachRequest;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.NodeStatus;
import warren.control.PeerStatus;
import warren.lab.Capture;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Running;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.net.IpPrefix;

/// Two nodes with a container each on a kernel that has WireGuard: in a guest, see `./dev kernel`.
/// An agent takes half a minute to start there, so the tests build on one another: first one node
/// uses the userspace tunnel, then both use the kernel's.
///
///     ca 10.100.0.2 ── alpha 10.9.0.1 ──── 10.9.0.2 beta ── cb 10.100.0.3
@Tag("kernel")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Scenario
class KernelNodesTest {
    private static final Pattern LOSS =
            Pattern.compile("([0-9]+) packets transmitted, ([0-9]+) received");

    /// The payload that containers send, which must never appear on the underlay.
    private static final String PLAIN = "icmp[icmptype]=icmp-echo or tcp port 5201";

    private static final int PCAP_HEADER = 24;

    /// Prints the interface's attributes except its MTU, which follows that of the paths.
    private static final String LINK = "ip -o link show wg0 | sed 's/ mtu [0-9]*//'";

    @AutoClose private final Lan lan = new Lan();

    private WarrenNode alpha;
    private WarrenNode beta;

    @BeforeAll
    void aClusterOfTwo() throws IOException {
        // The packaged product starts faster than a test's classes.
        String launcher = System.getProperty("warren.launcher");
        alpha = new WarrenNode(lan.machine("alpha", 1), launcher);
        beta = new WarrenNode(lan.machine("beta", 2), launcher);
        alpha.machine().sh("rm /etc/warren/agent.conf"); // it must choose the tunnel itself
        alpha.startAgent();
        beta.startAgent();
        alpha.control().init(new InitRequest("alpha", null, List.of(), false));
        JoinRequest join =
                new JoinRequest(
                        alpha.control().token().token(), "beta", List.of(), false, null, null);
        beta.control().join(join);
        attach(alpha, "ca", "10.100.0.2");
        attach(beta, "cb", "10.100.0.3");
    }

    private static void set(WarrenNode node, String tunnel) {
        node.machine().write("/etc/warren/agent.conf", "tunnel = " + tunnel + "\n");
    }

    private static void attach(WarrenNode node, String name, String address) throws IOException {
        node.machine().sh("ip netns add " + name);
        node.control().attach(new AttachRequest(name, "/run/netns/" + name, address, null));
    }

    @Test
    @Order(1)
    void aKernelTunnelConnectsToAUserspaceTunnel() throws IOException {
        assertEquals("kernel", status(alpha).tunnel());
        assertEquals("userspace", status(beta).tunnel());
        assertReachable();
    }

    private static NodeStatus status(WarrenNode node) throws IOException {
        return node.control().status().node();
    }

    private void assertReachable() {
        alpha.awaitPing("ca", "10.100.0.3");
        beta.awaitPing("cb", "10.100.0.2");
    }

    @Test
    @Order(2)
    void aNodeMovesToTheKernelTunnelAndKeepsItsIdentity() throws IOException {
        NodeStatus before = status(beta);
        beta.stopAgent("TERM");
        set(beta, "kernel");
        beta.startAgent();
        Eventually.holds(
                "it has a kernel device",
                () -> beta.machine().sh("ip -d link show wg0").contains("wireguard"));
        assertReachable();
        NodeStatus after = status(beta);
        assertEquals("kernel", after.tunnel());
        assertEquals(before.publicKey(), after.publicKey());
        assertEquals(before.address(), after.address());
        assertEquals(before.blocks(), after.blocks());
        beta.awaitHealthy();
    }

    /// `wg` prints for each peer: public key, preshared key, endpoint, allowed IPs, handshake,
    /// received, sent, keepalive.
    @Test
    @Order(3)
    void reportsTheSameAsWg() throws IOException {
        Eventually.holds(
                "`wg` and `warren peers` say the same",
                () -> {
                    String[] lines = alpha.machine().sh("wg show wg0 dump").split("\n", -1);
                    PeerStatus peer = alpha.control().peers().getFirst();
                    String[] shown = lines[1].split("\t", -1);
                    return lines[0].split("\t", -1)[1].equals(status(alpha).publicKey())
                            && shown[0].equals(peer.publicKey())
                            && shown[2].equals(peer.endpoint())
                            && shown[5].equals(Long.toString(peer.rxBytes()))
                            && shown[6].equals(Long.toString(peer.txBytes()))
                            && peer.blocks().stream().allMatch(shown[3]::contains);
                });
    }

    /// A third machine with the same tunnel, as an administrator would set it up. Only the keys are
    /// alpha's.
    @Test
    @Order(4)
    void matchesAManuallyConfiguredTunnel() throws IOException {
        PeerStatus peer = alpha.control().peers().getFirst();
        Machine byHand = lan.machine("byhand", 3);
        byHand.write("/run/key", alpha.machine().sh("wg show wg0 private-key"));
        byHand.write("/run/shared", alpha.machine().sh("wg show wg0 preshared-keys | cut -f2"));
        ClusterId cluster = JoinToken.parse(alpha.control().token().token()).cluster();
        List<String> blocks = new ArrayList<>(peer.blocks());
        for (String block : peer.blocks()) {
            blocks.add(NodeAddress.container(cluster, IpPrefix.parse(block)).toString());
        }
        String routed = String.join(" ", blocks);
        byHand.sh(
                """
                ip link add wg0 type wireguard
                wg set wg0 listen-port 51820 private-key /run/key peer %1$s \\
                  preshared-key /run/shared endpoint 10.9.0.2:51820 allowed-ips %2$s,%3$s
                ip link set wg0 mtu 1420 up
                for block in %4$s; do ip route add $block dev wg0; done
                """
                        .formatted(
                                peer.publicKey(),
                                peer.address(),
                                String.join(",", blocks),
                                routed));
        String routes =
                "for block in %s; do ip -o route get ${block%%%%/*}; done".formatted(routed);
        for (String command : List.of("wg showconf wg0", "ip -d -o link show wg0", routes)) {
            assertEquals(dump(byHand, command), dump(alpha.machine(), command));
        }
    }

    /// Sorted, and without what may differ: interface indexes, our mark, and the source of what the
    /// node itself sends.
    private static List<String> dump(Machine machine, String command) {
        return machine.sh(command)
                .replaceAll("(?m)^\\d+: | alias \\S+| src \\S+| proto \\S+| metric \\d+|\\\\", "")
                .replaceAll("[ \\t]+", " ")
                .lines()
                .flatMap(line -> Stream.of(line.replace("AllowedIPs = ", "").split(", ")))
                .sorted()
                .toList();
    }

    /// The underlay silently drops larger packets, as many routers do.
    @Test
    @Order(5)
    void largePacketsSurviveAnUnderlayMtuDecrease() throws IOException {
        Capture plain = new Capture(lan, PLAIN);
        beta.machine().sh("ip link set eth0 mtu 1400"); // alpha is not notified
        String ping = "ping -q -c 20 -i 0.1 -M dont -s 1372 10.100.0.3";
        Eventually.holds(
                "a ping as large as before arrives, in parts",
                () -> alpha.inContainer("ca", ping.split(" ", -1)).exit() == 0);
        assertTrue(alpha.control().peers().getFirst().mtu() < 1400 - 60);
        beta.machine().sh("ip netns exec cb iperf3 -s -D");
        String stream = "iperf3 -n 5M -c 10.100.0.3";
        Eventually.holds(
                "5 MB arrive", () -> alpha.inContainer("ca", stream.split(" ", -1)).exit() == 0);
        alpha.assertReaches("ca", "10.100.0.3");
        assertEquals(PCAP_HEADER, plain.stop(_ -> true).length, "nothing but the tunnel's packets");
        beta.machine().sh("ip link set eth0 mtu 1500");
    }

    @Test
    @Order(6)
    void restoresRemovedKernelState() {
        Capture plain = new Capture(lan, PLAIN);
        for (String removal :
                List.of("ip route flush proto 119", "nft flush ruleset", "ip link delete wg0")) {
            alpha.machine().sh(removal);
            assertReachable();
        }
        assertEquals(PCAP_HEADER, plain.stop(_ -> true).length, "nothing but the tunnel's packets");
    }

    @Test
    @Order(7)
    void anAgentRestartsWithoutALostPing() throws IOException {
        String interfaceBefore = alpha.machine().sh(LINK);
        String ping = "exec ip netns exec ca ping -q -i 0.1 10.100.0.3 >/run/ping 2>&1";
        Path log = alpha.machine().file("/run/ping.log");
        Running pinging = alpha.machine().start(log, "sh", "-c", ping);
        alpha.stopAgent("TERM");
        alpha.startAgent();
        alpha.awaitHealthy();
        pinging.signal("INT");
        String output = Files.readString(alpha.machine().file("/run/ping"));
        Matcher counts = LOSS.matcher(output);
        assertTrue(counts.find(), output);
        // The last ping may still have been in flight.
        int lost = Integer.parseInt(counts.group(1)) - Integer.parseInt(counts.group(2));
        assertTrue(lost <= 1, output);
        assertEquals(interfaceBefore, alpha.machine().sh(LINK));
    }
}
