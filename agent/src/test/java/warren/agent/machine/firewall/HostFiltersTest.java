// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.process.Tool;
import warren.cluster.probe.Probe;
import warren.linux.testing.Namespaces;

/// The table has counting chains exactly where the host has a firewall.
@Tag("root")
class HostFiltersTest {
    private static final NftRuleset RULES = Rulesets.withoutPublishedPorts();
    private static final int PORT = RULES.ports().tunnel();

    @TempDir Path directory;

    private interface Steps {
        void run(Netfilter filter) throws IOException;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
    # what the administrator runs later | input chains | output chains | reported
    iptables-nft -P INPUT DROP | 2 | 1 | arrive at
    iptables-nft -A INPUT -j DROP | 2 | 1 | arrive at
    iptables-nft -A OUTPUT -j DROP | 1 | 2 | leave from
    iptables-nft -t mangle -A OUTPUT -j DROP | 1 | 2 | leave from
    iptables-legacy -A INPUT -j DROP | 2 | 2 | arrive at
    iptables-legacy -t mangle -A OUTPUT -j DROP | 2 | 2 | leave from
    nft 'table ip warren { chain c { type filter hook input priority 500; drop; }; }' | 2 | 1 | arrive at
    """)
    void aNewFirewallIsDiagnosed(String command, int input, int output, String words)
            throws IOException {
        withoutFirewall(
                filter -> {
                    sh(command);
                    assertTrue(!filter.isRulesetLoaded() || filter.pollChanges(), "a pass is due");
                    filter.applyRuleset(RULES);
                    filter.open(List.of()); // inserts a jump, and so causes another pass
                    filter.applyRuleset(RULES);
                    sendTunnelPackets();

                    assertChains(input, output);
                    assertEquals(1, filter.drops().size(), filter.drops().toString());
                    String cause = filter.drops().getFirst().cause();
                    assertTrue(cause.contains(words + " UDP " + PORT), cause);
                });
    }

    @Test
    void dockersRulesAndADisabledFirewallNeedNoCounters() throws IOException {
        withoutFirewall(
                filter -> {
                    sh("iptables-nft -P FORWARD DROP; iptables-nft -t nat -A OUTPUT -j RETURN");
                    sh("iptables-nft -P INPUT DROP; iptables-nft -P OUTPUT DROP");
                    filter.applyRuleset(RULES);
                    filter.open(List.of());
                    assertChains(2, 2);

                    sh("iptables-nft -P INPUT ACCEPT; iptables-nft -P OUTPUT ACCEPT");
                    filter.applyRuleset(RULES);
                    sendTunnelPackets();

                    assertChains(1, 1);
                    assertEquals(List.of(), filter.drops());
                });
    }

    @Test
    void probesKeepTheTunnelsPortUntilAfterNatAtInput() throws IOException {
        withoutFirewall(
                filter -> {
                    sh("iptables-nft -t nat -A INPUT -j SNAT --to-source 192.0.2.9");
                    filter.applyRuleset(RULES);

                    assertChains(2, 1);
                });
    }

    /// The table is not reloaded here. iptables' last filter has priority 50, and IPVS has 98.
    @ParameterizedTest
    @CsvSource({"50, 20", "98, 0"})
    void theMergedChainRunsAfterFirewallsAndBeforeIpvs(int priority, int probesSeen)
            throws IOException {
        withoutFirewall(
                _ -> {
                    sh(
                            "nft 'table ip own { chain c { type filter hook input priority %d; udp dport %d counter; }; }'"
                                    .formatted(priority, PORT));
                    send(ByteBuffer.allocate(32).putInt(Probe.MAGIC).array());

                    String table = sh("nft list table ip own");
                    assertTrue(table.contains("packets " + probesSeen + " "), table);
                });
    }

    private void withoutFirewall(Steps steps) throws IOException {
        try (var here = Namespaces.createUnnamed();
                Netfilter filter = new Netfilter(directory)) {
            here.run(
                    () -> {
                        sh("ip link set lo up");
                        filter.applyRuleset(RULES);
                        filter.open(List.of());
                        assertFalse(filter.pollChanges());
                        assertChains(1, 1);
                        steps.run(filter);
                        return true;
                    });
        }
    }

    private static void assertChains(int input, int output) throws IOException {
        String table = sh("nft list table inet warren");
        assertEquals(input, table.lines().filter(it -> it.contains("filter hook input")).count());
        assertEquals(output, table.lines().filter(it -> it.contains("filter hook output")).count());
    }

    private static void sendTunnelPackets() throws IOException {
        send(new byte[32]);
    }

    private static void send(byte[] payload) throws IOException {
        try (DatagramSocket socket = new DatagramSocket(PORT)) {
            for (int i = 0; i < 20; i++) {
                try {
                    socket.send(
                            new DatagramPacket(
                                    payload,
                                    payload.length,
                                    InetAddress.ofLiteral("127.0.0.1"),
                                    PORT));
                } catch (IOException _) {
                    // an output filter has dropped it
                }
            }
        }
    }

    private static String sh(String script) throws IOException {
        return Tool.run("", "sh", "-ec", script);
    }
}
