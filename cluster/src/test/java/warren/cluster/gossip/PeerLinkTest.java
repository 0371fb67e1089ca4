// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.cluster.gossip.GossipLayout.MILLISECOND;

import org.junit.jupiter.api.Test;

final class PeerLinkTest {
    private final PeerLink link = new PeerLink();

    /// Returns the allowance that this ACK alone justifies, in milliseconds.
    private long ack(long sentMillis, long arrivedMillis) {
        return link.ackArrived(sentMillis * MILLISECOND, false, arrivedMillis * MILLISECOND)
                / MILLISECOND;
    }

    @Test
    void pingsThatHaveWaitedForOneHandshakeDoNotMakeTheLinkSlow() {
        assertEquals(10_000, ack(0, 5000));
        assertEquals(6000, ack(2000, 5000));

        assertEquals(0, link.allowanceNanos());
    }

    @Test
    void theLinkIsSlowFromTheSecondSlowRoundTripUntilATimelyOne() {
        ack(0, 3000);
        ack(4000, 6000);
        assertEquals(4000 * MILLISECOND, link.allowanceNanos());

        assertEquals(0, ack(7000, 7400));
        assertEquals(0, link.allowanceNanos());
    }

    @Test
    void aPeerCannotPostponeItsDeathWithoutLimit() {
        ack(0, 3000);
        ack(4000, 6000);

        assertEquals(0, ack(7000, 15_001));
        assertEquals(4000 * MILLISECOND, link.allowanceNanos());
    }

    @Test
    void onlyTheAckOfARunningProbeGivesTheReportedRoundTrip() {
        long _ = link.ackArrived(0, true, 20 * MILLISECOND);
        ack(1000, 6000);

        assertEquals(20 * MILLISECOND, link.roundTripNanos);
    }
}
