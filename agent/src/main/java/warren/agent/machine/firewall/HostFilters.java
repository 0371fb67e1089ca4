// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.linux.netfilter.NftChain;
import warren.linux.netfilter.NftChanges;
import warren.linux.netfilter.Nftables;

/// At which hooks other programs filter the host's own packets. Only there does Warren need one
/// chain before and one after those filters, to count what they drop. Every encrypted packet passes
/// these chains, so the table omits them elsewhere.
///
/// Until the next reload, an outdated value can hide a drop from `warren status` or cost a probe,
/// but it cannot admit a forbidden packet.
///
/// @param chains the base chains whose rules can change the result
record HostFilters(boolean input, boolean output, Set<NftChanges.Place> chains) {
    static final HostFilters BOTH = new HostFilters(true, true, Set.of());

    static HostFilters find(Nftables nftables) throws IOException {
        // Source NAT at input must see probes with the tunnel's port.
        List<NftChain> input = nftables.chainsAt("input", Set.of("filter", "nat"));
        // Leaves out NAT, which Docker has at this hook.
        List<NftChain> output = nftables.chainsAt("output", Set.of("filter", "route"));
        boolean legacy = hasLegacyTables();
        return new HostFilters(
                legacy || anyFilters(nftables, input),
                legacy || anyFilters(nftables, output),
                Stream.concat(input.stream(), output.stream())
                        .map(NftChanges.Place::of)
                        .collect(Collectors.toSet()));
    }

    /// Whether legacy iptables may filter. It announces no changes, so any table counts, even
    /// an empty one or `mangle`.
    static boolean hasLegacyTables() {
        try {
            return !Iptables.LEGACY.legacyTables().isEmpty()
                    || !Iptables.LEGACY_IPV6.legacyTables().isEmpty();
        } catch (IOException _) {
            return true;
        }
    }

    private static boolean anyFilters(Nftables nftables, List<NftChain> chains) {
        try {
            for (NftChain chain : chains) {
                if (!NftRuleset.owns(chain) && !isUnused(nftables, chain)) {
                    return true;
                }
            }
            return false;
        } catch (IOException _) { // as when a chain is deleted meanwhile
            return true;
        }
    }

    /// The jump that [HostFirewall] has inserted stays after the firewall's own rules are gone.
    private static boolean isUnused(Nftables nftables, NftChain chain) throws IOException {
        if (!nftables.acceptsAllAfterFirstRule(chain)) { // first, so a long chain is read only once
            return false;
        }
        String jump = nftables.firstJump(chain);
        return (jump != null && jump.startsWith(Iptables.CHAIN + "-"))
                || nftables.acceptsAll(chain);
    }
}
