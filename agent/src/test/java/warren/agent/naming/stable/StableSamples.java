// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import java.util.List;
import warren.control.Diagnosis;

/// Examples of the problems that this package reports.
public final class StableSamples {
    private StableSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                StableProblems.notInstalled("proxy", "the container lacks its address 10.100.0.2"),
                StableProblems.flowsNotMoved("proxy", "conntrack dump: Invalid argument"),
                StableProblems.tooMany("proxy", "app"));
    }
}
