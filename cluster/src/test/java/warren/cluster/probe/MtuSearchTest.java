// SPDX-License-Identifier: Apache-2.0
package warren.cluster.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The search on a simulated path, a millisecond a step.
class MtuSearchTest {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int ETHERNET = 1500;

    private record Answer(int size, long atNanos) {}

    private final Random random = new Random(1);
    private final Queue<Answer> answers = new ArrayDeque<>();
    private long nowNanos = -STEP_NANOS; // the clock may begin anywhere
    private final MtuSearch search = new MtuSearch();
    private int path = ETHERNET;
    private double loss;
    private long delayNanos = TimeUnit.MILLISECONDS.toNanos(20);
    private int bytes;

    @BeforeEach
    void start() {
        search.ceiling(ETHERNET, nowNanos);
    }

    private void pass(Duration length) {
        for (long endNanos = nowNanos + length.toNanos(); nowNanos < endNanos; ) {
            nowNanos += STEP_NANOS;
            while (!answers.isEmpty() && answers.peek().atNanos <= nowNanos) {
                search.answered(answers.remove().size, nowNanos);
            }
            for (int size : search.next(nowNanos, PAUSE_NANOS)) {
                bytes += size;
                if (size <= path && random.nextDouble() >= loss) {
                    answers.add(new Answer(size, nowNanos + delayNanos));
                }
            }
        }
    }

    @Test
    void fullMtuPathCostsOneProbePerTwoSeconds() {
        pass(Duration.ofMillis(50));
        assertEquals(ETHERNET, search.mtu());
        pass(Duration.ofMinutes(10));
        assertEquals(ETHERNET, search.mtu());
        assertTrue(bytes <= 301 * ETHERNET, bytes + " bytes");
    }

    @ParameterizedTest
    @ValueSource(
            ints = {1280, 1281, 1299, 1400, 1401, 1419, 1454, 1492, 1499, 1500, 4000, 8999, 9000})
    void everyMtuIsFoundWithinTwoSeconds(int mtu) {
        search.ceiling(9000, nowNanos);
        path = mtu;
        pass(Duration.ofSeconds(2));
        assertEquals(mtu, search.mtu());
    }

    @Test
    void mtuDecreaseIsFoundInFiveSecondsDespiteDelayAndLoss() {
        delayNanos = TimeUnit.MILLISECONDS.toNanos(150);
        loss = 0.02;
        for (int mtu : List.of(1400, 1340, 1280)) {
            pass(Duration.ofMinutes(1));
            path = mtu;
            pass(Duration.ofSeconds(5));
            assertEquals(mtu, search.mtu());
        }
    }

    @Test
    void mtuIncreaseIsFoundWithinMinutes() {
        path = 1400;
        pass(Duration.ofSeconds(5));
        path = ETHERNET;
        pass(Duration.ofSeconds(130));
        assertEquals(ETHERNET, search.mtu());
    }

    @Test
    void localMtuChangeAppliesImmediately() {
        pass(Duration.ofSeconds(1));
        path = 9000;
        search.ceiling(9000, nowNanos);
        pass(Duration.ofMillis(100));
        assertEquals(9000, search.mtu());
        search.ceiling(1400, nowNanos);
        assertEquals(1400, search.mtu());
    }

    @Test
    void silentPeerLeavesTheMtuUnchanged() {
        path = -1;
        pass(Duration.ofMinutes(1));
        assertEquals(0, search.mtu());
        path = 1400;
        pass(Duration.ofSeconds(4));
        assertEquals(1400, search.mtu());
        path = -1;
        pass(Duration.ofMinutes(5));
        assertEquals(1400, search.mtu());
    }

    @Test
    void packetLossDoesNotLowerTheMtu() {
        loss = 0.05;
        int wrong = 0;
        for (int minute = 0; minute < 120; minute++) {
            pass(Duration.ofMinutes(1));
            wrong += search.mtu() == ETHERNET ? 0 : 1;
        }
        assertTrue(wrong <= 2, wrong + " minutes of 120");
    }
}
