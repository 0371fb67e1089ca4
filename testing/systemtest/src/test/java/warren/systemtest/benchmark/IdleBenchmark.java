// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.explore.Pause;

/// `./dev bench idle`: the traffic of an idle cluster of three nodes, compared with a cluster that
/// runs the previous release at the same time. It counts whole Ethernet frames in both directions.
@Tag("root")
final class IdleBenchmark {

    /// The rumours and first checks that follow a join are over after this time.
    private static final Duration SETTLING = Duration.ofSeconds(40);

    /// WireGuard renews each session once in this time.
    private static final Duration MEASURED = Duration.ofMinutes(2);

    /// Allows for the jitter of gossip's timers.
    private static final double LIMIT = 1.05;

    @AutoClose private final Lan currentLan = new Lan(8);
    @AutoClose private final Lan previousLan = new Lan(9);

    @Test
    @Timeout(900)
    void idleTrafficHasNotGrown() {
        List<WarrenNode> previous =
                cluster(previousLan, Fixtures.path("old-release", Fixtures.LAST_RELEASE));
        List<WarrenNode> current = cluster(currentLan, Dist.launcher());
        Pause.of(SETTLING);

        long previousBefore = bytes(previous);
        long currentBefore = bytes(current);
        Pause.of(MEASURED);
        double nodeSeconds = 3.0 * MEASURED.toSeconds();
        double previousRate = (bytes(previous) - previousBefore) / nodeSeconds;
        double currentRate = (bytes(current) - currentBefore) / nodeSeconds;

        System.out.printf(
                Locale.ROOT,
                "an idle node sends and receives %.0f B/s, and %.0f B/s with %s: ratio %.2f%n",
                currentRate,
                previousRate,
                Fixtures.LAST_RELEASE,
                currentRate / previousRate);
        assertTrue(currentRate <= LIMIT * previousRate, "idle traffic has grown");
    }

    private static List<WarrenNode> cluster(Lan lan, String launcher) {
        List<WarrenNode> nodes =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(i -> new WarrenNode(lan.machine("n" + i, i), launcher))
                        .toList();
        nodes.getFirst().init();
        nodes.stream().skip(1).forEach(node -> node.join(nodes.getFirst()));
        nodes.forEach(node -> node.awaitAlivePeers(2));
        return nodes;
    }

    private static long bytes(List<WarrenNode> nodes) {
        String sum = "awk '$1 == \"eth0:\" { print $2 + $10 }' /proc/net/dev";
        return nodes.stream().mapToLong(it -> Long.parseLong(it.machine().sh(sum).strip())).sum();
    }
}
