// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.kernel.PolicyRules;
import warren.net.IpPrefix;

/// Marks overlay packets while they are routed. [PolicyRules] drops forwarded packets without the
/// mark, so nothing is forwarded while this table is missing.
final class MarkRules {
    private MarkRules() {}

    /// Add these rules before all other rules of the forward hook.
    ///
    /// @param prefixes those of the overlay network and of the node addresses
    static void add(NftScript script, List<IpPrefix> prefixes) {
        ShortcutRules.addMarking(script);
        for (IpPrefix prefix : prefixes) {
            String family = NftScript.family(prefix);
            // Other packets keep an existing mark, so that the administrator's routing rules match.
            script.add(
                    Hook.MARKING,
                    """
                    %1$s daddr %2$s %1$s saddr %2$s meta mark set meta mark | %3$#x accept
                    %1$s daddr %2$s meta mark 0 meta mark set %3$#x accept
                    %1$s saddr %2$s meta mark 0 meta mark set %3$#x accept
                    """
                            .formatted(family, prefix, PolicyRules.MARK));
        }
        // The host's later rules, and the routing of VXLAN packets, get the original mark back.
        // Other programs' marks may contain the bit too, as NetBird's do.
        for (String link : List.of("iifname", "oifname")) {
            script.add(
                    Hook.EARLY_FORWARD,
                    "meta mark %#x %s @wr_inside meta mark set 0"
                            .formatted(PolicyRules.MARK, link));
        }
        for (IpPrefix prefix : prefixes) {
            script.add(
                    Hook.EARLY_FORWARD,
                    "meta mark & %3$#x != 0 %1$s daddr %2$s %1$s saddr %2$s meta mark set meta mark & %4$#x"
                            .formatted(
                                    NftScript.family(prefix),
                                    prefix,
                                    PolicyRules.MARK,
                                    ~PolicyRules.MARK));
        }
    }
}
