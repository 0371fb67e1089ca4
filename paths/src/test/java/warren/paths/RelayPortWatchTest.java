// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import org.junit.jupiter.api.Test;

class RelayPortWatchTest {
    private final RelayPortWatch watch = new RelayPortWatch(ZERO);

    /// A relay that is only restarting answers the retry, and must not be reported.
    @Test
    void aSilentPortCountsAsClosedOnlyAfterARetry() {
        watch.observe(true, true);
        assertFalse(watch.takeRetry(false, ZERO));
        assertEquals(RelayPort.OPEN, watch.port(), "no connection could replace the port");

        assertTrue(watch.takeRetry(true, ZERO));
        assertFalse(watch.takeRetry(true, ZERO.plus(Timings.RELAY_PORT_RETRY - 1)));
        assertEquals(RelayPort.AVOIDED, watch.port());

        assertTrue(watch.takeRetry(true, ZERO.plus(Timings.RELAY_PORT_RETRY)));
        assertEquals(RelayPort.CLOSED, watch.port());
    }

    @Test
    void aSilentPortIsAvoidedForAsLongAsTheRelayIsNeeded() {
        watch.observe(true, true);
        watch.observe(false, true);
        assertTrue(watch.isSilent());

        watch.observe(false, false);
        assertFalse(watch.isSilent());
    }
}
