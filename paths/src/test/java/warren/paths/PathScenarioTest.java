// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs one [PathScenario] for each kind of filter, or more with `-Dwarren.pathScenarios=200`.
class PathScenarioTest {
    @ParameterizedTest
    @EnumSource
    void trafficFlowsWheneverAPathExists(PathScenario.Fault fault) {
        long seed = Long.getLong("warren.seed", 1);
        for (int i = 0; i < Integer.getInteger("warren.pathScenarios", 1); i++) {
            new PathScenario(seed + i, fault).run();
        }
    }
}
