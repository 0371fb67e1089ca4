// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import warren.control.text.Printable;

/// The response to `warren doctor`.
public record DoctorResult(
        boolean good, String verdict, List<CheckLine> steps, List<Diagnosis> diagnoses)
        implements Explanation {
    public DoctorResult {
        verdict = Printable.of(verdict);
        steps = CheckLine.truncated(steps);
        diagnoses = CheckLine.truncated(diagnoses);
    }

    @Derived(3)
    @Override
    public List<Finding> findings() {
        return Diagnosis.findings(diagnoses);
    }
}
