// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Shortens a failing scenario by delta debugging: it removes runs of steps, halving their length,
/// and keeps each removal after which the scenario still fails.
final class Reducer {
    private Reducer() {}

    /// @param steps the last one, at which the scenario failed, is always kept
    /// @param budget the most calls of `fails`, each of which can take minutes
    static List<Step> reduce(
            Release tested, List<Step> steps, int budget, Predicate<List<Step>> fails) {
        List<Step> best = steps;
        Set<List<Step>> tried = new HashSet<>();
        for (int run = Integer.highestOneBit(Math.max(1, steps.size() / 3)); run > 0; run /= 2) {
            for (int end = best.size() - 1;
                    end > 0 && tried.size() < budget;
                    end = Math.min(end - run, best.size() - 1)) {
                List<Step> rest = new ArrayList<>(best);
                rest.subList(Math.max(0, end - run), end).clear();
                List<Step> candidate = Preconditions.prune(tested, rest);
                if (!candidate.isEmpty()
                        && candidate.getLast().equals(steps.getLast())
                        && tried.add(candidate)
                        && fails.test(candidate)) {
                    best = candidate;
                }
            }
        }
        return best;
    }
}
