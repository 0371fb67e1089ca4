// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PassScheduleTest {
    private static final long MILLISECOND = 1_000_000;

    @ParameterizedTest
    @CsvSource({"1, 100", "250, 100", "1000, 400"})
    void theGapBetweenRequestedPassesGrowsWithALargeCluster(int peers, long gapMillis) {
        PassSchedule schedule = new PassSchedule(0);
        schedule.setPeers(peers);
        assertTrue(schedule.takeAudit(0));
        schedule.fullPassEnded(true, false, 0);
        schedule.requestPass();
        assertEquals(gapMillis * MILLISECOND, schedule.dueNanos(0));
        assertFalse(schedule.isPassDue(gapMillis * MILLISECOND - 1));
        assertTrue(schedule.isPassDue(gapMillis * MILLISECOND));
    }

    @Test
    void otherPassesDoNotPostponeAnAudit() {
        PassSchedule schedule = new PassSchedule(0);
        assertTrue(schedule.takeAudit(0));
        assertFalse(schedule.takeAudit(24_000 * MILLISECOND));
        schedule.fullPassEnded(true, false, 24_000 * MILLISECOND);
        assertFalse(schedule.isFullPassDue(29_999 * MILLISECOND));
        assertTrue(schedule.isFullPassDue(30_000 * MILLISECOND));
        assertTrue(schedule.takeAudit(30_000 * MILLISECOND));
    }
}
