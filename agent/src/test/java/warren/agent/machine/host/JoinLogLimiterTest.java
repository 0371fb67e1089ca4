// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.net.IpAddress;

class JoinLogLimiterTest {
    private static final IpAddress NOISY = IpAddress.parse("192.0.2.1");
    private static final int MINUTE_MILLIS = 60_000;

    private final JoinLogLimiter limiter = new JoinLogLimiter();

    /// Reports a failure every millisecond for a minute, and returns how many are logged.
    private long flood(IntFunction<IpAddress> source) {
        return IntStream.rangeClosed(0, MINUTE_MILLIS)
                .filter(i -> limiter.allows(source.apply(i), "evicted", MILLISECONDS.toNanos(i)))
                .count();
    }

    @Test
    void aRepeatedFailureHidesNoOtherSourceOrReason() {
        flood(_ -> NOISY);

        long now = MILLISECONDS.toNanos(MINUTE_MILLIS);
        assertTrue(limiter.allows(IpAddress.parse("192.0.2.2"), "evicted", now));
        assertTrue(limiter.allows(NOISY, "wrong secret", now));
    }

    @Test
    void aRepeatedFailureIsLoggedOncePerMinuteAfterABurst() {
        assertEquals(5 + 1, flood(_ -> NOISY));
    }

    @Test
    void manySourcesShareOneLinePerSecondAfterABurst() {
        assertEquals(60 + 60, flood(i -> IpAddress.parse("10.0." + i / 256 + "." + i % 256)));
    }
}
