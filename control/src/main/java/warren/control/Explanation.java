// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import warren.control.text.Printable;

/// The response to `warren why` and `warren doctor`.
///
/// @param good whether all checks passed
/// @param verdict one sentence: the cause, and what to do
/// @param steps the checks performed, in order
/// @param findings the problems found, the most relevant first
public record Explanation(boolean good, String verdict, List<Step> steps, List<Finding> findings)
        implements Message {
    public Explanation(boolean good, String verdict, List<Step> steps) {
        this(good, verdict, steps, List.of());
    }

    public Explanation {
        findings = Step.truncated(findings);
        verdict = Printable.of(verdict);
        steps = Step.truncated(steps);
    }
}
