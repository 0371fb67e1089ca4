// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one node finds on its own side of the path to another.
///
/// @param node the name of the node that ran the checks
/// @param clockMillis its clock, as Unix time
/// @param heardSeconds time since the last packet from the other node; null if there was none
/// @param steps the checks that it ran on its own machine
/// @param diagnoses one for each bad step, in the same order
/// @param targetResponds whether the container or device in the request responds to its own node;
///     null from version 0.3.0
public record PathSide(
        String node,
        long clockMillis,
        @Nullable Long heardSeconds,
        List<CheckLine> steps,
        List<Diagnosis> diagnoses,
        @Nullable Boolean targetResponds)
        implements Message {
    public PathSide {
        steps = CheckLine.truncated(steps);
        diagnoses = CheckLine.truncated(diagnoses);
    }

    /// Version 0.3.0 reads no more diagnoses than there are findings.
    @Derived(4)
    public List<Finding> findings() {
        return Diagnosis.findings(diagnoses);
    }
}
