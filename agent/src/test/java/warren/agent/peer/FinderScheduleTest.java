// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FinderScheduleTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1000 * MILLISECOND;

    @Test
    void aSmallClusterReactsWithinTwoMilliseconds() {
        FinderSchedule schedule = new FinderSchedule(0);
        schedule.ran(5 * SECOND, 10, 0);
        schedule.request(0);
        assertEquals(2 * MILLISECOND, schedule.dueNanos());
    }

    @Test
    void aThousandPeersWithTheirOwnEventsAndDeadlinesCauseTenRunsASecond() {
        FinderSchedule schedule = new FinderSchedule(0);
        int runs = 0;
        for (long now = 0; now < SECOND; now += MILLISECOND) {
            schedule.request(now);
            if (schedule.dueNanos() <= now) {
                runs++;
                schedule.ran(now + MILLISECOND, 1000, now);
            }
        }
        assertEquals(10, runs);
    }

    @Test
    void aSingleEventInALargeClusterIsNotDelayed() {
        FinderSchedule schedule = new FinderSchedule(0);
        schedule.ran(5 * SECOND, 1000, 0);
        schedule.request(SECOND);
        assertEquals(SECOND + 2 * MILLISECOND, schedule.dueNanos());
    }
}
