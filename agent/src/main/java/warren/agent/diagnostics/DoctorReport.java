// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.util.ArrayList;
import java.util.List;
import warren.agent.problem.ProblemCode;
import warren.control.Explanation;
import warren.control.Finding;
import warren.control.Step;

/// Collects the output of `warren doctor`.
public final class DoctorReport {
    private final String node;
    private final List<Step> steps = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();

    public DoctorReport(String node) {
        this.node = node;
    }

    public String node() {
        return node;
    }

    public void add(CheckResult check) {
        steps.addAll(check.steps(node));
        findings.addAll(check.findings());
    }

    /// Adds a step. A bad one is also a finding with this code, unless there is one already.
    public void add(ProblemCode code, Step step) {
        steps.add(step);
        if (step.isBad() && !has(code)) {
            findings.add(Steps.finding(code, step));
        }
    }

    /// Adds a step that only informs.
    public void note(Step step) {
        steps.add(step);
    }

    public boolean has(ProblemCode code) {
        return code.isIn(findings);
    }

    public Explanation finish(String healthy) {
        List<Step> bad = steps.stream().filter(Step::isBad).toList();
        String verdict =
                bad.isEmpty()
                        ? healthy
                        : "%s failed. %s: %s"
                                .formatted(
                                        bad.size() == 1 ? "1 check" : bad.size() + " checks",
                                        bad.getFirst().about(),
                                        bad.getFirst().text());
        return new Explanation(bad.isEmpty(), verdict, steps, findings);
    }
}
