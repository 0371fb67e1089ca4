// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ReducerTest {
    private static final List<Step> STEPS =
            Worlds.lan("reboot alder; inject birch drop-udp; rotate-key cedar; check watch=9")
                    .history();

    @Test
    void keepsOnlyTheCauseAndWhatItDependsOn() {
        List<Step> needed = Worlds.steps("node alder public; inject birch drop-udp");
        assertEquals(
                Worlds.steps(
                        "node alder public; node birch public; check; inject birch drop-udp; check watch=9"),
                Reducer.reduce(Release.CURRENT, STEPS, 100, steps -> steps.containsAll(needed)));
    }

    @Test
    void keepsEverythingIfNothingShorterFailsWithinTheBudget() {
        AtomicInteger runs = new AtomicInteger();
        assertEquals(
                STEPS, Reducer.reduce(Release.CURRENT, STEPS, 3, _ -> runs.incrementAndGet() > 3));
        assertEquals(3, runs.get());
    }
}
