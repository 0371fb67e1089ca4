// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.problem;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.control.CheckLine;
import warren.control.CheckLine.State;
import warren.control.CheckResponse;
import warren.control.Diagnosis;
import warren.control.PathSide;

/// The result of any health check or test. Diagnostics use only this type, and convert it to
/// the API's steps at the end.
///
/// @param about its subject, in a word or two
/// @param summary what is printed if there are no findings
/// @param node the name of the node that ran the check; null for this node
public record CheckResult(
        String about,
        State state,
        String summary,
        List<Diagnosis> findings,
        @Nullable String node) {
    /// @param conclusive false if the absence of findings proves nothing
    public CheckResult(String about, String summary, boolean conclusive, List<Diagnosis> findings) {
        this(about, stateOf(conclusive, findings), summary, List.copyOf(findings), null);
    }

    public CheckResult(String about, String summary, List<Diagnosis> findings) {
        this(about, summary, true, findings);
    }

    private static State stateOf(boolean conclusive, List<Diagnosis> findings) {
        if (findings.stream()
                .anyMatch(it -> ProblemCode.impact(it) != ProblemCode.Impact.ADVISORY)) {
            return State.BAD;
        }
        return conclusive && findings.isEmpty() ? State.GOOD : State.UNKNOWN;
    }

    public static CheckResult of(String about, String summary, @Nullable Diagnosis finding) {
        return new CheckResult(about, summary, Stream.ofNullable(finding).toList());
    }

    public static CheckResult passed(String about, String summary) {
        return of(about, summary, null);
    }

    public static CheckResult failed(String about, Diagnosis finding) {
        return of(about, finding.line(), finding);
    }

    /// A failed test whose cause another result names.
    public static CheckResult symptom(String about, String summary) {
        return new CheckResult(about, State.BAD, summary, List.of(), null);
    }

    public static CheckResult inconclusive(String about, String summary) {
        return new CheckResult(about, summary, false, List.of());
    }

    public CheckResult on(@Nullable String name) {
        return new CheckResult(about, state, summary, findings, name);
    }

    public boolean isBad() {
        return state == State.BAD;
    }

    public static List<Diagnosis> findingsOf(List<CheckResult> checks) {
        return checks.stream().flatMap(check -> check.findings.stream()).toList();
    }

    /// One step for each finding, and for each result without findings.
    ///
    /// @param self this node's name
    public static List<CheckLine> steps(String self, List<CheckResult> checks) {
        List<CheckLine> steps = new ArrayList<>();
        for (CheckResult check : checks) {
            String node = Objects.requireNonNullElse(check.node, self);
            if (check.findings.isEmpty()) {
                steps.add(new CheckLine(node, check.about, check.state, check.summary));
            }
            for (Diagnosis finding : check.findings) {
                steps.add(
                        new CheckLine(
                                node,
                                check.about,
                                stateOf(true, List.of(finding)),
                                finding.line()));
            }
        }
        return steps;
    }

    /// This result, for the node that has asked for the check.
    public CheckResponse toMessage(String self) {
        return new CheckResponse(
                steps(self, List.of(this)).getFirst(),
                findings.isEmpty() ? null : findings.getFirst());
    }

    /// @param finding counts only if the step is bad
    public static CheckResult of(CheckLine step, @Nullable Diagnosis finding) {
        List<Diagnosis> findings = step.isBad() && finding != null ? List.of(finding) : List.of();
        return new CheckResult(step.about(), step.state(), step.text(), findings, step.node());
    }

    /// Pairs each bad step with its diagnosis.
    public static List<CheckResult> of(PathSide side) {
        Queue<Diagnosis> findings = new ArrayDeque<>(side.diagnoses());
        return side.steps().stream()
                .map(it -> of(it, it.isBad() ? findings.poll() : null))
                .toList();
    }
}
