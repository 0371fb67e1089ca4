// SPDX-License-Identifier: Apache-2.0
package warren.agent.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import warren.linux.netfilter.NftChain;
import warren.net.IpPrefix;

class FirewallCommandsTest {
    private static String command(NftChain... chains) {
        return new FirewallCommands(List.of(chains), List.of())
                .command(Allowance.forwarding(List.of(IpPrefix.parse("10.100.0.0/16"))));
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
}
