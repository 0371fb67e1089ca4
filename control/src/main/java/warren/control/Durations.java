// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.math.BigInteger;
import java.time.Duration;

/// Parses durations in settings and options.
public final class Durations {
    /// The longest duration. Adding it to a time in nanoseconds does not overflow.
    public static final Duration MAX = Duration.ofDays(3650);

    private Durations() {}

    /// Parses a positive whole number followed by `s`, `m`, `h` or `d`, up to [#MAX].
    ///
    /// @throws IllegalArgumentException saying what was expected
    public static Duration parse(String text) {
        if (!text.matches("[0-9]+[smhd]")) {
            throw new IllegalArgumentException("expected a duration such as 90s, 15m, 1h or 30d");
        }
        int last = text.length() - 1;
        Duration unit =
                switch (text.charAt(last)) {
                    case 's' -> Duration.ofSeconds(1);
                    case 'm' -> Duration.ofMinutes(1);
                    case 'h' -> Duration.ofHours(1);
                    default -> Duration.ofDays(1);
                };
        BigInteger count = new BigInteger(text.substring(0, last));
        if (count.signum() == 0) {
            throw new IllegalArgumentException("expected a duration greater than zero");
        }
        if (count.compareTo(BigInteger.valueOf(MAX.dividedBy(unit))) > 0) {
            throw new IllegalArgumentException("expected at most " + MAX.toDays() + "d");
        }
        return unit.multipliedBy(count.longValue());
    }
}
