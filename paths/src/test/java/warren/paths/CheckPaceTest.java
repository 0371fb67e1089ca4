// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.paths.TunnelCheck.Reply;
import warren.paths.TunnelCheck.Round;

class CheckPaceTest {
    private final CheckPace pace = new CheckPace(ZERO);
    private final TunnelCheck check = new TunnelCheck(false, true, true);
    private long nowNanos;
    private Round round;

    /// Sends the next round as soon as the pace allows, and returns how many milliseconds that
    /// took.
    private long awaitRound() {
        long startNanos = nowNanos;
        do {
            nowNanos += Timings.CHECK_ROUND;
        } while (!pace.tick(check, new PathTime(nowNanos))
                || pace.affordableRound(check, new PathTime(nowNanos)) == null);
        round = pace.affordableRound(check, new PathTime(nowNanos));
        check.roundSent();
        pace.sent(round, new PathTime(nowNanos));
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos);
    }

    private void reply(Reply reply, long millis) {
        boolean _ = check.answered(round, reply);
        pace.replied(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /// Answers one large request of each round, and then sends a round that gets no reply.
    private void spendBudget(long roundTripMillis) {
        for (int i = 0; i < 200; i++) {
            awaitRound();
            reply(Reply.LARGE, roundTripMillis);
        }
        awaitRound();
    }

    @ParameterizedTest
    @CsvSource({
        "0, 500, false",
        "300, 500, false",
        "600, 1000, false",
        "2000, 3000, true",
        "60000, 8000, true"
    })
    void aRoundOutlastsTheRoundTrip(long roundTrip, long length, boolean congested) {
        awaitRound();
        reply(Reply.PROBE, roundTrip);
        assertEquals(length, awaitRound());
        assertEquals(congested, pace.isCongested(new PathTime(nowNanos)));
    }

    @Test
    void aTimelyReplyEndsTheSlowdown() {
        awaitRound();
        reply(Reply.PROBE, 5000);
        reply(Reply.PROBE, 10);
        assertEquals(500, awaitRound());
        assertFalse(pace.isCongested(new PathTime(nowNanos)));
    }

    @Test
    void silenceAfterALateReplyRestoresTheNormalPace() {
        awaitRound();
        pace.replied(TimeUnit.MINUTES.toNanos(1));
        assertEquals(
                List.of(8000L, 8000L, 4000L, 2000L, 1000L, 500L, 500L),
                IntStream.range(0, 7).mapToObj(_ -> awaitRound()).toList());
    }

    @Test
    void aFilterIsNotTakenForCongestion() {
        for (int i = 0; i < 1000; i++) {
            assertEquals(500, awaitRound());
            reply(Reply.SMALL, 10);
        }
        assertFalse(pace.isCongested(new PathTime(nowNanos)));
    }

    @Test
    void lastingLossLeavesOnePacketASecond() {
        long millis = 0;
        for (int i = 0; i < 100; i++) {
            millis = awaitRound();
            reply(Reply.LARGE, 10);
            assertTrue(i > 40 || millis == 500, "round " + i + " took " + millis + " ms");
        }
        assertEquals(1000L * round.packets(), millis);
        assertFalse(pace.isCongested(new PathTime(nowNanos + TimeUnit.SECONDS.toNanos(30))));
    }

    @Test
    void withoutABudgetAFilterIsFoundAtFullSpeedWithoutBursts() {
        spendBudget(10);
        for (int i = 0; i < 12; i++) {
            assertEquals(500, awaitRound());
            assertEquals(1, round.large());
        }
    }

    @Test
    void withoutABudgetALatePathWaitsEvenIfNothingIsAnswered() {
        spendBudget(1100);
        assertEquals(10_000, awaitRound());
    }

    @ParameterizedTest
    @CsvSource({"5, 3000", "30, 500"})
    void theNextCheckForgetsAnOldDelay(int pauseSeconds, long length) {
        awaitRound();
        pace.replied(TimeUnit.SECONDS.toNanos(2));
        nowNanos += TimeUnit.SECONDS.toNanos(pauseSeconds);
        pace.restart(new PathTime(nowNanos));
        assertEquals(500, awaitRound());
        assertEquals(length, awaitRound());
    }
}
