// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ByteCountsTest {
    @Test
    void readsTheNamedLink() {
        List<String> lines =
                List.of(
                        " wrvx0: 1 1 0 0 0 0 0 0 1 1 0 0 0 0 0 0",
                        "  wrvx:5000000000  7 0 0 0 0 0 0   90 3 0 0 0 0 0 0");
        assertEquals(new ByteCounts(5_000_000_000L, 90), ByteCounts.parse(lines, "wrvx"));
        assertEquals(ByteCounts.ZERO, ByteCounts.parse(lines, "wr"));
    }
}
