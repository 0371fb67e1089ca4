// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.key;

import java.util.List;
import warren.control.Diagnosis;

/// Blocked key rotations, for `ProblemTextTest`.
public final class KeyRotationSamples {
    private KeyRotationSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                RotationBlockers.migrating(List.of("host-b")),
                RotationBlockers.recordFull(),
                RotationBlockers.unconfirmed(List.of("host-b")));
    }
}
