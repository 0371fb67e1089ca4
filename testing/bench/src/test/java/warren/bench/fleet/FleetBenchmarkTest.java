// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;

final class FleetBenchmarkTest {
    @Test
    void twoMembersAreAlwaysTheFirstSize() {
        assertEquals(List.of(2, 1000), FleetBenchmark.sizes());
        assertEquals(List.of(2, 100, 1000), FleetBenchmark.sizes("1000", "2", "100"));
    }

    @Test
    void otherArgumentsAreRefused() {
        for (String argument : List.of("1", "2001", "-5", "--help", "", "99999999999")) {
            assertNull(FleetBenchmark.sizes(argument), argument);
        }
    }

    @Test
    void aTargetIsMissedIfAnySizeExceedsIt() {
        Report report = new Report(List.of(2, 1000));
        report.figure("Join", List.of(3.0, 20.0), it -> it, 20);
        report.figure("Reboot", List.of(3.0, 20.5), it -> it, 20);
        assertEquals(
                """
                Members  2  1000     Target
                Join     3    20     20 met
                Reboot   3  20.5  20 MISSED
                """,
                report.table());
    }
}
