// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import warren.control.PeerStatus;
import warren.lab.Scenario;
import warren.lab.WarrenNode;

/// `./dev bench nodes`: the steps of [ManyNodesTest], and what an idle node costs after the
/// partition has healed.
@Scenario
final class ManyNodesBenchmark extends ManyNodesTest {
    /// WireGuard rekeys after two minutes (whitepaper section 6.1). In a shorter window, a pair has
    /// at most one handshake that nothing else caused.
    private static final Duration WATCH = Duration.ofSeconds(100);

    @Test
    @Order(5)
    void measuresAnIdleCluster() throws InterruptedException {
        TABLE.watch(group.nodes(), WATCH);
        TABLE.handshakes(
                group.nodes().stream().mapToLong(ManyNodesBenchmark::recentHandshakes).sum(),
                WATCH);
    }

    private static long recentHandshakes(WarrenNode node) {
        try {
            return node.control().peers().stream()
                    .map(PeerStatus::lastHandshakeSeconds)
                    .filter(age -> age != null && age < WATCH.toSeconds())
                    .count();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
