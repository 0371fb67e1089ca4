// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.FastCurves;

/// Many nodes, half of them behind NATs, find their paths on virtual time. More of them with
/// `-Dwarren.paths=200`.
@ExtendWith(FastCurves.class)
@Tag("scalable")
class PathSimulationTest {
    private static final int NODES = Integer.getInteger("warren.paths", 30);

    /// How many others each node talks to.
    private static final int PARTNERS = 3;

    /// What a node may send once per peer, in bytes: a few probes and replies.
    private static final int MOST_AT_FIRST = 700;

    /// What it may send afterwards, in bytes a second.
    private static final int MOST = 120;

    private static final List<SimulatedNat> NATS =
            List.of(SimulatedNat.FULL_CONE, SimulatedNat.PORT_RESTRICTED, SimulatedNat.SYMMETRIC);

    private final SimulatedInternet internet = new SimulatedInternet();

    @Test
    void activePairsConnectDirectlyIfTheirNatsAllow() {
        Random random = new Random(7);
        for (int i = 0; i < NODES; i++) {
            internet.add(i % 2 == 0 ? SimulatedNat.NONE : NATS.get(i / 2 % NATS.size()));
        }
        List<SimulatedPaths> nodes = internet.nodes();
        Map<SimulatedPaths, List<SimulatedPaths>> partners = new HashMap<>();
        for (SimulatedPaths node : nodes) {
            List<SimulatedPaths> others = new ArrayList<>();
            for (int i = 0; i < PARTNERS; i++) {
                SimulatedPaths other = nodes.get(random.nextInt(NODES));
                if (other != node) {
                    others.add(other);
                    node.talkTo(other);
                }
            }
            partners.put(node, others);
        }
        // An idle pair makes its last attempt at hole punching after 45 s.
        internet.pass(TimeUnit.MINUTES.toNanos(1));
        long firstMinute = internet.probeBytes() / NODES;

        int relayed = 0;
        for (SimulatedPaths node : nodes) {
            for (SimulatedPaths other : Objects.requireNonNull(partners.get(node))) {
                String pair = node + " to " + other;
                assertTrue(node.hears(other) && other.hears(node), pair + " is cut off");
                boolean direct = node.nat().letsThrough(other.nat());
                assertEquals(direct, !node.isRelayed(other), pair + " is direct");
                relayed += direct ? 0 : 1;
            }
        }
        internet.pass(TimeUnit.SECONDS.toNanos(50));
        long then = (internet.probeBytes() / NODES - firstMinute) / 50;
        long first = (firstMinute - 60 * then) / (NODES - 1);
        String cost =
                "%d nodes, %d pairs relayed: %d bytes of probes for each other node, then %d a second"
                        .formatted(NODES, relayed, first, then);
        System.out.println(cost);
        assertTrue(relayed > 0 && first < MOST_AT_FIRST && then < MOST, cost);
    }

    /// One end may never move by itself, because it runs an earlier release.
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void trafficLeavesAnEvictedRelay(boolean aKnows, boolean bKnows) {
        SimulatedPaths a = internet.addAtRandom(SimulatedNat.SYMMETRIC);
        SimulatedPaths b = internet.addAtRandom(SimulatedNat.SYMMETRIC);
        internet.addAtRandom(SimulatedNat.NONE);
        internet.addAtRandom(SimulatedNat.NONE);
        a.talkTo(b);
        internet.pass(TimeUnit.MINUTES.toNanos(1) + internet.jitter(TimeUnit.MINUTES.toNanos(1)));
        SimulatedPaths evicted = relay(a, b);

        if (aKnows) {
            internet.announceEviction(a, evicted);
        }
        if (bKnows) {
            internet.announceEviction(b, evicted);
        }

        for (int second = 1; second <= 60; second++) {
            internet.pass(TimeUnit.SECONDS.toNanos(1));
            assertTrue(a.reaches(b), "at second " + second);
            if (second >= 5) {
                assertNotEquals(evicted, relay(a, b), "at second " + second);
                assertNotEquals(evicted, relay(b, a), "at second " + second);
            }
        }
    }

    private SimulatedPaths relay(SimulatedPaths from, SimulatedPaths to) {
        return internet.node(((SelectedPath.Relayed) from.path(to)).by().low());
    }
}
