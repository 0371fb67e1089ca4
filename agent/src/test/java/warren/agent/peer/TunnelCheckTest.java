// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.map.TunnelHealth;
import warren.agent.peer.TunnelCheck.Reply;

class TunnelCheckTest {
    @ParameterizedTest
    @CsvSource({"NONE, SILENT", "PROBE, FILTERED", "SMALL, SMALL_ONLY", "LARGE, LOSSY"})
    void theBestReplyNamesTheFaultAfterAHandshakeCouldBeRepeated(
            Reply reply, TunnelHealth expected) {
        TunnelCheck check = new TunnelCheck(false, true);
        int rounds = 0;
        for (; check.failure() == null && rounds < 20; rounds++) {
            TunnelCheck.Round round = check.next();
            assertFalse(reply != Reply.NONE && check.answered(round, reply));
        }
        assertEquals(expected, check.failure());
        assertTrue(rounds * TunnelCheck.ROUND_NANOS > TimeUnit.SECONDS.toNanos(5));
    }

    @Test
    void aTrialNeedsThreeRepliesInOneRound() {
        TunnelCheck check = new TunnelCheck(true, false);
        TunnelCheck.Round round = check.next();
        assertFalse(check.answered(round, Reply.LARGE));
        assertFalse(check.answered(round, Reply.LARGE));
        assertFalse(check.answered(check.next(), Reply.LARGE));
        assertTrue(check.answered(round, Reply.LARGE));
    }

    @Test
    void aReplyByTheFormerEndpointProvesNothing() {
        TunnelCheck check = new TunnelCheck(false, false);
        TunnelCheck.Round former = check.next();
        check.endpointChanged();
        assertFalse(check.answered(former, Reply.LARGE));
        assertTrue(check.answered(check.next(), Reply.LARGE));
    }
}
