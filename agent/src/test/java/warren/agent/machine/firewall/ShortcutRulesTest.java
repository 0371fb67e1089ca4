// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.Eventually;
import warren.agent.machine.process.Tool;
import warren.cluster.probe.Probe;
import warren.linux.testing.Namespaces;
import warren.linux.tun.Tun;

/// Sends the same random packets through the table with and without its shortcuts. The kernel
/// handles a packet before the write to a TUN device returns, so all counters must be equal.
@Tag("root")
class ShortcutRulesTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final int PACKETS = 50_000;

    private static final List<String> LINKS =
            List.of("eth0", "eth1", "tunnel", "wrvx", "wr01", "wr02", "wr99", "docker_gwbridge");

    /// Local, on the underlay, in the overlay, routed past the tunnel, and isolated.
    private static final List<String> IPV4 =
            List.of(
                    "192.0.2.1",
                    "10.100.4.1",
                    "169.254.1.1",
                    "192.0.2.2",
                    "10.100.4.2",
                    "10.100.8.3",
                    "10.100.9.9",
                    "10.100.200.2");

    private static final List<String> IPV6 =
            List.of("fd09::1", "fd11:0:7::1", "fd09::2", "fd11:0:7::2", "fd22::a64:402");

    private static final List<Integer> PORTS =
            List.of(22, 53, 821, 822, 823, 4789, 9100, 51820, 51822);

    private static final String ROUTES =
            """
            address add 192.0.2.1/24 dev eth0
            address add 10.100.4.1/32 dev tunnel
            address add 169.254.1.1/32 dev wr01
            address add fd09::1/64 dev eth0 nodad
            address add fd11:0:7::1/48 dev tunnel nodad
            route add 10.100.0.0/16 dev tunnel
            route add 10.100.4.2 dev wr01
            route add 10.100.9.9 dev eth1
            route add fd22::/48 dev eth1
            """;

    /// The kernel's own errors are rate limited, so their number depends on timing.
    private static final String NO_OUTPUT =
            "table inet quiet { chain outbound { type filter hook output priority -500; meta l4proto != udp drop; }; }\n";

    /// The name that replaces `tunnel` in the links and routes above.
    private String tunnel = "wg0";

    @ParameterizedTest
    @CsvSource({
        "wg0, true, true, 8",
        "tunnel, true, false, 7",
        "tunnel, false, true, 6",
        "wg0, false, false, 5"
    })
    void shortcutsChangeNoVerdictAndNoCounter(String name, boolean input, boolean output, int count)
            throws IOException {
        tunnel = name;
        String text = ruleset(new HostFilters(input, output, Set.of()));
        String shortcut = ShortcutRules.ACCEPT;
        List<String> plain = listAfterTraffic(text.replaceAll(".*" + shortcut + "\n", ""));
        List<String> fast = listAfterTraffic(text.replace(shortcut, "counter " + shortcut));

        List<String> shortcuts = fast.stream().filter(line -> line.contains(shortcut)).toList();
        assertEquals(count, shortcuts.size(), String.join("\n", fast));
        shortcuts.forEach(line -> assertFalse(line.contains("packets 0 "), line));
        assertEquals(
                String.join("\n", plain),
                String.join("\n", fast.stream().filter(it -> !it.contains(shortcut)).toList()),
                "seed " + SEED);
    }

    @Test
    void theTunnelHasNoShortcutPastTheRulesForDnsOrAClosedPort() {
        NftRuleset.Ports usual = Rulesets.FULL.ports();
        for (var ports :
                List.of(usual, new NftRuleset.Ports(53, 40000, 0), usual.onlyWebSocket())) {
            NftScript script =
                    new NftScript(
                            Map.of(
                                    "port",
                                    "",
                                    "overlay4",
                                    "",
                                    "gateway",
                                    "",
                                    "containers",
                                    "",
                                    "tunnel",
                                    ""),
                            HostFilters.BOTH);
            ShortcutRules.addTunnel(script, "wg0", ports, true);

            assertEquals(
                    ports.equals(usual),
                    script.content().replacement().contains("accept"),
                    ports.toString());
        }
    }

    @Test
    void aHostWithoutFiltersRefusesTheSamePackets() throws IOException {
        assertEquals(
                refusals(HostFilters.BOTH),
                refusals(new HostFilters(false, false, Set.of())),
                "seed " + SEED);
    }

    private List<String> refusals(HostFilters host) throws IOException {
        return listAfterTraffic(ruleset(host)).stream()
                .filter(it -> it.matches(".* (drop|reject).*"))
                .sorted()
                .toList();
    }

    /// Masquerading would hide leaks from the last chain, and the dynamic sets list timers.
    private String ruleset(HostFilters host) {
        return Rulesets.withTunnel(tunnel)
                .content(
                        Set.of(
                                NftFeature.MASQUERADE,
                                NftFeature.DYNAMIC_SETS,
                                NftFeature.LIMITED_SETS),
                        host,
                        Map.of())
                .replacement()
                .replace("udp dport set", "counter udp dport set");
    }

    private List<String> listAfterTraffic(String ruleset) throws IOException {
        try (var here = Namespaces.createUnnamed()) {
            return here.run(
                    () -> {
                        Nft.SYSTEM.load(NO_OUTPUT + ruleset);
                        send();
                        return Tool.run("", "nft", "list", "ruleset").lines().toList();
                    });
        }
    }

    private void send() throws IOException {
        String settings =
                "cd /proc/sys/net; echo 1 >ipv4/ip_forward; echo 1 >ipv6/conf/all/forwarding;"
                        + " for each in ipv4/conf/*/rp_filter; do echo 0 >$each; done";
        Tool.run("", "sh", "-ec", settings);
        List<Tun> links = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            for (String name : LINKS) {
                links.add(Tun.open(name.replace("tunnel", tunnel)));
                Tool.run("", "ip", "link", "set", links.getLast().name(), "up");
            }
            Tool.run("link set lo up\n" + ROUTES.replace("tunnel", tunnel), "ip", "-batch", "-");
            // Even with nodad, a kernel worker adds the local route of an IPv6 address later.
            Eventually.holds(
                    "the IPv6 addresses are local",
                    () -> {
                        String local = Tool.run("", "ip", "-6", "route", "show", "table", "local");
                        return local.contains("local fd09::1 ")
                                && local.contains("local fd11:0:7::1 ");
                    });
            Random random = new Random(SEED);
            for (int i = 0; i < PACKETS; i++) {
                MemorySegment packet = arena.allocateFrom(ValueLayout.JAVA_BYTE, packet(random));
                var _ = any(random, links).write(packet, 0, (int) packet.byteSize());
            }
            sendFromHost(random);
        } finally {
            links.forEach(Tun::close);
        }
    }

    /// The tunnel's packets, and probes from the agent's socket.
    private static void sendFromHost(Random random) throws IOException {
        for (int port : List.of(Rulesets.FULL.ports().tunnel(), Rulesets.FULL.ports().probes())) {
            int start = port == Rulesets.FULL.ports().tunnel() ? 0x0400_0000 : Probe.MAGIC;
            try (DatagramChannel socket = DatagramChannel.open(StandardProtocolFamily.INET)) {
                socket.bind(new InetSocketAddress("192.0.2.1", port));
                for (int i = 0; i < 200; i++) {
                    String address = any(random, List.of("192.0.2.2", "10.100.8.3"));
                    var _ =
                            socket.send(
                                    ByteBuffer.allocate(32).putInt(0, start),
                                    new InetSocketAddress(address, any(random, PORTS)));
                }
            }
        }
    }

    /// TCP or UDP, which may start like a probe.
    private static byte[] packet(Random random) {
        List<String> addresses = random.nextInt(4) != 0 ? IPV4 : IPV6;
        return Packets.of(
                random.nextInt(4) == 0 ? Packets.TCP : Packets.UDP,
                any(random, addresses),
                any(random, addresses),
                any(random, PORTS),
                random.nextInt(3) == 0 ? Probe.MAGIC : 0x0400_0000,
                random.nextInt(3) == 0 ? Probe.MAGIC : 1);
    }

    private static <T> T any(Random random, List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
