// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class ContainerOptionsTest {
    @Test
    void aComparisonOfBuildsRefusesSeveralRowsAndRounds() {
        assertEquals(
                "82335dca",
                ContainerOptions.parse("--against", "82335dca", "--rows", "3").against());
        assertEquals("--against compares only one row", refusal("--rows", "3,4"));
        assertEquals("--against cannot be combined with --rounds", refusal("--rounds", "3"));
    }

    private static String refusal(String option, String value) {
        assertEquals("", ContainerOptions.parse(option, value).against());
        return assertThrows(
                        IllegalArgumentException.class,
                        () -> ContainerOptions.parse("--against", "82335dca", option, value))
                .getMessage();
    }
}
