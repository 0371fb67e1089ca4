// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.control.Finding;
import warren.control.Step;

/// The outcome of one check.
///
/// @param about its subject, in a word or two
/// @param healthy what `doctor` prints if there are no findings
public record CheckResult(String about, String healthy, List<Finding> findings) {
    public CheckResult {
        findings = List.copyOf(findings);
    }

    public static CheckResult of(String about, String healthy, @Nullable Finding finding) {
        return new CheckResult(about, healthy, Stream.ofNullable(finding).toList());
    }

    public static List<Finding> findingsOf(List<CheckResult> checks) {
        return checks.stream().flatMap(check -> check.findings.stream()).toList();
    }

    public List<Step> steps(String node) {
        return findings.isEmpty()
                ? List.of(Step.good(node, about, healthy))
                : findings.stream().map(each -> Steps.of(node, about, each)).toList();
    }
}
