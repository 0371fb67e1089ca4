// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// What the responses to `warren why` and `warren doctor` have in common.
public interface Explanation extends Message {
    /// Whether all checks passed.
    boolean good();

    /// One sentence: the cause, and what to do.
    String verdict();

    /// The checks performed, in order.
    List<CheckLine> steps();

    /// The problems found, the most relevant first.
    List<Diagnosis> diagnoses();

    List<Finding> findings();
}
