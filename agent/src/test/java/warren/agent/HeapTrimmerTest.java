// SPDX-License-Identifier: Apache-2.0
package warren.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    @Test
    void collectsOnlyAfterGrowth() {
        AtomicLong size = new AtomicLong();
        HeapTrimmer trimmer = new HeapTrimmer(size::get, () -> size.set(100));
        List<Long> after = new ArrayList<>();
        for (long grown : List.of(110L, 110L, 112L, 113L)) {
            size.set(grown);
            trimmer.trim();
            after.add(size.get());
        }
        assertEquals(List.of(100L, 110L, 112L, 100L), after);
    }
}
