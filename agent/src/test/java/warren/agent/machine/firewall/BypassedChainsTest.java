// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.process.Tool;
import warren.linux.ruleset.RulesetReader;
import warren.linux.testing.Namespaces;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Uses real nftables and iptables in private network namespaces. The overlay is 10.100.0.0/16 and
/// fd22::/48, the tunnel is called `tunnel`, and VXLAN uses the bridge `lan` with the port `port`.
@Tag("root")
class BypassedChainsTest {
    private static final List<VxlanLink> LAN =
            List.of(
                    new VxlanLink(
                            "lan",
                            List.of("port"),
                            IpAddress.parse("192.0.2.1"),
                            IpPrefix.parse("192.0.2.0/24")));

    @TempDir Path directory;

    private interface Steps {
        void run() throws IOException;
    }

    private static void inNamespace(Steps steps) throws IOException {
        try (var here = Namespaces.createUnnamed()) {
            here.run(
                    () -> {
                        sh(
                                "ip link add wr01 type veth peer wan; ip link add lan type veth peer port");
                        steps.run();
                        return true;
                    });
        }
    }

    private static void sh(String script) throws IOException {
        Tool.run("", "sh", "-ec", script);
    }

    private static void nft(String script) throws IOException {
        Tool.run(script + "\n", "nft", "-f", "-");
    }

    private static String find(List<VxlanLink> links) throws IOException {
        return new BypassedChains()
                .find(BypassedTraffic.all(Rulesets.FULL, links)).stream()
                        .map(BypassedChain::name)
                        .collect(Collectors.joining(", "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    # family | hook | the chain `c`; `other` drops port 9 | the chain to which the fast path yields
    inet | prerouting | tcp dport 80 drop | c
    inet | postrouting | udp dport 53 drop | c
    inet | prerouting | policy drop | c
    inet | prerouting | tcp dport 80 reject | c
    ip | prerouting | tcp dport 80 tproxy to :8080 | c
    inet | prerouting | meta l4proto tcp ct state invalid drop | c
    inet | prerouting | jump other | other
    inet | prerouting | ip saddr 10.100.4.2 goto other | other
    inet | prerouting | iifname "wan" jump other |
    inet | prerouting | iifname vmap { "wan" : jump other, "lo" : accept } |
    inet | prerouting | iifname vmap { "wan" : accept, "tunnel" : jump other } | other
    inet | prerouting | ip saddr vmap { 10.0.0.0/8 : accept, * : jump other } | other
    inet | prerouting | counter log; meta mark set 1; notrack |
    inet | prerouting | iifname "wan" drop |
    inet | prerouting | iifname "w*" drop | c
    inet | prerouting | iifname "wr01" drop | c
    inet | prerouting | iifname != "lan" drop | c
    inet | prerouting | iifname { "wan", "lo" } drop |
    inet | prerouting | iifname { "wan", "tunnel" } drop | c
    inet | prerouting | iif "wan" drop |
    inet | prerouting | iif { "wan", "lo" } drop |
    inet | prerouting | iif "wr01" drop | c
    inet | postrouting | oifname "wan" drop |
    inet | postrouting | oifname "tunnel" drop | c
    inet | prerouting | ip saddr 10.101.0.0/16 drop; ip daddr 10.96.0.0/14 drop |
    inet | prerouting | ip saddr 10.96.0.0/13 drop | c
    inet | prerouting | ip daddr 10.100.255.255 drop | c
    inet | prerouting | ip saddr != 10.0.0.0/8 drop |
    inet | prerouting | ip saddr != 10.100.0.0/17 drop | c
    inet | prerouting | ip saddr 10.0.0.1-10.99.255.255 drop |
    inet | prerouting | ip saddr 10.0.0.1-10.100.0.0 drop | c
    inet | prerouting | ip saddr > 10.100.255.255 drop; ip saddr < 10.100.0.0 drop |
    inet | prerouting | ip saddr >= 10.100.255.255 drop | c
    inet | prerouting | ip saddr & 0.0.0.255 == 0.0.0.7 drop | c
    inet | prerouting | ip saddr { 10.99.0.0/16, 10.101.0.0/16, 224.0.0.0/3 } drop |
    inet | prerouting | ip saddr { 1.1.1.1, 10.100.7.0/24 } drop | c
    inet | prerouting | ip saddr { 1.1.1.1, 9.0.0.0-255.255.255.255 } drop | c
    inet | prerouting | ip saddr != { 1.1.1.1, 10.0.0.0/8 } drop |
    inet | prerouting | ip saddr . tcp dport { 10.100.4.2 . 80 } drop | c
    inet | prerouting | ip saddr @timed drop | c
    inet | prerouting | ip6 saddr 2001:db8::/32 drop |
    inet | prerouting | ip6 daddr fc00::/7 drop | c
    ip6 | prerouting | ip6 saddr fd22::a64:402 drop | c
    inet | prerouting | meta l4proto gre drop; ip protocol esp drop |
    inet | prerouting | fib daddr type local tcp dport 22 drop |
    inet | prerouting | fib daddr type != local tcp dport 22 drop | c
    inet | prerouting | policy drop; iifname "wr*" accept; iifname "tunnel" accept; iifname "lan" accept |
    inet | prerouting | policy drop; iifname "wr*" accept | c
    inet | prerouting | policy drop; iifname "wr*" return; accept | c
    inet | prerouting | ct state established accept; drop | c
    inet | forward | counter | c
    inet | forward | iifname "tailscale0" accept; oifname "tailscale0" ip saddr 100.64.0.0/10 drop |
    netdev | ingress device wr01 | tcp dport 80 drop | c
    netdev | ingress devices = { wan, wr01 } | policy drop | c
    netdev | ingress device wr01 | ip saddr 1.1.1.1 drop |
    netdev | ingress device wan | limit rate over 1/second drop |
    netdev | egress device wr01 | drop | c
    inet | ingress device wr01 | drop | c
    bridge | forward | drop |
    # wg-quick, and Docker's own rules
    ip | prerouting | iifname != "wg1" ip daddr 10.13.13.2 fib saddr type != local drop; meta l4proto udp meta mark set ct mark |
    ip | prerouting | ip daddr 172.17.0.2 iifname != "docker0" drop; iifname != "lo" ip daddr 127.0.0.1 tcp dport 8080 drop |
    # VXLAN packets, for which the probes find the other rules
    inet | input | policy drop; ct state established accept; iif lo accept; udp sport 67 udp dport 68 accept |
    inet | input | udp dport 4789 drop |
    inet | input | udp sport < 1024 drop | c
    inet | input | udp sport 1900 drop |
    inet | input | udp dport 4789 accept; udp sport < 1024 drop |
    inet | input | policy drop; udp sport >= 1024 accept | c
    inet | input | policy drop; udp dport 4789 limit rate 10/second accept | c
    inet | input | policy drop; meta l4proto . th dport vmap { tcp . 22 : accept } |
    inet | input | ip saddr @timed drop |
    inet | output | meta length > 1000 drop | c
    inet | output | oifname "wan" meta length > 1000 drop |
    netdev | ingress device port | limit rate over 1/second drop | c
    bridge | input | udp sport 600 drop | c
    """)
    void nftables(String family, String hook, String rules, String expected) throws IOException {
        inNamespace(
                () -> {
                    nft(
                            """
                            table %s t {
                                set timed { type ipv4_addr; flags timeout; }
                                chain other { tcp dport 9 drop; }
                                chain c { type filter hook %s priority 0; %s; }
                            }"""
                                    .formatted(family, hook, rules));
                    assertEquals(expected == null ? "" : family + " t " + expected, find(LAN));
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    # family | table | commands | the chain to which the fast path yields
    ip | raw | -A PREROUTING -p tcp --dport 80 -j DROP | PREROUTING
    ip6 | raw | -A PREROUTING -s fd22::/64 -j DROP | PREROUTING
    ip6 | raw | -A PREROUTING -s 2001:db8::/32 -j DROP |
    ip | raw | -P PREROUTING DROP | PREROUTING
    ip | mangle | -A POSTROUTING -o wr+ -j NFQUEUE | POSTROUTING
    ip | mangle | -A FORWARD -j MARK --set-mark 1 | FORWARD
    ip | security | -A FORWARD -j DROP | FORWARD
    ip | mangle | -N own; -A own -j DROP; -A PREROUTING -i tunnel -g own | own
    ip | mangle | -N own; -A own -j DROP; -A PREROUTING -i wan -j own |
    ip | mangle | -N own; -A own -s 10.0.0.0/8 -m comment --comment -j -j RETURN; -A own -j DROP; -A PREROUTING -j own |
    ip | mangle | -N own; -A own -s 10.0.0.0/8 -m limit -j RETURN; -A own -j DROP; -A PREROUTING -j own | own
    ip | raw | -A PREROUTING -s 10.100.0.7/255.255.0.255 -j DROP | PREROUTING
    ip | raw | -A PREROUTING -m iprange --src-range 10.0.0.1-10.99.0.0 -j DROP |
    ip | raw | -A PREROUTING -m iprange ! --dst-range 10.0.0.1-10.99.0.0 -j DROP | PREROUTING
    ip | raw | -A PREROUTING -m addrtype --dst-type LOCAL -p tcp -j DROP |
    ip | raw | -A PREROUTING -m addrtype ! --dst-type LOCAL -j DROP | PREROUTING
    ip | raw | -A PREROUTING -p gre -j DROP; -A PREROUTING -j CT --notrack |
    # Docker, wg-quick and Tailscale
    ip | raw | -A PREROUTING -d 172.17.0.2 ! -i docker0 -j DROP; -A PREROUTING -d 127.0.0.1 ! -i lo -p tcp --dport 80 -j DROP |
    ip | raw | -A PREROUTING ! -i wg1 -d 10.13.13.2 -m addrtype ! --src-type LOCAL -m comment --comment 'rule for "wg1"' -j DROP |
    ip | mangle | -A PREROUTING -m conntrack --ctstate ESTABLISHED -j CONNMARK --restore-mark |
    # VXLAN packets
    ip | filter | -P INPUT DROP; -A INPUT -m conntrack --ctstate INVALID -j DROP; -A INPUT -m limit -j LOG |
    ip | filter | -P INPUT DROP; -A INPUT -p udp -m multiport --dports 53,4000:4788 -m limit -j ACCEPT |
    ip | filter | -P INPUT DROP; -A INPUT -p udp -m multiport --dports 53,4000:4789 -m limit -j ACCEPT | INPUT
    ip | filter | -A OUTPUT -p udp ! --sport 1024:65535 -j REJECT | OUTPUT
    """)
    void bothBackendsOfIptables(String family, String table, String commands, String expected)
            throws IOException {
        for (String backend : List.of("nft", "legacy")) {
            String program = family + "tables-" + backend;
            String owner = backend.equals("nft") ? family : program;
            inNamespace(
                    () -> {
                        for (String command : commands.split(";")) {
                            sh(program + " -w -t " + table + " " + command);
                        }
                        assertEquals(
                                expected == null ? "" : owner + " " + table + " " + expected,
                                find(LAN),
                                program);
                    });
        }
    }

    @Test
    void theHostsOwnHooksMatterOnlyWithVxlan() throws IOException {
        inNamespace(
                () -> {
                    sh("for p in nft legacy; do iptables-$p -w -A INPUT -m limit -j DROP; done");
                    assertEquals("", find(List.of()));
                    assertEquals("ip filter INPUT, iptables-legacy filter INPUT", find(LAN));
                });
    }

    @Test
    void aBlocklistIsReadUpToALimit() throws IOException {
        IntFunction<String> address = i -> "11.0.%d.%d".formatted(i >> 8, i & 255);
        String chain = "table ip t { chain c { type filter hook prerouting priority 0; %s\n}; }";
        inNamespace(
                () -> {
                    for (int extra = 0; extra <= 1; extra++) {
                        String expected = extra == 0 ? "" : "ip t c";
                        String set = join(RulesetReader.MAX_ELEMENTS + extra, address, ",");
                        nft("flush ruleset;" + chain.formatted("ip saddr {" + set + "} drop"));
                        assertEquals(expected, find(LAN));

                        IntFunction<String> rule = i -> "ip saddr " + address.apply(i) + " drop";
                        nft(
                                "flush ruleset;"
                                        + chain.formatted(
                                                join(RulesetReader.MAX_RULES + extra, rule, "\n")));
                        assertEquals(expected, find(LAN));
                    }
                });
    }

    private static String join(int count, IntFunction<String> item, String separator) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(separator));
    }

    @Test
    void followsChangesButIgnoresWarrensRulesAndTheFilterTablesForwardChain() throws IOException {
        inNamespace(
                () -> {
                    sh("for p in nft legacy; do iptables-$p -w -A FORWARD -j DROP; done");
                    nft(
                            "table ip docker-bridges { chain c { type filter hook forward priority 0; drop; }; }");
                    nft(
                            "table ip t { set s { type ipv4_addr; }; chain c { type filter hook prerouting priority 0; ip saddr @s drop; }; }");
                    try (Netfilter filter = new Netfilter(directory)) {
                        assertEquals(List.of(), pass(filter));

                        nft("add element ip t s { 10.100.4.2 }");
                        assertEquals(
                                List.of(new BypassedChain("prerouting", "ip t c")), pass(filter));
                        nft("flush set ip t s");
                        assertEquals(List.of(), pass(filter));

                        sh("iptables-legacy -w -t raw -A PREROUTING -j DROP");
                        assertTrue(filter.pollChanges());
                        assertEquals(
                                List.of(
                                        new BypassedChain(
                                                "prerouting", "iptables-legacy raw PREROUTING")),
                                pass(filter));
                        assertFalse(filter.pollChanges());
                    }
                });
    }

    private static List<BypassedChain> pass(Netfilter filter) throws IOException {
        filter.applyRuleset(Rulesets.FULL);
        filter.open(HostFirewall.rules("tunnel", "wr", List.of()));
        return filter.bypassedChains(LAN);
    }
}
