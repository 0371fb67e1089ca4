// SPDX-License-Identifier: Apache-2.0
package warren.net.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenBucketTest {
    private final TokenBucket bucket = new TokenBucket(5, 100);

    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MIN_VALUE, Long.MAX_VALUE - 150})
    void allowsABurstThenOnePerIntervalFromAnyClockValue(long start) {
        assertEquals(5, drain(bucket, 1, start));
        assertEquals(0, drain(bucket, 1, start + 99));
        assertEquals(1, drain(bucket, 1, start + 100));
        assertEquals(2, drain(bucket, 1, start + 399));
        assertEquals(1, drain(bucket, 1, start + 400));
    }

    @Test
    void longIdleRefillsOnlyToCapacity() {
        assertTrue(bucket.take(0));
        assertEquals(5, drain(bucket, 1, Long.MAX_VALUE));
        TokenBucket continuous = TokenBucket.ofNanos(400);
        assertTrue(continuous.take(100, 0));
        assertEquals(5, drain(continuous, 100, Long.MAX_VALUE));
    }

    @Test
    void earlierClockReadingNeitherAddsNorRemovesTokens() {
        assertTrue(bucket.take(1000));
        assertEquals(4, drain(bucket, 1, 0));
        assertFalse(bucket.take(1099));
        assertEquals(1, drain(bucket, 1, 1100));
    }

    @Test
    void oversizedRequestPassesAndIsRepaid() {
        TokenBucket continuous = TokenBucket.ofNanos(100);
        assertTrue(continuous.take(1000, 0));
        assertFalse(continuous.take(1, 899));
        assertTrue(continuous.take(1, 900));
    }

    private static int drain(TokenBucket bucket, long cost, long nowNanos) {
        int taken = 0;
        while (taken < 100 && bucket.take(cost, nowNanos)) {
            taken++;
        }
        return taken;
    }
}
