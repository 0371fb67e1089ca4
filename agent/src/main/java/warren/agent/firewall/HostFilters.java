// SPDX-License-Identifier: Apache-2.0
package warren.agent.firewall;

import java.io.IOException;
import java.util.List;
import warren.linux.netfilter.NftChain;
import warren.linux.netfilter.Nftables;

/// At which hooks other programs filter the host's own packets. Only there does Warren need one
/// chain before and one after those filters, to count what they drop. Every encrypted packet passes
/// these chains, so the table omits them elsewhere.
///
/// An outdated value can hide a drop from `warren status`, but cannot admit a forbidden packet.
record HostFilters(boolean input, boolean output) {
    static final HostFilters BOTH = new HostFilters(true, true);

    static HostFilters find(Nftables nftables) {
        if (hasLegacyTables()) {
            return BOTH;
        }
        try {
            List<NftChain> chains = nftables.filterAndRouteChains();
            return new HostFilters(
                    filters(nftables, chains, "input"), filters(nftables, chains, "output"));
        } catch (IOException _) { // as when a chain is deleted meanwhile
            return BOTH;
        }
    }

    /// Whether legacy iptables may filter. It announces no changes, so even an empty table counts.
    static boolean hasLegacyTables() {
        try {
            return Iptables.legacyTableNames().stream().anyMatch(name -> !name.equals("nat"));
        } catch (IOException _) {
            return true;
        }
    }

    private static boolean filters(Nftables nftables, List<NftChain> chains, String hook)
            throws IOException {
        for (NftChain chain : chains) {
            if (hook.equals(chain.filterHook())
                    && !NftRuleset.owns(chain)
                    && !nftables.acceptsAll(chain)) {
                return true;
            }
        }
        return false;
    }
}
