// SPDX-License-Identifier: Apache-2.0
package warren.agent.firewall;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import warren.linux.netfilter.NftChain;
import warren.linux.netfilter.Nftables;

/// Finds the forward chains of other programs that filter traffic between Warren's containers.
final class ForwardChains {
    /// The tables of container engines. They filter their own bridges, and netavark also drops
    /// packets that conntrack calls invalid.
    private static final Set<String> ENGINES = Set.of("docker-bridges", "netavark");

    private ForwardChains() {}

    /// Each as `FAMILY TABLE CHAIN`.
    static List<String> find() throws IOException {
        List<String> found = new ArrayList<>();
        try (Nftables nftables = Nftables.open()) {
            for (NftChain chain : nftables.chains()) {
                if ("forward".equals(chain.filterHook()) && filtersContainers(nftables, chain)) {
                    found.add(FirewallCommands.name(chain));
                }
            }
        }
        return found;
    }

    /// The chain of [HostFirewall] accepts this traffic ahead of all other iptables rules.
    private static boolean filtersContainers(Nftables nftables, NftChain chain) throws IOException {
        return !NftRuleset.owns(chain)
                && !ENGINES.contains(chain.table())
                && !Iptables.CHAIN.equals(nftables.firstJump(chain))
                && !nftables.acceptsAll(chain);
    }
}
