// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.util.List;
import java.util.Map;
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

    /// A bad step's text is its cause, a semicolon and its remedy.
    public static Finding finding(ProblemCode code, Step step) {
        String[] parts = step.text().split("; ", 2);
        return code.of(parts[0], parts.length == 2 ? parts[1] : "check `journalctl -u warren`");
    }

    public static List<Finding> findings(PathSide side) {
        return side.findings().isEmpty()
                ? side.steps().stream()
                        .filter(Step::isBad)
                        .map(
                                step ->
                                        finding(
                                                SUBJECTS.getOrDefault(
                                                        step.about(), ProblemCode.RECONCILE_FAILED),
                                                step))
                        .toList()
                : side.findings();
    }
}
