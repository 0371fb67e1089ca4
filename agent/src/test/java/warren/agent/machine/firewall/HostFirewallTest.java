// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.machine.process.Tool;
import warren.linux.testing.Namespaces;

/// Uses real iptables in private network namespaces.
@Tag("root")
class HostFirewallTest {
    private static final List<String> RULES =
            HostFirewall.rules("wg0", "wr", List.of("br-0123456789ab", "docker0"));

    private interface Steps {
        void run() throws IOException;
    }

    private static void inNamespace(Steps steps) throws IOException {
        try (var here = Namespaces.createUnnamed()) {
            here.run(
                    () -> {
                        steps.run();
                        return true;
                    });
        }
    }

    private static String run(String line) throws IOException {
        return Tool.run("", line.split(" "));
    }

    @Test
    void aHostWithoutRulesGetsNone() throws IOException {
        inNamespace(
                () -> {
                    new HostFirewall().open(RULES);
                    assertEquals(List.of(), Iptables.present());
                    run("iptables-nft -P FORWARD ACCEPT");
                    String before = run("nft list ruleset");
                    new HostFirewall().open(RULES);
                    assertEquals(before, run("nft list ruleset"));
                });
    }

    @Test
    void aHandWrittenFilterTableNeedsNoIptables() throws IOException {
        inNamespace(
                () -> {
                    run("nft add table ip filter");
                    run("nft add chain ip filter fw { type filter hook forward priority 0; }");
                    assertEquals(List.of(), Iptables.present());
                });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "vpn meta mark set meta mark & 0xffff04ff | 0x400",
                "INPUT ct state established accept"
            })
    void opensForwardDespiteNativeNftRules(String rule) throws IOException {
        inNamespace(
                () -> {
                    run("iptables-nft -P FORWARD DROP");
                    run("iptables-nft -P INPUT ACCEPT");
                    run("iptables-nft -N vpn");
                    run("nft add rule ip filter " + rule);
                    new HostFirewall().open(RULES);
                    assertTrue(run("iptables-nft -S FORWARD").contains("-j WARREN"));
                    HostFirewall.remove();
                    assertFalse(run("nft list ruleset").contains("WARREN"));
                });
    }

    @Test
    void escapesQuotesInBridgeNames() throws IOException {
        inNamespace(
                () -> {
                    run("iptables-nft -P FORWARD DROP");
                    List<String> rules = HostFirewall.rules("wg0", "wr", List.of("a\"b\\$1"));
                    new HostFirewall().open(rules);
                    assertTrue(
                            new Iptables("iptables-nft").isInstalled(rules),
                            run("iptables-nft -S"));
                });
    }

    @Test
    void aTableThatIptablesCannotReadIsLeftAlone() throws IOException {
        inNamespace(
                () -> {
                    run("nft add table ip filter");
                    run("nft add chain ip filter FORWARD { type filter hook forward priority 0; }");
                    run("nft add rule ip filter FORWARD numgen random mod 2 1 drop");
                    String before = run("nft list ruleset");
                    new HostFirewall().open(RULES);
                    HostFirewall.remove();
                    assertEquals(before, run("nft list ruleset"));
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "ip6tables-nft", "iptables-legacy", "ip6tables-legacy"})
    void restoresTheJumpAsTheFirstForwardRule(String iptables) throws IOException {
        inNamespace(() -> keepsItsChain(iptables));
    }

    private static void keepsItsChain(String iptables) throws IOException {
        HostFirewall firewall = new HostFirewall();
        run(iptables + " -P FORWARD DROP");
        String before = run(iptables + " -S");
        firewall.invalidate();
        firewall.open(RULES);
        String opened = run(iptables + " -S");
        assertEquals(RULES, opened.lines().filter(rule -> rule.contains("-A WARREN ")).toList());
        assertTrue(firewall.isInstalledInLegacy());

        for (String change : List.of("-F FORWARD", "-D WARREN 1", "-A FORWARD -j WARREN")) {
            run(iptables + " " + change);
            assertEquals(!iptables.contains("legacy"), firewall.isInstalledInLegacy());
            firewall.invalidate();
            firewall.open(RULES);
            assertEquals(opened, run(iptables + " -S"), change);
        }
        run(iptables + " -A FORWARD -j REJECT");
        // dockerd inserts its own chains first when it starts.
        run(iptables + " -I FORWARD -j DROP");
        firewall.invalidate();
        firewall.open(RULES);
        List<String> forward = run(iptables + " -S FORWARD").lines().toList();
        assertEquals("-A FORWARD -j WARREN", forward.get(1));

        run(iptables + " -F FORWARD");
        HostFirewall.remove();
        HostFirewall.remove();
        assertEquals(before, run(iptables + " -S"));
    }

    /// ufw sets the INPUT policy to DROP.
    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    void acceptsDnsDespiteAnInputDropPolicy(String iptables) throws IOException {
        inNamespace(
                () -> {
                    run(iptables + " -P INPUT DROP");
                    String before = run(iptables + " -S");
                    new HostFirewall().open(RULES);
                    assertEquals(
                            "-A INPUT -j WARREN-DNS",
                            run(iptables + " -S INPUT").lines().toList().get(1));
                    String chain = run(iptables + " -S WARREN-DNS");
                    assertTrue(chain.contains("-d 169.254.1.1/32 -p udp -m udp --dport 53"), chain);
                    String opened = run(iptables + " -S");
                    new HostFirewall().open(RULES);
                    assertEquals(opened, run(iptables + " -S"));
                    HostFirewall.remove();
                    assertEquals(before, run(iptables + " -S"));
                });
    }

    @ParameterizedTest
    @CsvSource({
        "ip6tables-nft, INPUT",
        "ip6tables-nft, OUTPUT",
        "ip6tables-legacy, INPUT",
        "ip6tables-legacy, OUTPUT"
    })
    void gossipIsAdmittedUntilTheRulesAreRemoved(String iptables, String chain) throws IOException {
        inNamespace(
                () -> {
                    run(iptables + " -P " + chain + " DROP");
                    String before = run(iptables + " -S");
                    List<String> rules = HostFirewall.nodeRules(Rulesets.FULL.nodes());
                    new HostFirewall().open(rules);
                    assertTrue(run(iptables + " -S").contains("--dport 821:822 -j ACCEPT"));
                    assertTrue(new Iptables(iptables).isInstalled(rules));
                    HostFirewall.remove();
                    assertEquals(before, run(iptables + " -S"));
                });
    }
}
