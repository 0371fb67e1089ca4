// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import warren.linux.netfilter.NftChain;
import warren.net.IpPrefix;

class FirewallCommandsTest {
    private static String command(NftChain... chains) {
        return new FirewallCommands(List.of(chains), List.of())
                .command(AcceptRule.forwarding(List.of(IpPrefix.parse("10.100.0.0/16"))));
    }

    @Test
    void onlyChainsThatCanDropTheTrafficAreChanged() {
        assertEquals(
                "nft 'insert rule inet own f ip saddr 10.100.0.0/16 accept;"
                        + " insert rule inet own f ip daddr 10.100.0.0/16 accept'",
                command(
                        new NftChain("ip", "filter", "FORWARD", "forward"),
                        new NftChain("inet", "warren", "wr_late_forward", "forward"),
                        new NftChain("ip6", "own", "f", "forward"),
                        new NftChain("inet", "own", "i", "input"),
                        new NftChain("inet", "own", "f", "forward")));
    }

    @Test
    void aNameThatNeedsQuotingGetsNoCommand() {
        assertEquals("", command(new NftChain("inet", "it's", "f", "forward")));
    }

    @Test
    void ufwIsUsedForIpv6OnlyIfItManagesIpv6() {
        var input = new NftChain("ip6", "filter", "INPUT", "input");
        var ufw4 = new NftChain("ip", "filter", "ufw-user-input", null);
        var ufw6 = new NftChain("ip6", "filter", "ufw6-user-input", null);
        var wanted = AcceptRule.agents(IpPrefix.parse("fd00::/48"), Rulesets.FULL.hostPorts());
        assertEquals(
                "ip6tables -I INPUT -s fd00::/48 -p udp -m multiport --dports 821,822,51820 -j ACCEPT"
                        + " && ip6tables -I INPUT -s fd00::/48 -p tcp -m multiport --dports 51821 -j ACCEPT",
                new FirewallCommands(List.of(input, ufw4), List.of()).command(wanted));
        assertEquals(
                "ufw prepend %1$s && ufw %1$s && ufw prepend %2$s && ufw %2$s"
                        .formatted(
                                "allow from fd00::/48 to any port 821,822,51820 proto udp",
                                "allow from fd00::/48 to any port 51821 proto tcp"),
                new FirewallCommands(List.of(input, ufw4, ufw6), List.of()).command(wanted));
    }

    @Test
    void ufwRouteRulesArePrepended() {
        String command =
                command(
                        new NftChain("ip", "filter", "FORWARD", "forward"),
                        new NftChain("ip", "filter", "ufw-user-input", null));
        assertTrue(command.startsWith("ufw route prepend allow from 10.100.0.0/16 "), command);
    }

    @Test
    void onlyFirewalldCommandsWithoutAZoneUseTheDefaultZone() {
        var firewalld =
                new FirewallCommands(
                        List.of(new NftChain("inet", "firewalld", "filter_INPUT", "input")),
                        List.of());
        assertTrue(firewalld.usesDefaultZone(AcceptRule.inbound(1)));
        assertFalse(firewalld.usesDefaultZone(AcceptRule.forwarding(Rulesets.FULL.overlay())));
        assertFalse(
                new FirewallCommands(List.of(), List.of()).usesDefaultZone(AcceptRule.inbound(1)));
    }

    @Test
    void nftAndIptablesRulesAreTemporary() {
        var forward = new NftChain("ip", "filter", "FORWARD", "forward");
        assertTrue(FirewallCommands.isTemporary(command(forward)));
        assertTrue(
                FirewallCommands.isTemporary(command(new NftChain("inet", "own", "f", "forward"))));
        assertFalse(
                FirewallCommands.isTemporary(
                        command(forward, new NftChain("ip", "filter", "ufw-user-input", null))));
    }
}
