// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import warren.bench.tunnel.Spread;
import warren.control.DetachRequest;
import warren.lab.WarrenNode;

/// Times the commands whose cost may grow with the cluster. The clusters take turns, so that other
/// load on the machine affects them alike.
final class CommandTimes {
    private static final int WARM_UP_ROUNDS = 2;
    private static final int ROUNDS = 15;
    private static final int MAX_RATIO = 2;

    /// That command asks every member, so its time grows with the cluster.
    private static final int MAX_CONNECTIONS_MILLIS = 5000;

    private CommandTimes() {}

    /// @param testbeds the first is the reference
    static void measure(List<Testbed> testbeds, Report report) {
        testbeds.forEach(testbed -> testbed.node.machine().sh("ip netns add c"));
        measure(testbeds, report, _ -> {}, "status");
        measure(testbeds, report, _ -> {}, "peers");
        List<Double> connections = medians(testbeds, _ -> {}, "connections");
        report.figure("warren connections, ms", connections, it -> it, MAX_CONNECTIONS_MILLIS);
        Consumer<WarrenNode> detach = node -> node.ask(it -> it.detach(new DetachRequest("c")));
        measure(testbeds, report, detach, "attach", "c", "--netns", "/run/netns/c");
    }

    private static void measure(
            List<Testbed> testbeds, Report report, Consumer<WarrenNode> undo, String... command) {
        List<Double> medians = medians(testbeds, undo, command);
        report.figure("warren " + command[0] + ", ms", medians, it -> it);
        report.figure("  ratio to two members", medians, it -> it / medians.getFirst(), MAX_RATIO);
    }

    private static List<Double> medians(
            List<Testbed> testbeds, Consumer<WarrenNode> undo, String... command) {
        List<List<Double>> millis = new ArrayList<>();
        testbeds.forEach(_ -> millis.add(new ArrayList<>()));
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            for (int i = 0; i < testbeds.size(); i++) {
                WarrenNode node = testbeds.get(i).node;
                long startNanos = System.nanoTime();
                String out = node.warren(command).orFail().out();
                if (out.contains("incomplete: ")) {
                    throw new IllegalStateException(out.lines().toList().getLast());
                }
                if (round >= 0) {
                    millis.get(i).add((System.nanoTime() - startNanos) / 1e6);
                }
                undo.accept(node);
            }
        }
        return millis.stream().map(it -> Objects.requireNonNull(Spread.of(it)).median()).toList();
    }
}
