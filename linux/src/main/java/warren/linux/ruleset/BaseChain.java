// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.linux.netlink.AttributeReader;

/// A chain that is attached to a hook. Immutable.
///
/// @param family as `nft` writes it, such as `inet` or `netdev`
/// @param hook as `nft` writes it, such as `prerouting` or `ingress`
/// @param links for `ingress` and `egress`, the names of the links whose packets the chain sees
public record BaseChain(
        String family,
        String table,
        String name,
        String hook,
        List<Range> links,
        boolean dropsByDefault) {
    // Numbers of `include/uapi/linux/netfilter.h` and `nf_tables.h`.
    private static final Map<Integer, String> FAMILIES =
            Map.of(1, "inet", 2, "ip", 5, "netdev", 7, "bridge", 10, "ip6");
    private static final List<String> HOOKS =
            List.of("prerouting", "input", "forward", "output", "postrouting", "ingress");
    private static final List<String> NETDEV_HOOKS = List.of("ingress", "egress");
    private static final int NFTA_CHAIN_TABLE = 1;
    private static final int NFTA_CHAIN_NAME = 3;
    private static final int NFTA_CHAIN_HOOK = 4;
    private static final int NFTA_CHAIN_POLICY = 5;
    private static final int NFTA_HOOK_HOOKNUM = 1;
    private static final int NFTA_HOOK_DEV = 3;
    private static final int NFTA_HOOK_DEVS = 4;
    private static final int NFTA_DEVICE_NAME = 1;
    private static final int NF_ACCEPT = 1;

    int familyNumber() {
        return FAMILIES.keySet().stream()
                .filter(number -> family.equals(FAMILIES.get(number)))
                .findFirst()
                .orElseThrow();
    }

    /// Returns null for a chain without a hook, and for the family `arp`.
    static @Nullable BaseChain decode(int familyNumber, Attributes chain) {
        String family = FAMILIES.get(familyNumber);
        Attributes hook = chain.nested(NFTA_CHAIN_HOOK);
        List<String> hooks = "netdev".equals(family) ? NETDEV_HOOKS : HOOKS;
        int number = hook.number(NFTA_HOOK_HOOKNUM);
        if (family == null || number < 0 || number >= hooks.size()) {
            return null;
        }
        List<Range> links = new ArrayList<>();
        if (hook.has(NFTA_HOOK_DEV)) {
            links.add(Range.link(hook.string(NFTA_HOOK_DEV)));
        }
        for (AttributeReader each = hook.list(NFTA_HOOK_DEVS); each.next(); ) {
            String name = each.string();
            links.add(each.type() == NFTA_DEVICE_NAME ? Range.link(name) : Range.links(name));
        }
        return new BaseChain(
                family,
                chain.string(NFTA_CHAIN_TABLE),
                chain.string(NFTA_CHAIN_NAME),
                hooks.get(number),
                List.copyOf(links),
                chain.number(NFTA_CHAIN_POLICY) != NF_ACCEPT);
    }
}
