// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses durations in settings and options.
public final class Durations {
    /// The longest duration. Adding it to a time in nanoseconds does not overflow.
    public static final Duration MAX = Duration.ofDays(3650);

    private static final String SYNTAX = "expected a duration such as 90s, 15m, 1h or 30d";
    private static final Pattern TERM = Pattern.compile(" *([0-9]+) *([a-z]+) *");

    private static final Pattern MINUTE_OR_MONTH = Pattern.compile("^ *[0-9]+ *M(?![A-Za-z])");

    private Durations() {}

    /// Parses whole numbers with units in descending order, such as `1h30m` or `1 Day`. The total
    /// must be positive and at most [#MAX]. `1M` is refused, because it may mean a month.
    ///
    /// @throws IllegalArgumentException saying what was expected
    public static Duration parse(String text) {
        if (MINUTE_OR_MONTH.matcher(text).find()) {
            throw new IllegalArgumentException(SYNTAX);
        }
        String lower = text.toLowerCase(Locale.ROOT);
        Matcher term = TERM.matcher(lower);
        BigInteger seconds = BigInteger.ZERO;
        long unit = Long.MAX_VALUE;
        do {
            if (!term.lookingAt() || unitSeconds(term.group(2)) >= unit) {
                throw new IllegalArgumentException(SYNTAX);
            }
            unit = unitSeconds(term.group(2));
            seconds = seconds.add(new BigInteger(term.group(1)).multiply(BigInteger.valueOf(unit)));
            term.region(term.end(), lower.length());
        } while (term.regionStart() < lower.length());
        if (seconds.signum() == 0) {
            throw new IllegalArgumentException("expected a duration greater than zero");
        }
        if (seconds.compareTo(BigInteger.valueOf(MAX.toSeconds())) > 0) {
            throw new IllegalArgumentException("expected at most " + MAX.toDays() + "d");
        }
        return Duration.ofSeconds(seconds.longValue());
    }

    private static long unitSeconds(String unit) {
        return switch (unit) {
            case "s", "sec", "secs", "second", "seconds" -> 1;
            case "m", "min", "mins", "minute", "minutes" -> 60;
            case "h", "hr", "hrs", "hour", "hours" -> 3600;
            case "d", "day", "days" -> 86_400;
            case "w", "week", "weeks" -> 604_800;
            default -> throw new IllegalArgumentException(SYNTAX);
        };
    }
}
