// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.ContainerNetwork;
import warren.control.Diagnosis;

/// Reports the networks in which few addresses are left for nodes to claim. Thread-safe.
public final class AddressShortage {
    /// The same threshold as in the alert `WarrenAddressesLow`.
    private static final int WARNING_PERCENT = 90;

    /// The members for which `findings` was computed.
    private @Nullable MembersView view;

    private List<Diagnosis> findings = List.of();

    /// Counts the addresses again only if the members have changed.
    @SuppressWarnings("ReferenceEquality") // comparing the content would cost as much as counting
    public synchronized List<Diagnosis> problems(NetworkMap map) {
        if (map.view() != view) {
            view = map.view();
            findings =
                    NetworkUsage.of(map).entrySet().stream()
                            .filter(it -> isLow(it.getKey(), it.getValue()))
                            .map(it -> describe(it.getKey(), it.getValue()))
                            .toList();
        }
        return findings;
    }

    private static boolean isLow(ContainerNetwork network, NetworkUsage usage) {
        return usage.claimed() * 100 > network.size() * WARNING_PERCENT;
    }

    static Diagnosis describe(ContainerNetwork network, NetworkUsage usage) {
        String kind = network.isCommon() ? "default" : "isolated";
        long percent = usage.claimed() * 100 / network.size();
        Diagnosis low =
                ProblemCode.ADDRESSES_LOW
                        .of("the %s network %s is %d%% full".formatted(kind, network, percent))
                        .because(
                                "nodes have claimed %d of its %d addresses"
                                        .formatted(usage.claimed(), network.size()));
        if (usage.claimedByDead() > 0) {
            low =
                    low.because("dead nodes hold " + usage.claimedByDead() + " of those")
                            .fix(
                                    "release the addresses of nodes that will not return with `warren forget NODE`");
        }
        String relief =
                network.isCommon()
                        ? "remove nodes or containers"
                        : "move containers to another network";
        return low.fix("list the owners, and " + relief, "warren addresses")
                .fix("create a new cluster with a larger `--network`");
    }
}
