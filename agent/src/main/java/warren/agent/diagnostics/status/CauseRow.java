// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.Remedy;

/// One row of the table in [PeerCause]. Immutable.
///
/// @param diagnosis null if the row's condition does not hold
record CauseRow(@Nullable Diagnosis diagnosis) {

    static CauseRow when(boolean condition, ProblemCode code, String summary) {
        return when(condition, code.of(summary));
    }

    /// A row that passes on the finding of another check, if that check has found anything.
    static CauseRow when(boolean condition, @Nullable Diagnosis finding) {
        return new CauseRow(condition ? finding : null);
    }

    CauseRow because(String observation) {
        return because(true, observation);
    }

    CauseRow because(boolean observed, String observation) {
        return diagnosis != null && observed ? new CauseRow(diagnosis.because(observation)) : this;
    }

    CauseRow fix(String text) {
        return fix(true, Remedy.of(text));
    }

    CauseRow fix(String text, String command) {
        return fix(true, Remedy.of(text, command));
    }

    CauseRow fix(boolean possible, String text) {
        return fix(possible, Remedy.of(text));
    }

    /// Adds a remedy if the facts leave it possible, unless the row has enough likelier remedies.
    CauseRow fix(boolean possible, Remedy remedy) {
        return diagnosis != null && diagnosis.remedies().size() < ProblemCode.MAX_REMEDIES
                ? new CauseRow(diagnosis.fix(possible, remedy))
                : this;
    }
}
