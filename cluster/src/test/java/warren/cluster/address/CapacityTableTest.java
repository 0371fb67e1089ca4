// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import warren.cluster.address.PlanCluster.Node;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.FastCurves;
import warren.cluster.node.OverlayNetwork;

/// Checks the manual's table for choosing `--network`. Nodes join one after another and start their
/// containers, until a request is refused.
@Tag("long")
@ExtendWith(FastCurves.class)
final class CapacityTableTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final List<Integer> CONTAINERS_PER_NODE = List.of(1, 10, 50);

    /// The table shows larger numbers as `1,000+`.
    private static final int MOST_NODES = 1000;

    static Stream<String> rows() throws IOException {
        return Files.readAllLines(Path.of("../docs/reference/networking.md")).stream()
                .filter(line -> line.matches("\\| /[0-9]+ .*"));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void rowMatchesSimulation(String row) {
        List<String> cells = Stream.of(row.split("\\|")).skip(1).map(String::strip).toList();
        OverlayNetwork overlay = OverlayNetwork.parse("10.0.0.0" + cells.getFirst().split(" ")[0]);
        assertNodes(overlay.common(), cells.subList(1, 4));
        if (overlay.separate() == null) {
            assertEquals(List.of("None", "", "", ""), cells.subList(4, 8));
        } else {
            ContainerNetwork isolated = new ContainerNetwork(overlay, 1);
            assertEquals("/" + isolated.prefix().length(), cells.get(4));
            assertNodes(isolated, cells.subList(5, 8));
        }
    }

    /// The table may round down by a tenth, because the positions of blocks are random.
    private static void assertNodes(ContainerNetwork network, List<String> cells) {
        for (int column = 0; column < cells.size(); column++) {
            if (column + 1 < cells.size() && cells.get(column + 1).endsWith("+")) {
                assertEquals(cells.get(column + 1), cells.get(column)); // fewer containers fit too
                continue;
            }
            int listed = Integer.parseInt(cells.get(column).replaceAll("[,+]", ""));
            int containers = CONTAINERS_PER_NODE.get(column);
            int simulated = nodesThatFit(network, containers);
            assertTrue(
                    listed <= simulated && listed >= simulated * 9 / 10,
                    "%s holds %d nodes with %d containers, not %d; seed %d"
                            .formatted(network, simulated, containers, listed, SEED));
        }
    }

    private static int nodesThatFit(ContainerNetwork network, int containers) {
        PlanCluster cluster = new PlanCluster(network.overlay(), SEED);
        int addresses = network.isCommon() ? containers + 1 : containers; // one for the node itself
        long claimed = 0;
        int nodes = 0;
        int nextPass = 0;
        while (nodes < MOST_NODES) {
            Node node = cluster.join();
            if (!node.startQuickly(network, addresses)) {
                break;
            }
            nodes++;
            claimed += node.claimed();
            // Real nodes react to every claim, which would take this test hours. No block shrinks
            // in the common network, or while half of an isolated one is free.
            if (!network.isCommon() && claimed > network.size() / 2 && nodes >= nextPass) {
                cluster.pass(
                        cluster.nodes().stream().filter(it -> it.claimed() > addresses).toList());
                nextPass = nodes + nodes / 20;
            }
        }
        assertTrue(cluster.assertAllRouted() >= nodes * addresses);
        return nodes;
    }
}
