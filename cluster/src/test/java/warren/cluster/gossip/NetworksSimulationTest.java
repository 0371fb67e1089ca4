// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.cluster.gossip.MemoryCluster.SECOND;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkEntry.Tombstone;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.FastCurves;

/// Replication of the network table in simulated clusters.
@ExtendWith(FastCurves.class)
final class NetworksSimulationTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final Definition BACK = new Definition("back", 1, 7, true);

    private static MemoryCluster cluster(int size, long seed) {
        MemoryCluster cluster = new MemoryCluster(seed);
        cluster.verifies(false);
        cluster.populate(size);
        cluster.run(20 * SECOND);
        return cluster;
    }

    private static boolean allHave(List<MemoryNode> nodes, List<NetworkEntry> entries) {
        return nodes.stream().allMatch(node -> node.gossip().networks().entries().equals(entries));
    }

    @Test
    void concurrentChangesConvergeDespiteLossPartitionsAndClockSkew() {
        for (long seed = SEED; seed < SEED + 5; seed++) {
            MemoryCluster cluster = cluster(16, seed);
            Random random = cluster.random();
            cluster.loss(0.05);
            cluster.connect((one, other) -> one.index() % 3 == other.index() % 3);
            List<NetworkEntry> written = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                Gossip gossip = cluster.nodes().get(random.nextInt(16)).gossip();
                String name = "net" + random.nextInt(12);
                long version = gossip.networks().nextVersion(name, random.nextInt(5));
                NetworkEntry entry =
                        random.nextInt(3) == 0
                                ? new Tombstone(name, version)
                                : new Definition(
                                        name, version, 1 + random.nextInt(4), random.nextBoolean());
                gossip.publishNetwork(entry, cluster.now());
                assertEquals(entry, gossip.networks().get(name));
                written.add(entry);
                cluster.run(random.nextLong(SECOND / 2));
            }
            cluster.connect((_, _) -> true);
            Collections.shuffle(written, random);
            NetworkTable expected = NetworkTable.EMPTY.merge(written);
            assertTrue(
                    cluster.runUntilTrue(
                                    90 * SECOND, () -> allHave(cluster.nodes(), expected.entries()))
                            >= 0,
                    cluster::explain);
            assertEquals(
                    expected.definitions().stream()
                            .map(Definition::subnet)
                            .distinct()
                            .sorted()
                            .toList(),
                    expected.definitions().stream()
                            .filter(it -> expected.conflict(it) == null)
                            .map(Definition::subnet)
                            .sorted()
                            .toList(),
                    "one enabled network per subnet");
        }
    }

    @Test
    void digestsRepairALostFlood() {
        MemoryCluster cluster = cluster(3, SEED);
        cluster.says((_, payload) -> payload[1] != GossipLayout.NETWORK_ENTRIES);
        cluster.nodes().getFirst().gossip().publishNetwork(BACK, cluster.now());
        cluster.run(30 * SECOND);
        cluster.says((_, _) -> true);
        cluster.run(11 * SECOND);
        assertTrue(allHave(cluster.nodes(), List.of(BACK)), cluster::explain);
    }

    @Test
    void aTableIsCurrentOnlyOnceItHasTheEntriesThatItMissed() {
        MemoryCluster cluster = cluster(2, SEED);
        Gossip behind = cluster.nodes().getLast().gossip();
        cluster.says((_, payload) -> payload[1] != GossipLayout.NETWORK_ENTRIES);
        cluster.nodes().getFirst().gossip().publishNetwork(BACK, cluster.now());
        behind.catchUpOnNetworks(null, cluster.now());
        cluster.run(20 * SECOND);
        assertFalse(behind.areNetworksCurrent());

        cluster.says((_, _) -> true);
        assertTrue(
                cluster.runUntilTrue(20 * SECOND, behind::areNetworksCurrent) >= 0,
                cluster::explain);
        assertEquals(List.of(BACK), behind.networks().entries());
    }

    @Test
    void manyTombstonesStayBoundedAndDisplaceNoNetwork() {
        MemoryCluster cluster = cluster(2, SEED);
        List<NetworkEntry> saved = new ArrayList<>(List.of(BACK));
        IntStream.range(0, 3000).forEach(i -> saved.add(new Tombstone("n" + i, i + 2L)));
        Gossip gossip = cluster.nodes().getFirst().gossip();
        gossip.restoreNetworks(saved, cluster.now());
        cluster.run(15 * SECOND);
        assertEquals(2049, gossip.networks().entries().size());
        assertEquals(List.of(BACK), gossip.networks().definitions());
        assertTrue(allHave(cluster.nodes(), gossip.networks().entries()));
        assertTrue(cluster.largestDatagram() <= Gossip.MAX_DATAGRAM);
    }

    @Test
    void aNetworkWithTheHighestVersionCanBeRemoved() {
        NetworkTable table =
                NetworkTable.EMPTY.merge(List.of(new Definition("x", Long.MAX_VALUE, 1, false)));
        assertTrue(table.isNews(new Tombstone("x", table.nextVersion("x", 1))));
    }

    @Test
    void theMostAndLongestRulesReachANodeThatHasNone() {
        MemoryCluster cluster = cluster(3, SEED);
        List<NetworkEntry> rules =
                IntStream.range(0, NetworkTable.MAX_RULES)
                        .<NetworkEntry>mapToObj(
                                i ->
                                        new NetworkEntry.Rule(
                                                "n".repeat(63),
                                                "a".repeat(250) + "%03d".formatted(i),
                                                1,
                                                "x".repeat(NetworkEntry.Rule.MAX_LENGTH)))
                        .toList();
        cluster.nodes().getFirst().gossip().restoreNetworks(rules, cluster.now());
        assertTrue(
                cluster.runUntilTrue(600 * SECOND, () -> allHave(cluster.nodes(), rules)) >= 0,
                cluster::explain);
        assertTrue(cluster.largestDatagram() <= Gossip.MAX_DATAGRAM);
    }
}
