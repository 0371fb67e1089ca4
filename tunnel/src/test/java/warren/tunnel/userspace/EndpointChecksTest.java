// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class EndpointChecksTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE / 2;

    private final EndpointChecks checks = new EndpointChecks();

    @Test
    void aSingleChangeIsCheckedAtOnce() {
        assertFalse(checks.takeIfDue(1000, -5));
        assertTrue(checks.request());
        assertTrue(checks.takeIfDue(1000, -5));
        assertEquals(NEVER, checks.dueNanos(NEVER));
    }

    @Test
    void aBurstOfChangesCausesFewChecksAndTheLastChangeIsNotLost() {
        int count = 0;
        long now = 0;
        for (int route = 0; route < 2000; route++) {
            now = route * MILLISECOND / 2;
            boolean _ = checks.request();
            count += checks.takeIfDue(1000, now) ? 1 : 0;
        }
        assertEquals(4, count);
        long due = checks.dueNanos(NEVER);
        assertTrue(due - now <= 250 * MILLISECOND);
        assertTrue(checks.takeIfDue(1000, due));
    }
}
