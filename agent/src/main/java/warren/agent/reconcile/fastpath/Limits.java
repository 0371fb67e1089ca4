// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.machine.firewall.PacketFilter;
import warren.net.IpAddress;

/// What the packet filters keep on the normal path. A change needs a full pass.
///
/// @param veto why all traffic must take the normal path; see [FastPathVeto#find]
/// @param supportsRules whether the ruleset can take over the connections of protected containers
/// @param quarantined this node's addresses that may not send to other nodes
record Limits(@Nullable String veto, boolean supportsRules, List<IpAddress> quarantined) {
    static final Limits NONE = new Limits(null, true, List.of());

    Limits withFilter(@Nullable String newVeto, PacketFilter filter) {
        boolean labels = !filter.missing().contains(NftFeature.CONNECTION_LABELS);
        return new Limits(newVeto, labels, quarantined);
    }

    Limits withQuarantined(List<IpAddress> newQuarantined) {
        return new Limits(veto, supportsRules, newQuarantined);
    }

    /// Why a container must take the normal path; null if these limits allow the fast path.
    @Nullable String exclusion(Container container, AdmittedTraffic admitted) {
        if (quarantined.contains(container.address())) {
            return "quarantined address";
        }
        if (!supportsRules && admitted.restricts(container.address())) {
            return "an access rule needs CONFIG_NF_CONNTRACK_LABELS";
        }
        return admitted.omitted().contains(container.address())
                ? "this node's access rules admit too many clients and ports"
                : null;
    }
}
