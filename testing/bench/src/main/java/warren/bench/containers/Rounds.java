// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import warren.bench.tunnel.Spread;
import warren.bench.tunnel.Table;

/// The measurements between two hosts. Speed is measured in many short turns, so that the setups
/// of one ratio meet the same background load. CPU time needs longer streams.
record Rounds(TwoHosts hosts, List<Turn> turns, List<TwoHosts.Stream> streams) {
    /// Long enough for a userspace tunnel to compile its packet path.
    private static final int WARM_UP_SECONDS = 5;

    private static final Duration REQUEST_TIME = Duration.ofMillis(40);

    /// How much to measure.
    ///
    /// @param turn the length of the TCP stream of each turn
    /// @param seconds the length of the stream of a round
    record Effort(int turns, Duration turn, int rounds, int seconds) {}

    record Turn(double gigabits, RequestResponse requests) {}

    static void warmUp(List<TwoHosts> all, int seconds) {
        for (TwoHosts hosts : all) {
            hosts.awaitPath();
            hosts.useCubic();
            var _ = hosts.stream(WARM_UP_SECONDS);
            var _ = hosts.gigabits(Duration.ofSeconds(seconds));
            var _ = hosts.requests(Duration.ofSeconds(seconds));
        }
    }

    /// Measures all hosts in each turn and each round, in an order that rotates.
    static List<Rounds> measure(List<TwoHosts> all, Effort effort) {
        List<Rounds> figures =
                all.stream()
                        .map(it -> new Rounds(it, new ArrayList<>(), new ArrayList<>()))
                        .toList();
        rotate(
                figures,
                effort.turns,
                it ->
                        it.turns.add(
                                new Turn(
                                        it.hosts.gigabits(effort.turn),
                                        it.hosts.requests(REQUEST_TIME))));
        rotate(figures, effort.rounds, it -> it.streams.add(it.hosts.stream(effort.seconds)));
        return figures;
    }

    private static void rotate(List<Rounds> figures, int times, Consumer<Rounds> measurement) {
        List<Rounds> order = new ArrayList<>(figures);
        for (int i = 0; i < times; i++) {
            order.forEach(measurement);
            Collections.rotate(order, 1);
        }
    }

    static void print(List<Rounds> figures) {
        print(figures, "One TCP stream, Gbit/s", it -> values(it.turns, Turn::gigabits));
        print(
                figures,
                "Request/response, microseconds",
                it -> values(it.turns, turn -> turn.requests.latency()));
        print(
                figures,
                "Connections per second",
                it -> values(it.turns, turn -> turn.requests.connections()));
        print(figures, "CPU, s/GB", it -> values(it.streams, TwoHosts.Stream::cpu));
        for (Rounds each : figures) {
            if (each.hosts.between() != null) {
                System.out.printf(
                        "%s: CPU of an end's tunnel %s s/GB, of what forwards %s%n",
                        each.hosts.name(),
                        text(values(each.streams, stream -> stream.ends() / 2)),
                        text(values(each.streams, TwoHosts.Stream::middle)));
            }
        }
    }

    private static void print(
            List<Rounds> figures, String title, Function<Rounds, List<Double>> figure) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(title, "median (quartiles)", "ratio to the first"));
        List<Double> first = figure.apply(figures.getFirst());
        for (Rounds each : figures) {
            List<Double> own = figure.apply(each);
            List<Double> ratios =
                    IntStream.range(0, own.size())
                            .mapToObj(i -> own.get(i) / first.get(i))
                            .toList();
            rows.add(List.of(each.hosts.name(), text(own), text(ratios)));
        }
        System.out.println(Table.of(rows));
    }

    private static <T> List<Double> values(List<T> samples, Function<T, Double> figure) {
        return samples.stream().map(figure).toList();
    }

    private static String text(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        int quarter = sorted.size() / 4;
        return "%s (%s to %s)"
                .formatted(
                        Table.number(Objects.requireNonNull(Spread.of(values)).median()),
                        Table.number(sorted.get(quarter)),
                        Table.number(sorted.reversed().get(quarter)));
    }
}
