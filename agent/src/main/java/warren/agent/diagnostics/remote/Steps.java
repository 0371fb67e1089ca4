// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import java.util.List;
import java.util.Map;
import warren.agent.problem.CheckResult;
import warren.agent.problem.ProblemCode;
import warren.control.Finding;
import warren.control.PathSide;
import warren.control.Step;

/// Converts between findings and the steps of an explanation, which are all that older agents
/// understand.
public final class Steps {
    /// Claims no more than the counters show: they do not cover the ports for joins and relays.
    public static final String NO_DROPS =
            "no recent drops of tunnel or container traffic were counted";

    /// Older agents decide by these subjects what a step can explain.
    private static final Map<String, ProblemCode> SUBJECTS =
            Map.of(
                    "firewall",
                    ProblemCode.FIREWALL_DROPS_TUNNEL,
                    "input",
                    ProblemCode.FIREWALL_DROPS_GOSSIP,
                    "forwarding",
                    ProblemCode.FIREWALL_DROPS_FORWARDING,
                    "route",
                    ProblemCode.ROUTE_CONFLICT,
                    "clock",
                    ProblemCode.CLOCK_BEHIND,
                    "container",
                    ProblemCode.CONTAINER_FIREWALL);

    private Steps() {}

    public static Step of(String node, String about, Finding finding) {
        boolean advisory = ProblemCode.impact(finding) == ProblemCode.Impact.ADVISORY;
        return new Step(
                node, about, advisory ? Step.State.UNKNOWN : Step.State.BAD, finding.line());
    }

    /// A step for a [PathSide].
    public static Step of(String node, Finding finding) {
        return of(
                node,
                SUBJECTS.entrySet().stream()
                        .filter(each -> each.getValue().matches(finding))
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse("agent"),
                finding);
    }

    public static List<Step> of(String node, CheckResult check) {
        Step.State state = check.conclusive() ? Step.State.GOOD : Step.State.UNKNOWN;
        return check.findings().isEmpty()
                ? List.of(new Step(node, check.about(), state, check.summary()))
                : check.findings().stream().map(each -> of(node, check.about(), each)).toList();
    }

    public static List<Finding> findings(PathSide side) {
        return side.findings().isEmpty()
                ? side.steps().stream().filter(Step::isBad).map(Steps::finding).toList()
                : side.findings();
    }

    private static Finding finding(Step bad) {
        return SUBJECTS.getOrDefault(bad.about(), ProblemCode.RECONCILE_FAILED).parse(bad.text());
    }

    /// @param code of the finding if the step is a bad one
    public static CheckResult result(Step step, ProblemCode code) {
        return step.isBad()
                ? CheckResult.failed(step.about(), code, step.text())
                : new CheckResult(
                        step.about(), step.text(), step.state() == Step.State.GOOD, List.of());
    }
}
