// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import warren.lab.ProcessCost;
import warren.lab.WarrenNode;

/// The rows of a benchmark, each printed as its median and range.
final class Samples {
    private final Map<String, List<Double>> samples = new LinkedHashMap<>();

    void add(String row, double value) {
        samples.computeIfAbsent(row, _ -> new ArrayList<>()).add(value);
    }

    double median(String row) {
        return median(samples.get(row).stream().sorted().toList());
    }

    private static double median(List<Double> sorted) {
        return sorted.get(sorted.size() / 2);
    }

    void print() {
        samples.forEach(Samples::print);
    }

    private static void print(String row, List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        System.out.printf(
                Locale.ROOT,
                "%-36s median %7.1f (%.1f to %.1f)%n",
                row,
                median(sorted),
                sorted.getFirst(),
                sorted.getLast());
    }

    static double residentMebibytes(WarrenNode node) {
        return ProcessCost.number(node.agent().pid(), "status", "VmRSS") / 1024.0;
    }
}
