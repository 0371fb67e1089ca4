// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// How often each exception applied in all checks of a run. Thread-safe.
final class Tally {
    private final Map<Exemption, Integer> counts = new EnumMap<>(Exemption.class);
    private int checks;
    private int pairs;
    private int verdicts;

    synchronized void addVerdicts(int compared) {
        verdicts += compared;
    }

    synchronized void addCheck(int checkedPairs, Exemptions exemptions) {
        checks++;
        pairs += checkedPairs;
        exemptions.list().forEach(it -> counts.merge(it, 1, Integer::sum));
    }

    @Override
    public synchronized String toString() {
        return "exceptions applied (checks: %d, pairs: %d, verdicts of why: %d)"
                        .formatted(checks, pairs, verdicts)
                + Stream.of(Exemption.values())
                        .map(it -> "\n%6d %s".formatted(counts.getOrDefault(it, 0), Labels.of(it)))
                        .collect(Collectors.joining());
    }
}
