// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.address.AddressPlan;
import warren.cluster.address.AddressPlan.Allocation;
import warren.cluster.node.Claim;
import warren.cluster.node.FastCurves;
import warren.cluster.node.MemberState;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.secret.SecretSchedule;
import warren.net.IpPrefix;

/// Every minute a CI runner joins two permanent nodes, takes an address on one isolated network and
/// vanishes. The secret rotates on a schedule meanwhile.
@ExtendWith(FastCurves.class)
@Tag("scalable")
final class RunnerChurnTest {
    private static final int RUNNERS = Integer.getInteger("warren.runners", 200);
    private static final long SECOND = MemoryCluster.SECOND;
    private static final Duration ROTATION = Duration.ofHours(1);
    private static final IpPrefix ISOLATED = IpPrefix.parse("10.100.200.0/24");

    /// A runner is listed for eleven minutes, and its tombstone stays for 61.
    private static final int MOST_MEMBERS = 75;

    private final MemoryCluster cluster = new MemoryCluster(Long.getLong("warren.seed", 1));
    private MemoryNode scheduler;
    private SecretSchedule schedule;

    @Test
    void joinsAndRotationsSucceedAndTablesStayBounded() {
        cluster.verifies(false);
        cluster.form(2);
        List<MemoryNode> permanent = List.copyOf(cluster.nodes());
        scheduler = permanent.getFirst();
        schedule =
                new SecretSchedule(
                        scheduler.id(), ROTATION, newestTag(), Duration.ZERO, cluster.now());

        for (int number = 0; number < RUNNERS; number++) {
            long end = cluster.now() + 60 * SECOND;
            MemoryNode runner =
                    cluster.joinEphemeral(permanent.get(number % 2), Duration.ofMinutes(10));
            passUntil(cluster.now() + 15 * SECOND);
            takeAddress(runner);
            passUntil(end - cluster.random().nextInt(30) * SECOND);
            for (MemoryNode node : permanent) {
                assertEquals(
                        MemberState.ALIVE, node.stateOf(runner), () -> cluster.trace(node, runner));
                assertTrue(node.gossip().members().size() <= MOST_MEMBERS, cluster::trace);
            }
            cluster.destroy(runner);
            passUntil(end);
        }

        // Each rotation waits for the scheduler's turn, which takes up to 22 s.
        int rotations = scheduler.gossip().epochs().getFirst().number() - 1;
        assertTrue(rotations >= RUNNERS / 61, () -> rotations + " rotations, " + cluster.trace());
        assertEquals(0, cluster.falseDeaths(), cluster::trace);
    }

    private int newestTag() {
        return scheduler.gossip().epochs().getFirst().tag();
    }

    private void takeAddress(MemoryNode runner) {
        AddressPlan plan = new AddressPlan(OverlayNetwork.DEFAULT, runner.id(), cluster.random());
        plan.setEphemeral(true);
        Allocation result =
                plan.allocateIn(ISOLATED, "job", runner.gossip().members(), cluster.now());
        while (result instanceof Allocation.Wait(long until)) {
            runner.claim(plan.claims().toArray(Claim[]::new));
            passUntil(until);
            result = plan.allocateIn(ISOLATED, "job", runner.gossip().members(), cluster.now());
        }
        assertInstanceOf(Allocation.Given.class, result, cluster::trace);
        runner.claim(plan.claims().toArray(Claim[]::new));
    }

    private void passUntil(long endNanos) {
        while (cluster.now() < endNanos) {
            cluster.run(5 * SecretSchedule.TICK_NANOS);
            if (schedule.advance(
                            newestTag(), scheduler.gossip().members(), List.of(), cluster.now())
                    .shouldRotate()) {
                scheduler.rotate();
            }
        }
    }
}
