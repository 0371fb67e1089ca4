// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import warren.lab.Lan;
import warren.lab.WarrenNode;

/// `./dev bench wide`: every feature through each of its interfaces, at a usual size and at about
/// ten times that. Each size has a cluster of its own.
@Tag("root")
@Timeout(3600)
final class WideBenchmark {
    @AutoClose("print")
    private final Costs costs = new Costs();

    @Test
    void docker() throws IOException {
        for (int containers : sizes(10, 100)) {
            try (var part = new DockerCosts(costs, containers)) {
                part.measure();
            }
        }
    }

    @Test
    void interfaces() throws IOException {
        for (int containers : sizes(30, 300)) {
            try (var part = new InterfaceCosts(costs, containers)) {
                part.measure();
            }
        }
    }

    @Test
    void rules() throws IOException {
        for (int replicas : sizes(8, 64)) {
            try (var part = new RuleCosts(costs, replicas)) {
                part.measure();
            }
        }
    }

    @Test
    void access() throws IOException {
        for (int containers : sizes(30, 300)) {
            try (var part = new AccessCosts(costs, containers)) {
                part.measure();
            }
        }
    }

    @Test
    void traffic() throws IOException {
        for (int containers : sizes(30, 300)) {
            try (var part = new TrafficCosts(costs, containers)) {
                part.measure();
            }
        }
    }

    @Test
    void stable() throws IOException {
        for (int clients : sizes(30, 300)) {
            try (var part = new StableCosts(costs, clients)) {
                part.measure();
            }
        }
    }

    @Test
    void discovery() throws IOException {
        for (int containers : sizes(500, SavedContainers.COUNT)) {
            try (Lan lan = new Lan()) {
                WarrenNode node = DiscoveryBenchmark.servingNode(lan, containers);
                costs.add(
                        "Discovery: list",
                        containers,
                        Costs.measure(node, 0, 16, _ -> DiscoveryBenchmark.listMillis(node)));
                costs.add("Discovery: RSS, MiB", containers, Samples.residentMebibytes(node));
            }
        }
    }

    /// `-Dwarren.size=N` selects one size, as for a profile.
    private static List<Integer> sizes(int usual, int large) {
        Integer only = Integer.getInteger("warren.size");
        return only == null ? List.of(usual, large) : List.of(only);
    }
}
