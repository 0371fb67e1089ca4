// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.DesiredState;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.KernelPlan;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.route.Link;

/// Compares the desired state with the kernel's. Reading six sysctls per container is half the cost
/// of a pass with 400 containers, so a node with many reads those of an unchanged link only on
/// every tenth pass. The kernel reports changes to forwarding and the loss of IPv6 addresses as
/// events. Confined to the reconcile loop.
final class KernelComparison {
    private static final int FEW_CONTAINERS = 16;
    private static final int FULL_PERIOD_PASSES = 10;

    /// The settings that the last comparison has found in place, or has skipped.
    private Set<Change.Set> verified = Set.of();

    private int shortPasses;

    /// @param unchanged tests a link's index for whether it has had no event since the last call
    List<Change> changes(
            DesiredState desired, Snapshot actual, IntPredicate unchanged, Kernel kernel)
            throws IOException {
        Set<String> quiet =
                actual.links().stream()
                        .filter(it -> NodeNetwork.isContainerLink(it) && unchanged.test(it.index()))
                        .map(Link::name)
                        .collect(Collectors.toSet());
        boolean skips = quiet.size() > FEW_CONTAINERS && shortPasses + 1 < FULL_PERIOD_PASSES;
        shortPasses = skips ? shortPasses + 1 : 0;
        Set<Change.Set> known = verified;
        verified = Set.of();
        List<Change.Set> settings =
                desired.settings().stream()
                        .filter(it -> !(skips && quiet.contains(it.link()) && known.contains(it)))
                        .toList();
        List<Change> changes =
                KernelPlan.changes(
                        new DesiredState(
                                desired.links(),
                                settings,
                                desired.addresses(),
                                desired.routes(),
                                desired.peers()),
                        actual,
                        kernel);
        // A program that changes one setting, as `sysctl --system` does, often changes them all.
        if (skips
                && changes.stream()
                        .anyMatch(
                                it ->
                                        it instanceof Change.Set setting
                                                && known.contains(setting))) {
            changes = KernelPlan.changes(desired, actual, kernel);
        }
        Set<Change> wrong = new HashSet<>(changes);
        verified =
                desired.settings().stream()
                        .filter(it -> !wrong.contains(it))
                        .collect(Collectors.toSet());
        return changes;
    }
}
