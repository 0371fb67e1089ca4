// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.address.AddressPlan;
import warren.cluster.address.AddressPlan.Allocation;
import warren.cluster.node.Claim;
import warren.cluster.node.FastCurves;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Many nodes start their first container on one isolated network at the same time, over real
/// gossip cores. So many new records take longer to spread than a node normally waits.
@Tag("long")
@ExtendWith(FastCurves.class)
final class AddressBurstTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final long SECOND = MemoryCluster.SECOND;
    private static final IpPrefix SUBNET = IpPrefix.parse("10.100.200.0/24");

    private final MemoryCluster cluster = new MemoryCluster(SEED);
    private final Set<IpAddress> given = new HashSet<>();
    private int containers;

    /// 300 members are more than the network has addresses, so some of their claims collide.
    @ParameterizedTest
    @ValueSource(ints = {180, 300})
    void eachOf180NodesGetsItsOwnAddress(int members) {
        cluster.verifies(false);
        cluster.populate(members);
        cluster.run(5 * SECOND);
        long startNanos = cluster.now();
        for (MemoryNode node : cluster.nodes().subList(0, 180)) {
            AddressPlan plan = new AddressPlan(OverlayNetwork.DEFAULT, node.id(), cluster.random());
            cluster.at(startNanos + cluster.random().nextLong(SECOND), () -> request(node, plan));
        }
        // An agent gives up after 15 s.
        long tookNanos = cluster.runUntilTrue(15 * SECOND, () -> containers == 180);
        assertTrue(tookNanos >= 0, containers + " containers started, seed " + SEED);
        assertEquals(180, given.size(), "seed " + SEED);
    }

    private void request(MemoryNode node, AddressPlan plan) {
        Allocation allocation =
                plan.allocateIn(SUBNET, "a", node.gossip().members(), cluster.now());
        if (!node.gossip().own().content().claims().equals(plan.claims())) {
            node.claim(plan.claims().toArray(Claim[]::new));
        }
        if (allocation instanceof Allocation.Wait(long untilNanos)) {
            cluster.at(untilNanos, () -> request(node, plan));
        } else {
            given.add(assertInstanceOf(Allocation.Given.class, allocation).address());
            containers++;
        }
    }
}
