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
/// @param findings the problems among the steps; older agents send none
public record PathSide(
        String node,
        long clockMillis,
        @Nullable Long heardSeconds,
        List<Step> steps,
        List<Finding> findings)
        implements Message {
    public PathSide(String node, long clockMillis, @Nullable Long heardSeconds, List<Step> steps) {
        this(node, clockMillis, heardSeconds, steps, List.of());
    }

    public PathSide {
        findings = Step.truncated(findings);
        steps = Step.truncated(steps);
    }
}
