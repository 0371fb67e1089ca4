// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.SteadyPing;

/// A larger cluster: it is formed, one node is killed, the network is partitioned and healed, and
/// all nodes are killed and restarted. No node is configured manually. There are six nodes by
/// default; the property `warren.nodes` sets another number, as `./dev soak large` and
/// `./dev bench nodes` do. The test prints how long each step took and what a node costs.
///
/// All steps use one cluster, in order, so each also tests that the cluster survived the step
/// before.
@Tag("root")
@Tag("long")
@Scenario
@Tag("scalable")
class ManyNodesTest {
    private static final int COUNT = Integer.getInteger("warren.nodes", 6);

    /// The minimum duration of the partition. By default, just until each side considers the other
    /// dead.
    private static final Duration PARTITION =
            Duration.ofSeconds(Integer.getInteger("warren.cut", 0));

    private static final List<Integer> ALL = IntStream.range(0, COUNT).boxed().toList();

    static final NodeTable TABLE = new NodeTable(COUNT);
    static NodeGroup group;

    @BeforeAll
    static void createNodes() {
        group = new NodeGroup(COUNT);
    }

    @AfterAll
    static void tearDown() {
        if (group != null) {
            group.close();
        }
        TABLE.print();
    }

    @Test
    @Order(1)
    void convergesAfterTheLastJoin() {
        long start = System.nanoTime();
        group.form();
        TABLE.took("init and joins", Duration.ofNanos(System.nanoTime() - start));
        TABLE.took("all see all after the last join", group.awaitAllSeeAll());
        group.attachContainers();
        group.awaitPings(ALL, ALL);
    }

    @Test
    @Order(2)
    void aRotationRightAfterAJoinReachesAllNodesAndLosesNoPing() {
        SteadyPing ping = new SteadyPing(group.nodes().getFirst(), "c", group.containerOf(1));
        group.rejoin(COUNT - 1);
        group.nodes().get(COUNT / 3).warren("secret", "rotate", "--timeout", "0").orFail();
        TABLE.took("a secret drawn right after a join is everywhere", group.awaitSecret(2));
        assertEquals(List.of(), ping.unanswered());
        group.attach(COUNT - 1);
        group.awaitAllSeeAll();
        group.awaitPings(ALL, ALL);
    }

    @Test
    @Order(3)
    void allNodesSeeAKilledNodeAsDeadUntilItReturns() {
        int victim = COUNT / 3;
        group.kill(victim);
        List<Integer> others = ALL.stream().filter(i -> i != victim).toList();
        TABLE.took(
                "a killed node is dead to all",
                group.awaitViews(
                        "node " + victim + " is dead",
                        others,
                        (_, view) ->
                                "dead".equals(view.get(victim))
                                        && view.values().stream().filter("alive"::equals).count()
                                                == COUNT - 2));
        group.awaitPings(others, others);

        long start = System.nanoTime();
        group.start(List.of(group.nodes().get(victim)));
        group.awaitAllSeeAll();
        TABLE.took("it is back for all", Duration.ofNanos(System.nanoTime() - start));
        group.awaitPings(ALL, ALL);
    }

    @Test
    @Order(4)
    void partitionHeals() throws InterruptedException {
        List<Integer> left = ALL.subList(0, COUNT / 2);
        List<Integer> right = ALL.subList(COUNT / 2, COUNT);
        long start = System.nanoTime();
        group.partition();
        group.awaitViews(
                "each half buries the other",
                ALL,
                (i, view) ->
                        ALL.stream()
                                .filter(j -> !j.equals(i))
                                .allMatch(
                                        j ->
                                                (left.contains(i) == left.contains(j)
                                                                ? "alive"
                                                                : "dead")
                                                        .equals(view.get(j))));
        TABLE.took("each half buries the other", Duration.ofNanos(System.nanoTime() - start));
        assertFalse(group.reaches(left.getFirst(), right.getFirst()), "not cut at all");
        group.awaitPings(left, left);
        group.awaitPings(right, right);
        long cutNanos = System.nanoTime() - start;
        Thread.sleep(Duration.ofNanos(Math.max(0, PARTITION.toNanos() - cutNanos)));

        group.healPartition();
        TABLE.took("healed halves see all", group.awaitAllSeeAll());
        group.awaitPings(ALL, ALL);
    }

    @Test
    @Order(6)
    void recoversAfterAllNodesAreKilled() {
        ALL.forEach(group::kill);
        long start = System.nanoTime();
        group.start(group.nodes());
        TABLE.took("all agents started again", Duration.ofNanos(System.nanoTime() - start));
        TABLE.took("then all see all", group.awaitAllSeeAll());
        group.awaitPings(ALL, ALL);
        for (int i : ALL) {
            assertEquals(group.containerOf(i), NodeGroup.address(group.nodes().get(i)));
        }
    }

    @Test
    @Order(7)
    void logsHaveNoException() {
        for (WarrenNode node : group.nodes()) {
            assertFalse(node.log().contains("Exception"), node::log);
        }
    }
}
