// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import warren.control.AttachRequest;
import warren.control.DetachRequest;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// `./dev bench attach`: the time to attach the 500th container, compared with the 10th on another
/// node. The calls on a node follow each other directly, so they also wait for the passes that
/// earlier ones have caused.
@Tag("root")
final class AttachBenchmark {
    private static final int FEW = 10;
    private static final int MANY = 500;
    private static final int ROUNDS = 4;
    private static final int CALLS = 15;

    @Test
    @Timeout(3600)
    void attach() {
        try (Lan lan = new Lan()) {
            WarrenNode few = node(lan, "few", 1, FEW);
            WarrenNode many = node(lan, "many", 2, MANY);
            for (int i = FEW; i < MANY; i++) { // so that both JVMs are equally warm
                attach(few, FEW);
                detach(few, FEW);
            }
            List<Double> tenth = new ArrayList<>();
            List<Double> last = new ArrayList<>();
            for (int i = 0; i < ROUNDS; i++) {
                measure(few, FEW, tenth);
                measure(many, MANY, last);
            }
            print("median", median(tenth), median(last));
            print("mean", mean(tenth), mean(last));
        }
    }

    /// A node with `count` namespaces, of which all but the last are attached.
    private static WarrenNode node(Lan lan, String name, int number, int count) {
        WarrenNode node = Dist.node(lan, name, number);
        node.init();
        for (int i = 1; i <= count; i++) {
            node.machine().sh("ip netns add c" + i);
            if (i < count) {
                attach(node, i);
            }
        }
        return node;
    }

    private static void measure(WarrenNode node, int container, List<Double> millis) {
        for (int i = 0; i < CALLS; i++) {
            long start = System.nanoTime();
            attach(node, container);
            millis.add((System.nanoTime() - start) / 1e6);
            detach(node, container);
        }
    }

    private static void attach(WarrenNode node, int container) {
        String name = "c" + container;
        node.ask(agent -> agent.attach(new AttachRequest(name, "/run/netns/" + name, null, null)));
    }

    private static void detach(WarrenNode node, int container) {
        node.ask(agent -> agent.detach(new DetachRequest("c" + container)));
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private static double mean(List<Double> values) {
        return values.stream().mapToDouble(it -> it).average().orElseThrow();
    }

    private static void print(String what, double few, double many) {
        System.out.printf(
                "attach, %s: %dth %.0f ms, %dth %.0f ms, ratio %.2f%n",
                what, FEW, few, MANY, many, many / few);
    }
}
