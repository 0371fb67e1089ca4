// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import warren.bench.tunnel.Table;

/// Where the CPU time of a TCP stream goes. Samples all CPUs, so it includes both ends.
final class Profile {
    private static final String FILE = "/run/perf.data";

    /// A prime frequency avoids lockstep with the timer tick.
    private static final String RECORD =
            "perf record -qNB -a -e cpu-clock -F 1999 -g --kernel-callchains -o " + FILE + " --";

    private static final Set<CpuCost> BUSY = EnumSet.complementOf(EnumSet.of(CpuCost.IDLE));

    private final TwoHosts hosts;
    private final Map<CpuCost, Double> seconds = new EnumMap<>(CpuCost.class);
    private double gigabytes;

    private Profile(TwoHosts hosts) {
        this.hosts = hosts;
    }

    /// Records all hosts in each round, in an order that rotates. Returns a table of the sums.
    static String measure(List<TwoHosts> all, int rounds, int seconds) {
        List<Profile> profiles = all.stream().map(Profile::new).toList();
        List<Profile> order = new ArrayList<>(profiles);
        for (int round = 0; round < rounds; round++) {
            order.forEach(profile -> profile.record(seconds));
            Collections.rotate(order, 1);
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("CPU, ms/GB (share)", profiles, profile -> profile.hosts.name()));
        for (CpuCost cost : BUSY) {
            rows.add(row(cost.title(), profiles, profile -> profile.text(Set.of(cost))));
        }
        rows.add(row("Total", profiles, profile -> profile.text(BUSY)));
        return Table.of(rows);
    }

    private static List<String> row(
            String title, List<Profile> profiles, Function<Profile, String> cell) {
        return Stream.concat(Stream.of(title), profiles.stream().map(cell)).toList();
    }

    private void record(int length) {
        hosts.startServer();
        gigabytes += hosts.runClient(RECORD, length).gigabytes();
        String script = hosts.a().sh("perf script -F period,ip,sym -i " + FILE);
        for (PerfSample sample : PerfSample.parse(script)) {
            seconds.merge(CpuCost.of(sample.stack()), sample.seconds(), Double::sum);
        }
    }

    private String text(Set<CpuCost> costs) {
        return String.format(
                Locale.ROOT,
                "%s (%.0f%%)",
                Table.number(1000 * sum(costs) / gigabytes),
                100 * sum(costs) / sum(BUSY));
    }

    private double sum(Set<CpuCost> costs) {
        return costs.stream().mapToDouble(cost -> seconds.getOrDefault(cost, 0.0)).sum();
    }
}
