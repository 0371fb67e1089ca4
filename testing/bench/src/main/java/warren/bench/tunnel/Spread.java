// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The minimum, median and maximum over several rounds.
///
/// @param rounds the number of rounds with a value
public record Spread(double min, double median, double max, int rounds) {
    /// Returns null if there are no values. For an even number of values, the median is the mean of
    /// the two in the middle.
    public static @Nullable Spread of(List<Double> values) {
        if (values.isEmpty()) {
            return null;
        }
        double[] sorted = values.stream().mapToDouble(Double::doubleValue).toArray();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        double median =
                sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Spread(sorted[0], median, sorted[sorted.length - 1], sorted.length);
    }

    /// The spread of ours / theirs. Each ratio is computed within one round. Rounds are skipped if
    /// either value is missing or theirs is 0.
    ///
    /// @param ours values by round
    /// @param theirs values by round
    public static @Nullable Spread ofRatios(
            Map<Integer, Double> ours, Map<Integer, Double> theirs) {
        return of(
                ours.entrySet().stream()
                        .filter(entry -> theirs.getOrDefault(entry.getKey(), 0.0) != 0)
                        .map(entry -> entry.getValue() / theirs.getOrDefault(entry.getKey(), 0.0))
                        .toList());
    }
}
