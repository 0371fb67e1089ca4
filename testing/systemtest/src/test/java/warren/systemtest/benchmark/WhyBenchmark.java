// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import warren.lab.WarrenNode;
import warren.systemtest.explore.ScriptedCluster;

/// `./dev bench why`: the time of a healthy `warren why`, compared with `warren status` on the same
/// node. The commands alternate, so that other load on the machine affects both alike.
@Tag("root")
final class WhyBenchmark {
    private static final int ROUNDS = 15;
    private static final double LIMIT_MILLIS = 1000;
    private static final String CLUSTER =
            """
            node alder public; node birch public; node cedar public
            attach alder client; attach birch db
            attach alder web1 service=web; attach birch web2 service=web; attach cedar web3 service=web
            """;

    @Test
    @Timeout(900)
    void why() {
        try (ScriptedCluster cluster = new ScriptedCluster()) {
            cluster.perform(CLUSTER);
            cluster.settle();
            WarrenNode own = cluster.node("alder");
            WarrenNode third = cluster.node("cedar");
            own.awaitHealthy();
            third.awaitHealthy();
            List<Double> differences =
                    List.of(
                            compare("on the client's node", own, "db:7000"),
                            compare("on a third node", third, "db:7000"),
                            compare("with three replicas", own, "web:7000"));
            assertTrue(
                    Collections.max(differences) <= LIMIT_MILLIS,
                    "why takes over a second longer than status");
        }
    }

    /// Prints a row, and returns the difference of the medians in milliseconds.
    private static double compare(String row, WarrenNode node, String target) {
        List<Double> statusTimes = new ArrayList<>();
        List<Double> whyTimes = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            statusTimes.add(millis(node, "status"));
            whyTimes.add(millis(node, "why", "client", target));
        }
        double status = median(statusTimes);
        double why = median(whyTimes);
        System.out.printf(
                Locale.ROOT,
                "why %s: median %.0f ms, status %.0f ms, difference %+.0f ms, ratio %.2f%n",
                row,
                why,
                status,
                why - status,
                why / status);
        return why - status;
    }

    private static double millis(WarrenNode node, String... command) {
        Stopwatch watch = new Stopwatch();
        node.warren(command).orFail();
        return 1000 * watch.seconds();
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
