// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import warren.lab.ProcessCost;
import warren.lab.WarrenNode;
import warren.systemtest.explore.Pause;

/// The rows of `./dev bench wide`. Each row has one value for each size, and is printed with the
/// growth between the sizes.
final class Costs {
    /// What one operation costs, in milliseconds.
    ///
    /// @param cpu of the agent and of the programs that it runs
    record Cost(double wall, double cpu) {}

    /// Performs an operation once.
    interface Operation {
        /// @return the milliseconds that the caller has waited
        double run(int round) throws IOException;
    }

    private final Map<String, Map<Integer, Double>> rows = new LinkedHashMap<>();

    void add(String row, int size, double value) {
        rows.computeIfAbsent(row, _ -> new TreeMap<>()).put(size, value);
        System.out.printf(Locale.ROOT, "measured at %d: %s: %.2f%n", size, row, value);
    }

    void add(String row, int size, Cost cost) {
        add(row + ", ms", size, cost.wall);
        add(row + ", agent's CPU, ms", size, cost.cpu);
    }

    /// Repeats an operation after one round of warm-up. The result is the mean of the middle half
    /// of the rounds, which leaves out the agent's periodic work.
    ///
    /// @param idleShare [Idle#typical], which is subtracted
    static Cost measure(WarrenNode node, double idleShare, int rounds, Operation operation)
            throws IOException {
        return measureInTurns(node, idleShare, rounds, List.of(operation)).getFirst();
    }

    /// Like [#measure], for operations whose results are compared. They take turns, because the
    /// machine's speed drifts.
    static List<Cost> measureInTurns(
            WarrenNode node, double idleShare, int rounds, List<Operation> operations)
            throws IOException {
        List<List<Cost>> all = new ArrayList<>();
        for (Operation operation : operations) {
            operation.run(0);
            all.add(new ArrayList<>());
        }
        long pid = node.agent().pid();
        for (int round = 1; round <= rounds; round++) {
            for (int i = 0; i < operations.size(); i++) {
                Stopwatch watch = new Stopwatch();
                double before = ProcessCost.cpuSecondsWithChildren(pid);
                double wall = operations.get(i).run(round);
                double cpu = ProcessCost.cpuSecondsWithChildren(pid) - before;
                all.get(i).add(new Cost(wall, 1000 * (cpu - idleShare * watch.seconds())));
            }
        }
        return all.stream().map(Costs::summary).toList();
    }

    private static Cost summary(List<Cost> rounds) {
        return new Cost(
                middleMean(rounds.stream().map(Cost::wall).toList()),
                Math.max(0, middleMean(rounds.stream().map(Cost::cpu).toList())));
    }

    static double middleMean(List<Double> values) {
        int quarter = values.size() / 4;
        return values.stream()
                .sorted()
                .skip(quarter)
                .limit(values.size() - 2L * quarter)
                .mapToDouble(it -> it)
                .average()
                .orElseThrow();
    }

    /// The share of a core that an idle agent uses.
    ///
    /// @param mean including the periodic passes
    /// @param typical without them, like the result of [#measure]
    record Idle(double mean, double typical) {}

    /// Waits until the work of starting containers has ended, and then measures two periods of the
    /// agent's full passes.
    static Idle idle(WarrenNode node) {
        Pause.of(Duration.ofSeconds(35));
        long pid = node.agent().pid();
        List<Double> shares = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            double before = ProcessCost.cpuSecondsWithChildren(pid);
            Pause.of(Duration.ofSeconds(5));
            shares.add((ProcessCost.cpuSecondsWithChildren(pid) - before) / 5);
        }
        return new Idle(
                shares.stream().mapToDouble(it -> it).average().orElseThrow(), middleMean(shares));
    }

    /// Waits for the passes that a change causes, whose delay grows with the node's containers.
    static void settle(int containers) {
        Pause.of(Duration.ofMillis(1000 + 11L * containers));
    }

    static double millis(Runnable work) {
        Stopwatch watch = new Stopwatch();
        work.run();
        return 1000 * watch.seconds();
    }

    void print() {
        rows.forEach(
                (row, values) -> {
                    StringBuilder line = new StringBuilder("%-58s".formatted(row));
                    values.forEach(
                            (size, value) ->
                                    line.append(
                                            String.format(Locale.ROOT, "%6d: %9.2f", size, value)));
                    List<Double> all = List.copyOf(values.values());
                    if (all.size() > 1 && all.getFirst() > 0) {
                        line.append(
                                String.format(
                                        Locale.ROOT,
                                        "  growth %5.2f",
                                        all.getLast() / all.getFirst()));
                    }
                    System.out.println(line);
                });
    }
}
