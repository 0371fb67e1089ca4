// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The results of [RecoveryBenchmark]. A selected promise without a result is a miss. Thread-safe.
public final class RecoveryTable {
    private static final String ROW = "%-32s %-15s %-17s %9s  %s";

    private final List<Promise> selected;
    private final Consumer<String> progress;
    private final Map<Promise, Double> measured = new EnumMap<>(Promise.class);

    /// @param regex selects the promises in whose label it is found
    public RecoveryTable(String regex, Consumer<String> progress) {
        this.progress = progress;
        Pattern pattern = Pattern.compile(regex);
        List<Promise> all = List.of(Promise.values());
        selected = all.stream().filter(it -> pattern.matcher(it.label()).find()).toList();
        if (selected.isEmpty()) {
            throw new IllegalArgumentException(
                    regex + " matches none of " + all.stream().map(Promise::label).toList());
        }
    }

    boolean selects(Promise promise) {
        return selected.contains(promise);
    }

    public synchronized void add(Promise promise, double seconds) {
        if (selects(promise)) {
            measured.put(promise, seconds);
            progress.accept(row(promise));
        }
    }

    /// Counts the promises as missed, even those that the trial had measured before it failed.
    synchronized void reportFailure(List<Promise> promises, Throwable cause) {
        promises.forEach(measured::remove);
        progress.accept(promises.stream().map(Promise::label).toList() + " failed: " + cause);
    }

    public synchronized List<String> misses() {
        return selected.stream().filter(it -> !isKept(it)).map(Promise::label).toList();
    }

    private boolean isKept(Promise promise) {
        Double seconds = measured.get(promise);
        return seconds != null && promise.isKeptBy(seconds);
    }

    private String row(Promise promise) {
        Double seconds = measured.get(promise);
        String value =
                seconds == null ? "no result" : String.format(Locale.ROOT, "%.2f s", seconds);
        return ROW.formatted(
                promise.label(),
                promise.page,
                promise.figure(),
                value,
                isKept(promise) ? "ok" : "MISSED");
    }

    @Override
    public synchronized String toString() {
        return ROW.formatted("EVENT", "PAGE", "PROMISE", "MEASURED", "RESULT")
                + selected.stream().map(it -> "\n" + row(it)).collect(Collectors.joining());
    }
}
