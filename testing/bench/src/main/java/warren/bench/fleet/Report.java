// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import warren.bench.tunnel.Table;

/// The results, with a column for each cluster size. Each row is also printed at once, since a run
/// takes minutes.
final class Report {
    private final List<List<String>> rows = new ArrayList<>();

    Report(List<Integer> sizes) {
        add("Members", sizes.stream().map(Object::toString).toList(), "Target");
    }

    <T> void figure(String name, List<T> results, ToDoubleFunction<T> value) {
        add(name, cells(results, value), "");
    }

    /// @param limit what the figure must not exceed; null if it has no target
    <T> void figure(
            String name, List<T> results, ToDoubleFunction<T> value, @Nullable Integer limit) {
        if (limit == null) {
            figure(name, results, value);
            return;
        }
        boolean met = results.stream().mapToDouble(value).allMatch(it -> it <= limit);
        add(name, cells(results, value), limit + (met ? " met" : " MISSED"));
    }

    private static <T> List<String> cells(List<T> results, ToDoubleFunction<T> value) {
        return results.stream()
                .mapToDouble(value)
                .mapToObj(it -> it == Math.rint(it) ? Long.toString((long) it) : Table.number(it))
                .toList();
    }

    private void add(String name, List<String> cells, String target) {
        List<String> row = new ArrayList<>(List.of(name));
        row.addAll(cells);
        row.add(target);
        rows.add(row);
        System.err.println(String.join("  ", row));
    }

    String table() {
        return Table.of(rows);
    }
}
