// SPDX-License-Identifier: Apache-2.0
package warren.net.limit;

import java.time.Instant;
import java.time.InstantSource;

/// The highest counters that a node accepts from other members. A malicious member could set a
/// counter to any fixed maximum, and no later value could then exceed it. These ceilings rise with
/// the clock instead. They are 136 years ahead of it, so a wrong clock rejects no honest value.
public final class CounterCeiling {
    private static final long LEAD_SECONDS = 1L << 32;

    /// For classes that have not been given a clock. The ceilings then stay at their values for
    /// 1970, which admit every honest value until 2106 but do not rise.
    public static final InstantSource NO_CLOCK = InstantSource.fixed(Instant.EPOCH);

    private CounterCeiling() {}

    /// For a counter of events, such as a Lamport counter. Rises by one each second.
    public static long ofEvents(InstantSource clock) {
        return clock.instant().getEpochSecond() + LEAD_SECONDS;
    }

    /// For a version that is a time in milliseconds.
    public static long ofMillis(InstantSource clock) {
        return clock.millis() + 1000 * LEAD_SECONDS;
    }
}
