// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.address.AddressPlan.Allocation;
import warren.cluster.address.PlanCluster.Node;
import warren.cluster.node.Claim;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// How many nodes and containers an isolated /24 holds, and how long they wait for addresses.
@ExtendWith(FastCurves.class)
final class IsolatedBlocksTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final long SETTLE = AddressPlan.SETTLE_NANOS;
    private static final ContainerNetwork NETWORK = network(9);

    private final Random random = new Random(SEED);
    private final PlanCluster cluster = new PlanCluster(OverlayNetwork.DEFAULT, SEED);
    private int joins;

    @Test
    void holds180NodesThatJoinOneByOneAndAreThenReplaced() {
        for (int i = 0; i < 180; i++) {
            joinAndStart();
        }
        assertEquals(180, cluster.assertAllRouted());
        for (int i = 0; i < 180; i++) {
            cluster.forget(cluster.nodes().get(random.nextInt(180)));
            joinAndStart();
        }
        assertEquals(180, cluster.assertAllRouted());
        long claimed = cluster.nodes().stream().mapToLong(Node::claimed).sum();
        assertTrue(claimed <= 254 - 64, "less than a quarter is free, seed " + SEED);
    }

    /// For speed, the nodes react only to some joins, and only if they could release something.
    private void joinAndStart() {
        assertTrue(cluster.join().start(NETWORK), cluster.nodes().size() + " nodes, seed " + SEED);
        if (++joins % 6 == 0) {
            cluster.pass(cluster.nodes().stream().filter(it -> it.claimed() > 1).toList());
        }
    }

    /// At any time, a random half of the earlier claims has been published.
    @ParameterizedTest
    @CsvSource({"0, 8", "0, 60", "0, 180", "8, 180"})
    void concurrentFirstClaimsDoNotCollide(int early, int total) {
        cluster.join(early).forEach(node -> node.start(NETWORK));
        List<Node> late = new ArrayList<>(cluster.join(total - early).subList(early, total));
        cluster.pass(cluster.nodes().subList(0, early));
        Collections.shuffle(late, random);
        for (Node node : late) {
            assertInstanceOf(Allocation.Wait.class, node.request("a", NETWORK));
            if (random.nextBoolean()) {
                node.publish();
            }
        }
        late.forEach(Node::publish);
        cluster.advance(SETTLE);
        late.forEach(node -> node.request("a", NETWORK)); // may find a burst, and wait once more
        cluster.advance(SETTLE);
        for (Node node : late) {
            assertInstanceOf(Allocation.Given.class, node.request("a", NETWORK), "seed " + SEED);
        }
        assertEquals(total, cluster.assertAllRouted());
    }

    @ParameterizedTest
    @CsvSource({"7, false", "8, true"})
    void aNewBlockWaitsUntilABurstOfClaimsIsOver(int claims, boolean waits) {
        List<Node> all = cluster.join(180);
        for (Node node : all.subList(0, 1 + claims)) {
            node.request("a", NETWORK);
            node.publish();
        }
        cluster.advance(SETTLE);
        assertEquals(waits, all.getFirst().request("a", NETWORK) instanceof Allocation.Wait);
        cluster.advance(SETTLE);
        assertInstanceOf(Allocation.Given.class, all.getFirst().request("a", NETWORK));
    }

    /// The first node starts `head` containers, and then the second fills the network.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 105, 125, 226, 254})
    void twoNodesFillTheNetworkInTurn(int head) {
        List<Node> two = cluster.join(2);
        assertEquals(head, two.getFirst().start(NETWORK, head));
        long claimed = 0;
        while (two.getLast().start(NETWORK)) {
            if (claimed != two.getLast().claimed()) { // a new record wakes the other node
                claimed = two.getLast().claimed();
                cluster.pass();
            }
        }
        int started = cluster.assertAllRouted();
        assertTrue(started >= 247, started + " containers, seed " + SEED);
    }

    @Test
    void twoNodesFillTheNetworkAlternately() {
        List<Node> two = cluster.join(2);
        for (int i = 0; i < 250; i++) {
            assertTrue(two.get(i % 2).start(NETWORK), i + " started, seed " + SEED);
        }
    }

    @Test
    @Tag("long")
    void twoNodesFillFourNetworksAlternately() {
        List<Node> two = cluster.join(2);
        for (Node node : two) {
            assertTrue(node.start(OverlayNetwork.DEFAULT.common()));
        }
        for (int number = 1; number <= 4; number++) {
            for (int i = 0; i < 250; i++) {
                assertTrue(two.get(i % 2).start(network(number)), i + " started, seed " + SEED);
            }
        }
        assertEquals(1002, cluster.assertAllRouted());
    }

    @Test
    @Tag("long")
    void oneOfTwoNodesFillsThreeNetworks() {
        Node node = cluster.join(2).getFirst();
        assertTrue(node.start(OverlayNetwork.DEFAULT.common()));
        for (int number = 1; number <= 3; number++) {
            assertEquals(254, node.start(network(number), 255), "seed " + SEED);
        }
        assertEquals(1 + 3 * 254, cluster.assertAllRouted());
    }

    @ParameterizedTest
    @CsvSource({"2, 16, 1", "8, 16, 1", "16, 8, 2", "32, 4, 3", "64, 2, 4", "65, 1, 5"})
    void fifteenContainersWaitForFewClaims(int nodes, int firstBlock, int mostWaits) {
        Node node = cluster.join(nodes).getFirst();
        assertTrue(node.start(NETWORK));
        assertEquals(firstBlock, node.claimed());
        assertEquals(14, node.start(NETWORK, 14));
        assertTrue(cluster.now() <= mostWaits * SETTLE, cluster.now() + " ns, seed " + SEED);
    }

    @Test
    void concurrentRequestsWaitOnlyOnce() {
        Node node = cluster.join(180).getFirst();
        for (int i = 0; i < 40; i++) {
            assertEquals(new Allocation.Wait(SETTLE), node.request("c" + i, NETWORK));
            cluster.pass(List.of(node));
        }
        cluster.advance(SETTLE);
        for (int i = 0; i < 40; i++) {
            assertInstanceOf(Allocation.Given.class, node.request("c" + i, NETWORK));
        }
        assertTrue(node.claimed() < 40 + 16, node.claimed() + " addresses, seed " + SEED);
    }

    @Test
    void abandonedRequestsClaimNothingMore() {
        Node node = cluster.join(180).getFirst();
        node.request("abandoned", NETWORK);
        cluster.advance(3 * SETTLE);
        node.request("second", NETWORK);
        node.request("third", NETWORK);
        assertEquals(2, node.claimed());
    }

    @Test
    void aRestartedContainerKeepsItsOnlyAddressWithoutWaiting() {
        Node node = cluster.join(200).getFirst();
        assertTrue(node.start(NETWORK));
        IpAddress address = node.plan.allocations().get("c0");
        assertEquals(List.of(new Claim(IpPrefix.of(address), 1)), node.plan.claims());
        node.plan.release("c0");
        cluster.pass(List.of(node));
        cluster.advance(Demand.PEAK_NANOS - 1);
        cluster.pass(List.of(node));
        assertEquals(new Allocation.Given(address), node.request("c0", NETWORK));

        node.plan.release("c0");
        cluster.pass(List.of(node));
        cluster.advance(Demand.PEAK_NANOS);
        cluster.pass(List.of(node));
        assertEquals(List.of(), node.plan.claims());
    }

    @Test
    void blocksShrinkOnlyInACrowdedNetworkAndKeepTheirPriority() {
        Node node = cluster.join();
        assertTrue(node.start(NETWORK));
        Claim block = node.plan.claims().getFirst();
        cluster.join(150);
        cluster.pass(List.of(node));
        assertEquals(List.of(block), node.plan.claims());
        cluster.join(50);
        cluster.pass(List.of(node));
        IpPrefix address = IpPrefix.of(node.plan.allocations().get("c0"));
        assertEquals(List.of(new Claim(address, block.lamport())), node.plan.claims());
    }

    @Test
    void deadNodesDoNotMakeBlocksSmaller() {
        List<Node> all = cluster.join(100);
        all.subList(2, 100).forEach(node -> node.setState(MemberState.DEAD));
        assertTrue(all.getFirst().start(NETWORK));
        assertEquals(16, all.getFirst().claimed());
    }

    @Test
    void theWinnerOfASingleAddressUsesIt() {
        Node node = cluster.join(180).getFirst();
        node.request("a", NETWORK);
        Claim mine = node.plan.claims().getFirst();
        assertFalse(mine.asked(), "routed by the time the container starts");
        Claim later = new Claim(mine.prefix(), mine.lamport() + 1);
        assertEquals(new Allocation.Given(mine.prefix().address()), repeatBeside(node, later));
    }

    @Test
    void anUnusedSingleAddressYieldsToABlockAroundIt() {
        Node node = cluster.join(180).getFirst();
        node.request("a", NETWORK);
        IpPrefix block = new IpPrefix(node.plan.claims().getFirst().prefix().address(), 28);
        assertInstanceOf(Allocation.Wait.class, repeatBeside(node, new Claim(block, 7)));
        assertTrue(node.plan.claims().stream().noneMatch(it -> block.contains(it.prefix())));
    }

    private static Allocation repeatBeside(Node node, Claim rival) {
        List<Member> peers = new ArrayList<>(node.peers());
        peers.add(Nodes.member(Nodes.identity(-1), MemberState.ALIVE, rival));
        return node.plan.allocateIn(NETWORK.prefix(), "a", peers, SETTLE);
    }

    @Test
    void aFullNetworkCountsTheOwnersOfSingleAddresses() {
        List<Node> all = cluster.join(255);
        all.subList(0, 254).forEach(node -> assertTrue(node.start(NETWORK), "seed " + SEED));
        all.getFirst().setState(MemberState.DEAD);
        assertEquals(
                "the isolated network 10.100.200.0/24 is full: 254 nodes own 254 of its 256"
                        + " addresses, this one 0; 1 of the owners is dead and holds 1",
                assertInstanceOf(Allocation.Refused.class, all.getLast().request("a", NETWORK))
                        .message());
    }

    @Test
    void randomChangesKeepEveryContainerRouted() {
        ContainerNetwork small = new ContainerNetwork(OverlayNetwork.parse("10.9.0.0/18"), 1);
        PlanCluster changing = new PlanCluster(small.overlay(), SEED);
        changing.join(6);
        for (int step = 0; step < 150; step++) {
            Node node = changing.nodes().get(random.nextInt(6));
            switch (random.nextInt(10)) {
                case 0 -> {
                    changing.forget(node);
                    changing.join();
                }
                case 1, 2, 3 ->
                        node.plan.allocations().keySet().stream()
                                .filter(_ -> random.nextBoolean())
                                .forEach(node.plan::release);
                default -> node.start(small, 1 + random.nextInt(12));
            }
            changing.advance(random.nextLong(Demand.PEAK_NANOS));
            changing.pass();
            changing.assertAllRouted();
        }
    }

    private static ContainerNetwork network(int number) {
        return new ContainerNetwork(OverlayNetwork.DEFAULT, number);
    }
}
