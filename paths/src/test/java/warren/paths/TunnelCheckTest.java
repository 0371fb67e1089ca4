// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.paths.TunnelCheck.Reply;

class TunnelCheckTest {
    private static TunnelCheck.Round send(TunnelCheck check) {
        TunnelCheck.Round round = check.plan();
        check.roundSent();
        return round;
    }

    @ParameterizedTest
    @CsvSource({"NONE, SILENT", "PROBE, FILTERED", "SMALL, SMALL_ONLY", "LARGE, LOSSY"})
    void theBestReplyNamesTheFaultAfterAHandshakeCouldBeRepeated(
            Reply reply, TunnelHealth expected) {
        TunnelCheck check = new TunnelCheck(false, true, true);
        int rounds = 0;
        for (; check.failure() == null && rounds < 20; rounds++) {
            TunnelCheck.Round round = send(check);
            assertFalse(reply != Reply.NONE && check.answered(round, reply));
        }
        assertEquals(expected, check.failure());
        assertTrue(rounds * Timings.CHECK_ROUND > TimeUnit.SECONDS.toNanos(5));
    }

    @Test
    void aCheckThatLuckyRepliesKeepRunningBecomesOverdue() {
        TunnelCheck check = new TunnelCheck(false, false, true);
        for (int i = 0; i < 16; i++) {
            assertFalse(check.isOverdue());
            assertFalse(check.answered(send(check), i < 8 ? Reply.PROBE : Reply.SMALL));
        }
        assertNull(check.failure());
        assertTrue(check.isOverdue());
    }

    /// Runs checks of a path that delivers this share of the requests, and returns the percentage
    /// that pass.
    private static double passRate(boolean trial, boolean lossy, double delivered) {
        Random random = new Random(Long.getLong("warren.seed", 1));
        int passes = 0;
        for (int i = 0; i < 10_000; i++) {
            TunnelCheck check = new TunnelCheck(trial, lossy, true);
            boolean passed = false;
            while (!passed && check.failure() == null) {
                TunnelCheck.Round round = send(check);
                for (int sent = 0; sent < round.large(); sent++) {
                    passed |= random.nextDouble() < delivered && check.answered(round, Reply.LARGE);
                }
            }
            passes += passed ? 1 : 0;
        }
        return passes / 100.0;
    }

    @ParameterizedTest
    @CsvSource({
        "true, 0.3, 0, 1",
        "true, 0.9, 99, 100",
        "false, 0.3, 0, 35",
        "false, 0.7, 99.8, 100"
    })
    void tellsHeavyFromModerateLoss(boolean trial, double delivered, double min, double max) {
        double rate = passRate(trial, false, delivered);
        assertTrue(min <= rate && rate <= max, rate + "% passed");
    }

    /// A path with heavy loss is checked again and again, and a lucky pass would end its report.
    @ParameterizedTest
    @CsvSource({"0.3, 0, 0.2", "0.7, 85, 100", "0.9, 99.9, 100"})
    void afterHeavyLossOnlyARealImprovementPasses(double delivered, double min, double max) {
        double rate = passRate(false, true, delivered);
        assertTrue(min <= rate && rate <= max, rate + "% passed");
    }

    @Test
    void afterMostRequestsWereLostAWholeBurstMustBeAnswered() {
        TunnelCheck check = new TunnelCheck(false, false, true);
        send(check);
        assertFalse(check.answered(send(check), Reply.LARGE));
        TunnelCheck.Round round = send(check);
        for (int i = 1; i < round.large(); i++) {
            assertFalse(check.answered(round, Reply.LARGE));
        }
        assertTrue(check.answered(round, Reply.LARGE));
    }

    @ParameterizedTest
    @CsvSource({"PROBE, 1, FILTERED", "SMALL, 2, SMALL_ONLY", "PROBE, 4, LOSSY", "SMALL, 6, LOSSY"})
    void onlyRegularRepliesPointToAFilter(Reply reply, int everyNthRound, TunnelHealth expected) {
        TunnelCheck check = new TunnelCheck(false, false, true);
        while (check.failure() == null) {
            TunnelCheck.Round round = send(check);
            assertFalse(round.number() % everyNthRound == 0 && check.answered(round, reply));
        }
        assertEquals(expected, check.failure());
    }

    @Test
    void aTrialNeedsSevenRepliesInOneRound() {
        TunnelCheck check = new TunnelCheck(true, false, true);
        TunnelCheck.Round round = send(check);
        assertEquals(8, round.large());
        for (int i = 0; i < 6; i++) {
            assertFalse(check.answered(round, Reply.LARGE));
        }
        assertFalse(check.answered(send(check), Reply.LARGE));
        assertTrue(check.answered(round, Reply.LARGE));
    }

    @Test
    void aPeerThatDropsPingsNeedsNoBurst() {
        TunnelCheck check = new TunnelCheck(false, false, false);
        send(check);
        TunnelCheck.Round toAgent = send(check);
        assertEquals(1, toAgent.large());
        assertTrue(check.answered(toAgent, Reply.LARGE));
        assertFalse(check.wasPingAnswered());
    }

    @Test
    void aReplyByTheFormerEndpointProvesNothing() {
        TunnelCheck check = new TunnelCheck(false, false, false);
        TunnelCheck.Round former = send(check);
        check.endpointChanged();
        assertFalse(check.answered(former, Reply.LARGE));
        assertTrue(check.answered(send(check), Reply.LARGE));
    }
}
