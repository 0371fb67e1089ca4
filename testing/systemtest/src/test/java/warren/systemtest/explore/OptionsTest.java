// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

final class OptionsTest {
    @Test
    void aCountOrAReplayLiftsTheDefaultTimeLimit() {
        assertEquals(10, Options.parse().minutes());
        assertEquals(3, Options.parse("--count", "100", "3").minutes());
        assertEquals(Long.MAX_VALUE, Options.parse("--count", "100").minutes());
        assertEquals(2, Options.parse("--replay", "a", "--replay", "b").count());
    }

    @Test
    void mistakesAreRefused() {
        for (String line :
                List.of("soon", "1 2", "--jobs 0", "--seed", "--fast", "--release 4000774")) {
            assertThrows(
                    IllegalArgumentException.class, () -> Options.parse(line.split(" ", -1)), line);
        }
    }
}
