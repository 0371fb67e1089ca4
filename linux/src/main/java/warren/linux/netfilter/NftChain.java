// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import static warren.linux.netfilter.NftConstants.NFTA_CHAIN_HOOK;
import static warren.linux.netfilter.NftConstants.NFTA_CHAIN_NAME;
import static warren.linux.netfilter.NftConstants.NFTA_CHAIN_TABLE;
import static warren.linux.netfilter.NftConstants.NFTA_CHAIN_TYPE;
import static warren.linux.netfilter.NftConstants.NFTA_HOOK_HOOKNUM;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.PayloadReader;

/// A chain of nftables.
///
/// @param family as `nft` writes it: `inet`, `ip` or `ip6`
/// @param filterHook `input`, `forward` and so on for a base chain of type `filter`, or of a type
///     that [Nftables#chainsAt] was asked for; otherwise null
public record NftChain(String family, String table, String name, @Nullable String filterHook) {
    static final Map<Integer, String> FAMILIES = Map.of(1, "inet", 2, "ip", 10, "ip6");
    private static final List<String> HOOKS =
            List.of("prerouting", "input", "forward", "output", "postrouting");

    int familyNumber() {
        return FAMILIES.keySet().stream()
                .filter(number -> family.equals(FAMILIES.get(number)))
                .findFirst()
                .orElseThrow();
    }

    /// Returns null for other families and for a malformed message.
    ///
    /// @param types the types of chain that get a `filterHook`
    static @Nullable NftChain decode(PayloadReader in, Set<String> types) {
        String family = FAMILIES.get(in.field8());
        in.skip(3);
        String table = "";
        String name = "";
        String type = "";
        String hook = null;
        for (AttributeReader each = in.attributes(); each.next(); ) {
            switch (each.type()) {
                case NFTA_CHAIN_TABLE -> table = each.string();
                case NFTA_CHAIN_NAME -> name = each.string();
                case NFTA_CHAIN_TYPE -> type = each.string();
                case NFTA_CHAIN_HOOK -> hook = hook(each.nested());
                default -> {}
            }
        }
        return family == null || in.malformed() != null
                ? null
                : new NftChain(family, table, name, types.contains(type) ? hook : null);
    }

    private static @Nullable String hook(AttributeReader attributes) {
        while (attributes.next()) {
            if (attributes.type() == NFTA_HOOK_HOOKNUM && attributes.valueLength() == 4) {
                int number = ByteBuffer.wrap(attributes.bytes()).getInt();
                return number >= 0 && number < HOOKS.size() ? HOOKS.get(number) : null;
            }
        }
        return null;
    }
}
