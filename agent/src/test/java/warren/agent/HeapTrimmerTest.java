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

    @Test
    void aBusyAgentIsTrimmedRarelyUnlessItsHeapGrowsFast() {
        AtomicLong size = new AtomicLong(100);
        HeapTrimmer trimmer = new HeapTrimmer(size::get, () -> size.set(100));
        int trims = 0;
        for (int i = 0; i < 100; i++) {
            size.set(120);
            trimmer.trim();
            trims += size.get() == 100 ? 1 : 0;
        }
        assertEquals(1 + 4 + 9, trims, "the first, a burst, and then one in ten");
        size.set(151);
        trimmer.trim();
        assertEquals(100, size.get());
    }
}
