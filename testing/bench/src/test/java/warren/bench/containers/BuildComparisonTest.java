// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class BuildComparisonTest {
    /// The standard error of the logarithms is ln 2 / √19 = 0.159.
    @Test
    void doublingsAndHalvingsCancelOut() {
        double[] ratios = new double[20];
        Arrays.setAll(ratios, i -> i % 2 == 0 ? 2 : 0.5);
        assertEquals("1.000 (0.717 to 1.395)", BuildComparison.interval(ratios));
    }
}
