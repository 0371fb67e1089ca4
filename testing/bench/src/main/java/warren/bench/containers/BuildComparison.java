// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// The throughput of this build as a ratio to an earlier build's, precise enough to show a
/// difference of a few percent.
final class BuildComparison {
    /// Consecutive turns meet the same background load, so the interval comes from batches of
    /// turns.
    private static final int BATCHES = 20;

    /// Student's t for 95% and 19 degrees of freedom.
    private static final double T_95 = 2.093;

    private BuildComparison() {}

    /// @param copies of the earlier build and of this build, alternating
    static String measure(List<TwoHosts> copies, Rounds.Effort effort) {
        int turns = Math.ceilDiv(effort.turns(), BATCHES);
        List<Integer> order = new ArrayList<>(IntStream.range(0, copies.size()).boxed().toList());
        double[] means = new double[copies.size()];
        double[] ratios = new double[BATCHES];
        for (int batch = 0; batch < BATCHES; batch++) {
            double[] builds = new double[2];
            for (int turn = 0; turn < turns; turn++) {
                Collections.shuffle(order);
                for (int copy : order) {
                    double gigabits = copies.get(copy).gigabits(effort.turn());
                    builds[copy % 2] += gigabits;
                    means[copy] += gigabits / turns / BATCHES;
                }
            }
            ratios[batch] = builds[1] / builds[0];
        }
        StringBuilder text = new StringBuilder();
        for (int copy = 0; copy < means.length; copy++) {
            text.append("%.3f Gbit/s  %s%n".formatted(means[copy], copies.get(copy).name()));
        }
        return text + "ratio to the earlier build: " + interval(ratios);
    }

    /// The geometric mean of the batches' ratios, and its 95% confidence interval.
    static String interval(double[] ratios) {
        double[] logs = Arrays.stream(ratios).map(Math::log).toArray();
        double mean = Arrays.stream(logs).sum() / BATCHES;
        double squares = Arrays.stream(logs).map(it -> Math.pow(it - mean, 2)).sum();
        double margin = T_95 * Math.sqrt(squares / (BATCHES - 1) / BATCHES);
        return String.format(
                Locale.ROOT,
                "%.3f (%.3f to %.3f)",
                Math.exp(mean),
                Math.exp(mean - margin),
                Math.exp(mean + margin));
    }
}
