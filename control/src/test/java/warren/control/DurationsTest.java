// SPDX-License-Identifier: Apache-2.0
package warren.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({"90s, PT90S", "15m, PT15M", "01h, PT1H", "30d, P30D", "315360000s, P3650D"})
    @CsvSource({"1h30m, PT90M", "1 day, P1D", "30min, PT30M", "1w, P7D", "8 H, PT8H"})
    @CsvSource({"5 Min, PT5M", "1H30M, PT90M"})
    void parsesEachUnit(String text, Duration expected) {
        assertEquals(expected, Durations.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "d", "30", "-1h", "1.5h", "1h30", "1m1h", "1ms", "1mo", "1h\n"})
    @ValueSource(strings = {"1M", "6 M"})
    void rejectsOtherSyntax(String text) {
        assertEquals("expected a duration such as 90s, 15m, 1h or 30d", error(text));
    }

    @ParameterizedTest
    @CsvSource({
        "0s, expected a duration greater than zero",
        "3651d, expected at most 3650d",
        "315360001s, expected at most 3650d",
        "18446744073709551617d, expected at most 3650d"
    })
    void rejectsValuesOutOfRange(String text, String expected) {
        assertEquals(expected, error(text));
    }

    private static String error(String text) {
        return assertThrows(IllegalArgumentException.class, () -> Durations.parse(text))
                .getMessage();
    }
}
