// SPDX-License-Identifier: Apache-2.0
package warren.agent.problem;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.control.Finding;

/// The result of any health check or test.
///
/// @param about its subject, in a word or two
/// @param summary what `doctor` prints if there are no findings
/// @param conclusive false if the check could neither pass nor fail
public record CheckResult(
        String about, String summary, boolean conclusive, List<Finding> findings) {
    public CheckResult(String about, String summary, List<Finding> findings) {
        this(about, summary, true, List.copyOf(findings));
    }

    public static CheckResult of(String about, String summary, @Nullable Finding finding) {
        return new CheckResult(about, summary, Stream.ofNullable(finding).toList());
    }

    public static CheckResult passed(String about, String summary) {
        return of(about, summary, null);
    }

    /// @param message the cause, a semicolon and the remedy
    public static CheckResult failed(String about, ProblemCode code, String message) {
        return of(about, "", code.parse(message));
    }

    public static CheckResult inconclusive(String about, String summary) {
        return new CheckResult(about, summary, false, List.of());
    }

    public static List<Finding> findingsOf(List<CheckResult> checks) {
        return checks.stream().flatMap(check -> check.findings.stream()).toList();
    }
}
