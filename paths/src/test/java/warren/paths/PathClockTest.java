// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.NodeId;

class PathClockTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /// Wraps around during the tests.
    private long hostNanos = Long.MAX_VALUE - 5 * SECOND;

    private final PathClock clock = new PathClock(() -> hostNanos);
    private final RoundTrips roundTrips = new RoundTrips(() -> hostNanos);
    private long counter;

    private void answer(int peer, long millis) {
        long nowNanos = hostNanos;
        hostNanos -= TimeUnit.MILLISECONDS.toNanos(millis);
        roundTrips.probeSent(++counter);
        hostNanos = nowNanos;
        roundTrips.probeAnswered(new NodeId(0, peer), counter);
    }

    private void answerLate() {
        for (int peer = 0; peer < 3; peer++) {
            answer(peer, 1600);
        }
    }

    /// How many seconds of the host one second of the clock takes.
    private long slowdown() {
        clock.adjust(roundTrips.typicalNanos());
        return (clock.toHostNanos(new PathTime(clock.now().nanos() + SECOND)) - hostNanos) / SECOND;
    }

    @ParameterizedTest
    @CsvSource({
        "700 700 700 700, 1",
        "800 800 800, 2",
        "60000 60000 60000, 8",
        "5000 5000, 1",
        "5000 5000 10, 1",
        "5000 5000 5000 10 10 10 10, 1",
        "1600 2000 2000 2000 10 10 10, 4",
        "5000 5000 5000 5000 5000 10 10 10 10 10, 1"
    })
    void followsTheMedianOfTheLastPeersIfThreeAreLate(String roundTrips, long expected) {
        int peer = 0;
        for (String millis : roundTrips.split(" ", -1)) {
            answer(peer++, Long.parseLong(millis));
        }
        assertEquals(expected, slowdown());
    }

    @Test
    void onePeerCountsOnce() {
        for (int i = 0; i < 10; i++) {
            answer(1, 5000);
        }
        assertEquals(1, slowdown());
    }

    @Test
    void aReplayedReplyIsNotLate() {
        answer(0, 10);
        hostNanos += 5 * SECOND;
        for (int peer = 0; peer < 3; peer++) {
            roundTrips.probeAnswered(new NodeId(0, peer), counter);
        }
        assertEquals(1, slowdown());
    }

    @Test
    void aTimelyReplyEndsTheSlowdown() {
        answerLate();
        assertEquals(4, slowdown());
        answer(1, 10);
        assertEquals(1, slowdown());
    }

    @Test
    void silenceEndsTheSlowdownAndTheClockNeverJumps() {
        long startNanos = clock.now().nanos();
        answerLate();
        assertEquals(4, slowdown());
        assertEquals(hostNanos + SECOND, clock.wakeUpNanos(new PathTime(startNanos + 60 * SECOND)));
        hostNanos += 16 * SECOND;
        assertEquals(4 * SECOND, clock.now().nanos() - startNanos);

        assertEquals(1, slowdown());
        hostNanos += SECOND;
        assertEquals(5 * SECOND, clock.now().nanos() - startNanos);
        assertEquals(12 * SECOND, clock.lagNanos());
    }
}
