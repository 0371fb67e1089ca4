// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.DesiredState;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.KernelPlan;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.route.Link;

/// Compares the desired state with the kernel's. Reading six sysctls per container is half the cost
/// of a pass with 400 containers, so an idle node with many reads them only on every tenth pass.
/// The kernel reports changes to forwarding and the loss of IPv6 addresses as events, and after any
/// event or difference all are read. Confined to the reconcile loop.
final class KernelComparison {
    private static final int FEW_CONTAINERS = 16;
    private static final int FULL_PERIOD_PASSES = 10;

    /// The desired state, if the last comparison found no difference and no event came since.
    private @Nullable DesiredState verified;

    private int shortPasses;

    /// Makes the next comparison read everything.
    void invalidate() {
        verified = null;
    }

    List<Change> changes(DesiredState desired, Snapshot actual, Kernel kernel) throws IOException {
        if (desired.equals(verified) && ++shortPasses < FULL_PERIOD_PASSES) {
            Set<String> links =
                    actual.links().stream()
                            .filter(NodeNetwork::isContainerLink)
                            .map(Link::name)
                            .collect(Collectors.toSet());
            if (links.size() > FEW_CONTAINERS
                    && KernelPlan.changes(withoutSettings(desired, links), actual, kernel)
                            .isEmpty()) {
                return List.of();
            }
        }
        verified = null;
        shortPasses = 0;
        List<Change> changes = KernelPlan.changes(desired, actual, kernel);
        if (changes.isEmpty()) {
            verified = desired;
        }
        return changes;
    }

    private static DesiredState withoutSettings(DesiredState desired, Set<String> links) {
        return new DesiredState(
                desired.links(),
                desired.settings().stream().filter(it -> !links.contains(it.link())).toList(),
                desired.addresses(),
                desired.routes(),
                desired.peers());
    }
}
