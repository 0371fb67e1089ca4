// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.process.Tool;
import warren.control.Diagnosis;
import warren.linux.netfilter.Nftables;
import warren.linux.testing.Namespaces;

/// Gossip arrives on a veth that stands in for the tunnel. Both ends are in the test's namespaces.
@Tag("root")
class DropMonitorTest {
    private static final String OWN = "fd11:0:7::1";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    # the node has its address | missing feature | the host drops at | reported
    false | | |
    false | FIB | |
    true | | |
    true | | input | firewall-drops-gossip
    true | FIB | input | firewall-drops-gossip
    true | | prerouting | firewall-drops-gossip
    """)
    void blamesTheFirewallOnlyForWhatItDrops(
            boolean addressed, NftFeature missing, String hook, String code) throws IOException {
        try (var node = Namespaces.createUnnamed();
                var peer = Namespaces.createUnnamed()) {
            node.run(
                    () -> ip("link add tunnel address 02:00:00:00:00:01 type veth peer name peer"));
            String peerPath = "/proc/%d/fd/%d".formatted(ProcessHandle.current().pid(), peer.fd());
            node.run(() -> ip("link set peer netns " + peerPath + "\nlink set tunnel up"));
            if (addressed) {
                node.run(() -> ip("address add " + OWN + "/48 dev tunnel nodad"));
            }
            DropMonitor monitor = node.run(() -> load(missing, hook));
            peer.run(DropMonitorTest::sendGossip);
            assertEquals(
                    code == null ? List.of() : List.of(code),
                    node.run(() -> monitor.findings(0)).stream().map(Diagnosis::code).toList());
        }
    }

    private static DropMonitor load(NftFeature missing, String hook) throws IOException {
        String script = Rulesets.FULL.text(missing == null ? Set.of() : Set.of(missing));
        if (hook != null) {
            script +=
                    "\ntable inet own { chain own { type filter hook %s priority 0; udp dport 821 drop; }; }\n"
                            .formatted(hook);
        }
        Tool.run(script, "nft", "-f", "-");
        DropMonitor monitor = new DropMonitor();
        try (Nftables nftables = Nftables.open()) {
            monitor.watch(Rulesets.FULL, nftables.generation(), nftables.generation());
        }
        return monitor;
    }

    private static boolean sendGossip() throws IOException {
        ip(
                """
                link set peer up
                address add fd11:0:7::2/48 dev peer nodad
                neighbour add %s lladdr 02:00:00:00:00:01 dev peer"""
                        .formatted(OWN));
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int i = 0; i < 10; i++) {
                socket.send(new DatagramPacket(new byte[1], 1, InetAddress.ofLiteral(OWN), 821));
            }
        }
        return true;
    }

    private static String ip(String commands) throws IOException {
        return Tool.run(commands + "\n", "ip", "-batch", "-");
    }
}
