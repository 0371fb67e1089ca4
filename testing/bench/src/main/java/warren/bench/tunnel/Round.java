// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import warren.lab.LabException;
import warren.lab.Resources;

/// Measures every contender once. Each gets new machines. Each test then runs on all of them in
/// turn, while the others wait. A failed test is reported on `err`, and its results are missing.
final class Round {
    private final int number;
    private final Options options;
    private final Path logs;
    private final PrintStream err;
    private final Map<String, Pair> pairs = new LinkedHashMap<>();

    private Round(int number, Options options, Path logs, PrintStream err) {
        this.number = number;
        this.options = options;
        this.logs = logs;
        this.err = err;
    }

    static void of(
            List<Contender> inTurn,
            int number,
            Options options,
            Path logs,
            PrintStream err,
            Results results) {
        Round round = new Round(number, options, logs, err);
        try {
            inTurn.forEach(round::open);
            for (Pair.Test test : EnumSet.complementOf(EnumSet.of(Pair.Test.RAMP))) {
                round.err.println("round %d: %s".formatted(number, test.title));
                round.pairs.forEach((name, pair) -> round.run(test, name, pair));
            }
            round.pairs.forEach(
                    (name, pair) -> {
                        results.add(name, number, pair.figures());
                        results.addRamp(name, pair.ramp());
                    });
        } finally {
            Resources.closeAll(round.pairs.values());
        }
    }

    private void open(Contender contender) {
        Path log = logs.resolve(contender.name().replace(':', '-') + "-" + number);
        try {
            Pair pair = Pair.open(contender, options, log);
            pairs.put(contender.name(), pair);
            run(Pair.Test.RAMP, contender.name(), pair); // before it has been idle
        } catch (LabException e) {
            err.println("  " + e.getMessage());
        }
    }

    private void run(Pair.Test test, String name, Pair pair) {
        try {
            pair.run(test);
        } catch (LabException e) {
            err.println("  " + name + ", " + test.title + " failed: " + e.getMessage());
        }
    }
}
