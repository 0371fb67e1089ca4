// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Hours of faults, with fault-free periods in between. Each period begins with bad links, which
/// then become good. From twelve seconds after that, packets flow between all pairs, and not one
/// may be lost.
final class SimulationChaosTest {
    private enum Fault {
        NONE,
        JITTER,
        LOSS,
        SEVERE_LINKS,
        DUPLICATES,
        ONE_WAY_OUTAGE,
        OUTAGE,
        MOVE,
        RESTART,
        CLOCK_SET_BACK_AND_RESTART,
        LOAD,
        QUIET,
    }

    private static final long RECOVERY_SECONDS = 12;

    /// Add every seed that ever failed here, and keep it. The last seed is new each time.
    static List<Long> seeds() {
        return List.of(136L, Long.getLong("warren.seed", 1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void twoPeersSurviveSixHours(long seed) {
        survive(seed, 2, 360);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void fivePeersSurviveHalfAnHour(long seed) {
        survive(seed, 5, 30);
    }

    private static void survive(long seed, int size, int minutes) {
        SimNetwork network = new SimNetwork(seed, size);
        SimTraffic traffic = new SimTraffic(network);
        Fault fault = Fault.NONE;
        try {
            while (network.now() < TimeUnit.MINUTES.toNanos(minutes)) {
                fault = Fault.values()[network.random.nextInt(Fault.values().length)];
                SimNode victim = network.nodes.get(network.random.nextInt(size));
                begin(fault, network, traffic, victim);
                network.run(5 + network.random.nextInt(200), TimeUnit.SECONDS);
                end(network, traffic);
                clearFaults(network);
            }
            traffic.stop();
            network.run(10, TimeUnit.MINUTES);
            for (SimNode node : network.nodes) {
                assertEquals(0, node.device().indices().size(), node + " leaks indices");
            }
        } catch (AssertionError e) {
            throw new AssertionError("seed " + seed + " after " + fault + ": " + e, e);
        }
    }

    private static void begin(Fault fault, SimNetwork network, SimTraffic traffic, SimNode victim) {
        switch (fault) {
            case NONE -> {}
            case JITTER -> network.setAllLinks(SimLink.JITTERY);
            case LOSS -> network.setAllLinks(SimLink.LOSSY);
            case SEVERE_LINKS -> network.setAllLinks(SimLink.SEVERE);
            case DUPLICATES -> network.setAllLinks(SimLink.DUPLICATING);
            case ONE_WAY_OUTAGE -> cutFrom(network, victim);
            case OUTAGE -> network.setAllLinks(SimLink.DOWN);
            case MOVE -> victim.moveUnderlay();
            case RESTART -> victim.start();
            case CLOCK_SET_BACK_AND_RESTART -> {
                victim.setWallClockBy(-network.random.nextInt(1_000_000));
                victim.start();
            }
            case LOAD -> network.nodes.forEach(node -> node.setUnderLoad(true));
            case QUIET -> traffic.stop();
        }
    }

    private static void end(SimNetwork network, SimTraffic traffic) {
        network.setAllLinks(SimLink.GOOD);
        network.nodes.forEach(node -> node.setUnderLoad(false));
        traffic.resume();
    }

    private static void cutFrom(SimNetwork network, SimNode victim) {
        for (SimNode other : network.nodes) {
            network.setLink(victim, other, SimLink.DOWN);
        }
    }

    private static void clearFaults(SimNetwork network) {
        long began = network.now();
        network.run(RECOVERY_SECONDS, TimeUnit.SECONDS);
        for (SimNode from : network.nodes) {
            for (SimNode to : network.nodes) {
                if (from != to && !network.checker.deliveredSince(from, to, began)) {
                    throw new AssertionError("no packet from " + from + " to " + to);
                }
            }
        }
        long recovered = network.now();
        network.run(5 + network.random.nextInt(300), TimeUnit.SECONDS);
        long end = network.now();
        network.run(1, TimeUnit.SECONDS);
        network.checker.checkAllDelivered(recovered, end);
    }
}
