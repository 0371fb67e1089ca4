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
import warren.agent.machine.kernel.Snapshot;
import warren.linux.route.Link;

/// Compares the desired state with the kernel's. Skips the sysctls of unchanged links, which are
/// half the cost of a pass with 400 containers. Confined to the reconcile loop.
final class KernelComparison {
    /// The settings that the last comparison has found in place, or has skipped.
    private Set<Change.Set> verified = Set.of();

    /// @param unchanged see [LinkAudit.Unchanged#hostEnd]
    List<Change> changes(
            DesiredState desired, Snapshot actual, IntPredicate unchanged, Kernel kernel)
            throws IOException {
        Set<String> quiet =
                actual.links().stream()
                        .filter(it -> unchanged.test(it.index()))
                        .map(Link::name)
                        .collect(Collectors.toSet());
        Set<Change.Set> known = verified;
        verified = Set.of();
        List<Change.Set> settings =
                desired.settings().stream()
                        .filter(it -> !(quiet.contains(it.link()) && known.contains(it)))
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
        if (!quiet.isEmpty()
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
