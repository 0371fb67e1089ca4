// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which traffic is allowed and which is forbidden. Traffic under an exception of
/// `docs/reference/security.md` is neither.
record Policy(World world) {
    boolean allows(Flow flow) {
        return !isRevoked(flow) && !isFiltered(flow);
    }

    Set<Flow> forbidden() {
        return world.pairs().stream()
                .flatMap(pair -> Stream.of(pair, pair.reversed()))
                .filter(flow -> isRevoked(flow) || (isFiltered(flow) && !isUnguarded(flow)))
                .collect(Collectors.toSet());
    }

    /// Whether a flow would be forbidden if no ruleset had been flushed.
    boolean mayLeak(Flow flow) {
        return !isRevoked(flow) && isFiltered(flow) && isUnguarded(flow);
    }

    /// The nodes between which VXLAN may pass. Peers need a moment to learn that trust has ended.
    List<String> vxlanNodes() {
        return world.history().stream()
                .filter(step -> step.verb() == Step.Verb.TRUST)
                .map(Step::node)
                .distinct()
                .filter(
                        node ->
                                world.trusts(node)
                                        || world.recent().stream()
                                                .anyMatch(it -> endsTrust(it, node)))
                .toList();
    }

    /// Either the ruleset or the routes keep plaintext off the underlay, but one must exist.
    boolean mayLeakPlaintext(String node) {
        return world.recently(node, FaultKind.LOSE_RULES)
                && world.recently(node, FaultKind.LOSE_ROUTES);
    }

    private static boolean endsTrust(Step step, String node) {
        return step.node().equals(node)
                && (step.verb() == Step.Verb.DISTRUST || step.verb() == Step.Verb.LEAVE);
    }

    private boolean isRevoked(Flow flow) {
        return flow.ends().stream().anyMatch(world::isRemoved)
                || world.isEvicted(flow.from().node()) != world.isEvicted(flow.to().node());
    }

    private static boolean isFiltered(Flow flow) {
        return !flow.sharesNetwork() || ruleRefuses(flow, Port.OPEN);
    }

    static boolean ruleRefuses(Flow flow, Port port) {
        Workload target = flow.to();
        return !target.allow().isEmpty()
                && (!target.allow().equals(flow.from().name())
                        || (target.limitsPorts() && port == Port.EXCLUDED));
    }

    /// The receiving node filters.
    private boolean isUnguarded(Flow flow) {
        return world.recently(flow.to().node(), FaultKind.LOSE_RULES);
    }
}
