// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.paths.Times.ZERO;

import org.junit.jupiter.api.Test;

class FinderScheduleTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1000 * MILLISECOND;

    @Test
    void aSmallClusterReactsWithinTwoMilliseconds() {
        FinderSchedule schedule = new FinderSchedule(ZERO);
        schedule.ran(new PathTime(5 * SECOND), 10, ZERO);
        schedule.request(ZERO);
        assertEquals(2 * MILLISECOND, schedule.dueAt().nanos());
    }

    @Test
    void aThousandPeersWithTheirOwnEventsAndDeadlinesCauseTenRunsASecond() {
        FinderSchedule schedule = new FinderSchedule(ZERO);
        int runs = 0;
        for (long now = 0; now < SECOND; now += MILLISECOND) {
            schedule.request(new PathTime(now));
            if (schedule.dueAt().nanos() <= now) {
                runs++;
                schedule.ran(new PathTime(now + MILLISECOND), 1000, new PathTime(now));
            }
        }
        assertEquals(10, runs);
    }

    @Test
    void aSingleEventInALargeClusterIsNotDelayed() {
        FinderSchedule schedule = new FinderSchedule(ZERO);
        schedule.ran(new PathTime(5 * SECOND), 1000, ZERO);
        schedule.request(new PathTime(SECOND));
        assertEquals(SECOND + 2 * MILLISECOND, schedule.dueAt().nanos());
    }
}
