// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.cluster.gossip.MemoryCluster.SECOND;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.node.FastCurves;

/// Transfers fill the link of one node. Of 30 nodes, most do not have that node in their ring, so
/// they never probe it and have no session with it.
@ExtendWith(FastCurves.class)
final class SaturatedLinkSimulationTest {
    private final MemoryCluster cluster = new MemoryCluster(Long.getLong("warren.seed", 1));

    private MemoryNode saturateOneOf(int size) {
        cluster.verifies(false);
        cluster.populate(size);
        cluster.run(30 * SECOND);
        MemoryNode slow = cluster.nodes().get(cluster.random().nextInt(size));
        cluster.saturate(slow);
        return slow;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10, 30})
    void nobodyIsDeclaredDead(int size) {
        saturateOneOf(size);

        cluster.run(600 * SECOND);

        assertEquals(0, cluster.falseDeaths(), cluster::explain);
    }

    /// The allowance of twice the round trip applies to the probe, and again to the suspicion.
    @ParameterizedTest
    @ValueSource(ints = {3, 30})
    void theCrashOfTheSlowNodeIsStillNoticed(int size) {
        MemoryNode slow = saturateOneOf(size);
        cluster.run(60 * SECOND);

        slow.lose();
        cluster.run(40 * SECOND);

        assertTrue(cluster.allAgree(), cluster::explain);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10})
    void aCrashIsNoticedQuicklyOnceTheLinkIsFastAgain(int size) {
        MemoryNode slow = saturateOneOf(size);
        cluster.run(60 * SECOND);
        cluster.saturate(null);
        cluster.run(60 * SECOND);

        slow.lose();
        cluster.run(10 * SECOND);

        assertTrue(cluster.allAgree(), cluster::explain);
    }
}
