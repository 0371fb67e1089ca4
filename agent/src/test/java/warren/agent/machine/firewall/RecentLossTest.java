// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecentLossTest {
    private final RecentLoss loss = new RecentLoss(new RecentLoss.Sample(0, 0, 0));

    private boolean lossyAt(int second, long offered, long passed) {
        loss.add(new RecentLoss.Sample(passed, offered, passed), TimeUnit.SECONDS.toNanos(second));
        return loss.isLossy();
    }

    @Test
    void totalLossEndsWhenAPacketPasses() {
        assertTrue(lossyAt(1, 50, 0));
        assertFalse(lossyAt(2, 51, 1));
    }

    @Test
    void lossExpiresWithoutTraffic() {
        assertTrue(lossyAt(1, 1, 0));
        assertTrue(lossyAt(60, 1, 0));
        assertFalse(lossyAt(400, 1, 0));
    }

    @Test
    void partialLossEndsAfterAQuietPeriod() {
        assertFalse(lossyAt(1, 100, 100));
        assertTrue(lossyAt(2, 120, 113));
        assertEquals("7 of 20", loss.share());
        assertTrue(lossyAt(3, 121, 114));
        assertFalse(lossyAt(20, 122, 115));
    }

    @Test
    void trafficDuringASampleIsNotLoss() {
        loss.add(new RecentLoss.Sample(100, 200, 300), 0);
        assertFalse(lossyAt(1, 400, 400));
    }

    @Test
    void totalLossThatStartsLaterIsABlock() {
        var later = new RecentLoss(new RecentLoss.Sample(0, 0, 0));
        later.add(new RecentLoss.Sample(9, 9, 9), 1);
        later.add(new RecentLoss.Sample(9, 14, 9), 2);
        assertFalse(later.isBlocked());
        later.add(new RecentLoss.Sample(9, 15, 9), 3);
        assertTrue(later.isBlocked());
    }
}
