// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import warren.bench.tunnel.Spread;
import warren.bench.tunnel.Table;

/// The measurements between two hosts, by round.
record Rounds(TwoHosts hosts, List<Sample> samples) {
    /// Long enough for a userspace tunnel to compile its packet path.
    private static final int WARM_UP_SECONDS = 5;

    record Sample(TwoHosts.Stream stream, RequestResponse requests) {}

    static void warmUp(List<TwoHosts> all, int seconds) {
        for (TwoHosts hosts : all) {
            hosts.awaitPing();
            hosts.useCubic();
            var _ = hosts.stream(WARM_UP_SECONDS);
            var _ = hosts.requests(Duration.ofSeconds(seconds));
        }
    }

    /// Measures all hosts in each round, in an order that rotates.
    static List<Rounds> measure(List<TwoHosts> all, int rounds, int seconds) {
        Duration requests = Duration.ofSeconds(seconds).dividedBy(4);
        List<Rounds> figures = all.stream().map(it -> new Rounds(it, new ArrayList<>())).toList();
        List<Rounds> order = new ArrayList<>(figures);
        for (int round = 0; round < rounds; round++) {
            for (Rounds each : order) {
                each.samples.add(
                        new Sample(each.hosts.stream(seconds), each.hosts.requests(requests)));
            }
            Collections.rotate(order, 1);
        }
        return figures;
    }

    static void print(List<Rounds> figures) {
        print(figures, "One TCP stream, Gbit/s", sample -> sample.stream.gigabits());
        print(figures, "CPU, s/GB", sample -> sample.stream.cpu());
        print(figures, "Request/response, microseconds", sample -> sample.requests.latency());
        print(figures, "Connections per second", sample -> sample.requests.connections());
        for (Rounds each : figures) {
            if (each.hosts.between() != null) {
                System.out.printf(
                        "%s: CPU of an end's tunnel %s s/GB, of what forwards %s%n",
                        each.hosts.name(),
                        text(each.spread(sample -> sample.stream.ends() / 2)),
                        text(each.spread(sample -> sample.stream.middle())));
            }
        }
    }

    private static void print(List<Rounds> figures, String title, ToDoubleFunction<Sample> figure) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(title, "median (range)", "ratio to the first"));
        Map<Integer, Double> first = figures.getFirst().values(figure);
        for (Rounds each : figures) {
            rows.add(
                    List.of(
                            each.hosts.name(),
                            text(each.spread(figure)),
                            text(Spread.ofRatios(each.values(figure), first))));
        }
        System.out.println(Table.of(rows));
    }

    private Map<Integer, Double> values(ToDoubleFunction<Sample> figure) {
        Map<Integer, Double> values = new LinkedHashMap<>();
        samples.forEach(sample -> values.put(values.size(), figure.applyAsDouble(sample)));
        return values;
    }

    private @Nullable Spread spread(ToDoubleFunction<Sample> figure) {
        return Spread.of(List.copyOf(values(figure).values()));
    }

    private static String text(@Nullable Spread spread) {
        return spread == null
                ? "-"
                : String.format(
                        Locale.ROOT,
                        "%s (%s to %s)",
                        Table.number(spread.median()),
                        Table.number(spread.min()),
                        Table.number(spread.max()));
    }
}
