// SPDX-License-Identifier: Apache-2.0
package warren.bench.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import warren.cluster.gossip.MemoryCluster;
import warren.cluster.gossip.MemoryNode;

/// The measurements of a simulated cluster. Each scenario creates its own cluster.
final class Scenario {
    static final long SECOND = MemoryCluster.SECOND;

    /// Long enough for all ring sessions to form and all rumours to expire.
    private static final long SETTLE = 40 * SECOND;

    private static final long TIMEOUT = 300 * SECOND;

    /// Long enough for all sessions across the partition to expire.
    private static final long PARTITION = 240 * SECOND;

    private final int size;
    private final long seed;

    Scenario(int size, long seed) {
        this.size = size;
        this.seed = seed;
    }

    /// Seconds from a joining node's first packet until all nodes see each other, including the
    /// join exchange; negative if that never happens. The joining node verifies every signature.
    double oneJoins() {
        MemoryCluster cluster = settled(size - 1);
        MemoryNode at = any(cluster, size - 1);
        MemoryNode joiner = cluster.bootStranger();
        long started = cluster.now();
        joiner.joinInTime(at);
        double joined = (double) (cluster.now() - started) / SECOND;
        double agreed = until(cluster);
        return agreed < 0 ? agreed : joined + agreed;
    }

    /// Stops all agents and machines, and starts them again within ten seconds, in random order,
    /// from the state on their disks.
    ///
    /// @return seconds until all nodes see each other
    double allRestart() {
        MemoryCluster cluster = settled(size);
        cluster.nodes().forEach(MemoryNode::lose);
        cluster.run(30 * SECOND);
        List<MemoryNode> order = new ArrayList<>(cluster.nodes());
        Collections.shuffle(order, new Random(seed));
        for (MemoryNode node : order) {
            node.start();
            cluster.run(10 * SECOND / size);
        }
        return until(cluster);
    }

    /// Seconds until all nodes know that a machine has stopped.
    double oneCrashes() {
        MemoryCluster cluster = settled(size);
        any(cluster, size).lose();
        return until(cluster);
    }

    /// Seconds until all nodes see each other after a partition heals.
    double partitionHeals() {
        MemoryCluster cluster = settled(size);
        cluster.connect((a, b) -> a.index() % 2 == b.index() % 2);
        cluster.run(PARTITION);
        cluster.connect((_, _) -> true);
        return until(cluster);
    }

    /// The cost of an idle cluster.
    ///
    /// @param bytes payload of the datagrams that a node sends per second
    /// @param handshakes completed handshakes per node and second
    /// @param cpuMillis CPU time of the core per node and virtual second, including the simulation
    record Idle(double bytes, double handshakes, double cpuMillis) {}

    Idle idle(int seconds) {
        MemoryCluster cluster = settled(size);
        cluster.run(120 * SECOND);
        long bytes = cluster.sentBytes();
        long handshakes = cluster.handshakes();
        long started = System.nanoTime();
        cluster.run(seconds * SECOND);
        double per = (double) size * seconds;
        return new Idle(
                (cluster.sentBytes() - bytes) / per,
                (cluster.handshakes() - handshakes) / per,
                (System.nanoTime() - started) / 1e6 / per);
    }

    /// How names spread in a cluster whose nodes all have some.
    ///
    /// @param one seconds until all nodes know a new name
    /// @param all seconds until a node that joins knows the names of all others
    /// @param idle payload of the datagrams that a node sends per second when nothing changes
    record Names(double one, double all, double idle) {}

    Names names(int each) {
        MemoryCluster cluster = settled(size - 1);
        cluster.nodes().forEach(node -> node.name(titles(node, each)));
        cluster.run(120 * SECOND);
        long bytes = cluster.sentBytes();
        cluster.run(120 * SECOND);
        double idle = (cluster.sentBytes() - bytes) / (120.0 * size);
        MemoryNode busy = any(cluster, size - 1);
        busy.name(titles(busy, each + 1));
        double one = until(cluster, () -> cluster.allKnow(busy, each + 1));
        MemoryNode joiner = cluster.boot();
        joiner.joinInTime(busy);
        double all = until(cluster, () -> joiner.gossip().names().byNode().size() == size - 1);
        return new Names(one, all, idle);
    }

    private static List<String> titles(MemoryNode node, int count) {
        return IntStream.range(0, count).mapToObj(i -> "project-web-" + node + "-" + i).toList();
    }

    /// How often a live node was declared dead while one packet in twenty is lost.
    long falseDeaths(int seconds) {
        MemoryCluster cluster = settled(size);
        cluster.loss(0.05);
        cluster.run(seconds * SECOND);
        return cluster.falseDeaths();
    }

    private MemoryCluster settled(int nodes) {
        MemoryCluster cluster = new MemoryCluster(seed);
        cluster.verifies(size <= 200);
        cluster.populate(nodes);
        cluster.run(SETTLE);
        if (!cluster.allAgree()) {
            throw new IllegalStateException("not settled: " + cluster.explain());
        }
        return cluster;
    }

    private MemoryNode any(MemoryCluster cluster, int among) {
        return cluster.nodes().get(new Random(seed).nextInt(among));
    }

    private double until(MemoryCluster cluster) {
        return until(cluster, cluster::allAgree);
    }

    private double until(MemoryCluster cluster, BooleanSupplier condition) {
        long nanos = cluster.runUntilTrue(TIMEOUT, condition);
        if (nanos < 0) {
            System.err.println(cluster.explain());
        }
        return nanos < 0 ? -1 : (double) nanos / SECOND;
    }

    /// Handshakes per node and second. Each ring session is renewed every 120 s by one of its two
    /// ends. Also, a node syncs with another every ten seconds. One sync in four is with a random
    /// node, which is rarely on its ring.
    static double handshakesComputed(int size) {
        double ring = Math.min(12, size - 1);
        double others = size - 1 - ring;
        return ring / 120 / 2 + others / (size - 1) / 4 / 10;
    }
}
