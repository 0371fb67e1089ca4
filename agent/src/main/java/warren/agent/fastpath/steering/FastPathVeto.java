// SPDX-License-Identifier: Apache-2.0
package warren.agent.fastpath.steering;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.config.FastPathMode;
import warren.agent.firewall.NftFeature;
import warren.agent.firewall.PacketFilter;
import warren.control.text.NameList;

/// Finds out whether the host's packet filters need to see traffic between containers.
final class FastPathVeto {
    private static final int CHAINS_SHOWN = 3;

    private FastPathVeto() {}

    /// Why the fast path must not run; null if it may.
    static @Nullable String find(FastPathMode mode, PacketFilter filter) {
        if (mode == FastPathMode.OFF) {
            return "fast-path = off";
        }
        if (filter.missing().contains(NftFeature.MASQUERADE)) {
            return NftFeature.MASQUERADE.absence();
        }
        if (filter.rejection() != null) {
            return "the nftables ruleset is outdated";
        }
        try {
            List<String> chains =
                    mode == FastPathMode.AUTO ? filter.forwardChains() : List.<String>of();
            return chains.isEmpty()
                    ? null
                    : "it would bypass the forward rules in " + NameList.of(chains, CHAINS_SHOWN);
        } catch (IOException e) {
            return "cannot read the host's forward rules: " + e.getMessage();
        }
    }
}
