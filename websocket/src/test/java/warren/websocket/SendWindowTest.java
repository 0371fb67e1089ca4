// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SendWindowTest {
    private static final long MILLI = 1_000_000;

    private final SendWindow window = new SendWindow();
    private long nowNanos;
    private int sentBytes;

    /// The link has an unlimited buffer, like a chain of proxies.
    @ParameterizedTest
    @CsvSource({"2, 50", "20, 50", "20, 300", "500, 20"})
    void fillsTheLinkWithoutALongQueue(int mbit, int roundTripMillis) {
        record Ack(long nanos, int total) {}
        ArrayDeque<Ack> acks = new ArrayDeque<>();
        long idleNanos = 0;
        long longestWait = 0;
        long lateBytes = 0;
        int total = 0;
        for (long now = 0; now < 20_000 * MILLI; now += MILLI) {
            while (!acks.isEmpty() && acks.element().nanos <= now) {
                assertTrue(window.acknowledge(acks.remove().total, now));
            }
            while (window.room() > 0) {
                int bytes = Math.min(window.room() + 1300, 16_000);
                window.sent(bytes, now);
                total += bytes;
                idleNanos = Math.max(idleNanos, now) + bytes * 8000L / mbit;
                acks.add(new Ack(idleNanos + roundTripMillis * MILLI, total));
                if (now >= 10_000 * MILLI) {
                    lateBytes += bytes;
                    longestWait = Math.max(longestWait, idleNanos - now);
                }
            }
        }
        assertTrue(lateBytes * 8 / 1e7 > 0.85 * mbit, lateBytes * 8 / 1e7 + " Mbit/s");
        assertTrue(
                longestWait < Math.max(150, roundTripMillis) * MILLI, longestWait / MILLI + " ms");
    }

    @Test
    void growsAgainAfterThePathHasBecomeSlower() {
        window.sent(200, 0);
        assertTrue(window.acknowledge(200, MILLI));
        int total = 200;
        long now = MILLI;
        for (int round = 0; round < 10; round++) {
            int bytes = round < 2 ? 200 : window.room(); // gossip, and then a transfer
            window.sent(bytes, now);
            total += bytes;
            now += 1100 * MILLI;
            assertTrue(window.acknowledge(total, now));
        }
        assertTrue(window.room() > 20 * SendWindow.MIN, window.room() + " bytes");
    }

    /// Sends a full window, which is acknowledged after the given time. Returns the new size.
    private int exchange(long roundTripMillis) {
        int bytes = window.room();
        window.sent(bytes, nowNanos);
        sentBytes += bytes;
        nowNanos += roundTripMillis * MILLI;
        assertTrue(window.acknowledge(sentBytes, nowNanos));
        return window.room();
    }

    @Test
    void shrinksForAQueueButNotForAPause() {
        exchange(200);
        int size = exchange(200);
        assertEquals(size, exchange(600));
        size = exchange(200);
        assertEquals(size, exchange(600));
        assertEquals(size / 2, exchange(600));
    }

    /// The [SendQueue] keeps packets for this long, so that they outlast a pause but not an outage.
    @Test
    void theRoundTripIncludesAPause() {
        assertEquals(0, window.roundTripNanos(nowNanos));
        exchange(200);
        assertEquals(200 * MILLI, window.roundTripNanos(nowNanos + 5000 * MILLI), "idle");
        exchange(500);
        assertEquals(500 * MILLI, window.roundTripNanos(nowNanos));
        exchange(200);

        window.sent(window.room(), nowNanos);
        assertEquals(200 * MILLI, window.roundTripNanos(nowNanos + 100 * MILLI));
        assertEquals(450 * MILLI, window.roundTripNanos(nowNanos + 450 * MILLI));
        assertEquals(600 * MILLI, window.roundTripNanos(nowNanos + 5000 * MILLI));
    }

    @Test
    void rejectsImpossibleAcknowledgements() {
        window.sent(100, 0);
        assertFalse(window.acknowledge(101, 1));
        assertTrue(window.acknowledge(50, 2));
        assertFalse(window.acknowledge(49, 3));
        assertEquals(8, window.stalledNanos(10));
    }
}
