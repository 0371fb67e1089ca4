// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NodeId;

/// Measures the outage between two communicating nodes when their path changes, in virtual time.
/// Two other nodes have public addresses.
@ExtendWith(FastCurves.class)
class PathChangesTest {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SimulatedInternet internet = new SimulatedInternet();
    private SimulatedPaths a;
    private SimulatedPaths b;

    private void start(SimulatedNat nat, Function<SimulatedNat, SimulatedPaths> add) {
        internet.add(SimulatedNat.NONE);
        internet.add(SimulatedNat.NONE);
        a = add.apply(nat);
        internet.pass(TimeUnit.SECONDS.toNanos(20));
        b = add.apply(nat);
        a.talkTo(b);
        b.talkTo(a);
    }

    private boolean isDirect() {
        return !a.isRelayed(b) && !b.isRelayed(a) && a.hears(b) && b.hears(a);
    }

    private double secondsUntilDirect() {
        for (int ticks = 0; ticks < 1200; ticks++) {
            if (isDirect()) {
                return ticks / 10.0;
            }
            internet.pass(TICK_NANOS);
        }
        return Double.POSITIVE_INFINITY;
    }

    /// The longest time in the next minute in which one of them receives nothing.
    private double longestSilence(String what) {
        long longest = 0;
        for (int ticks = 0; ticks < 600; ticks++) {
            internet.pass(TICK_NANOS);
            long heard = Math.min(a.heardNanos(b), b.heardNanos(a));
            longest = Math.max(longest, internet.nowNanos() - heard);
        }
        double seconds = longest / 1e9;
        System.out.printf("%s: %.1f s%n", what, seconds);
        return seconds;
    }

    @Test
    void traversesPermissiveRoutersWithinSeconds() {
        start(SimulatedNat.ACCEPTING, internet::addAtRandom);
        double seconds = secondsUntilDirect();
        System.out.printf("accepting routers: %.1f s%n", seconds);
        assertTrue(seconds < 10, seconds + " s");
    }

    @Test
    void recoversFromALostNatMapping() {
        start(SimulatedNat.PORT_RESTRICTED, internet::addAtRandom);
        assertTrue(secondsUntilDirect() < 10);
        internet.pass(TimeUnit.SECONDS.toNanos(30));
        a.router().restart();
        assertTrue(longestSilence("NAT started anew") < 6);
        assertTrue(isDirect());
    }

    @Test
    void aNodeWithoutNatWithdrawsItsRelaysWhenTheyAreNoLongerUsed() {
        start(SimulatedNat.NONE, internet::addAtRandom);
        internet.block((to, from) -> to == b && from.equals(a.router().address()));
        internet.pass(TimeUnit.MINUTES.toNanos(1));
        SimulatedPaths node = a.reach().relays().isEmpty() ? b : a; // one end is enough
        List<NodeId> relays = node.reach().relays();
        assertEquals(2, relays.size());
        assertAnnounces(node, 30, relays);

        internet.block((_, _) -> false);
        for (int minutes = 0; minutes < 16 && a.isRelayed(b); minutes++) {
            assertAnnounces(node, 1, relays);
        }
        assertAnnounces(node, 8, relays);
        internet.pass(TimeUnit.MINUTES.toNanos(3));
        assertAnnounces(node, 30, List.of());
        assertTrue(isDirect());
    }

    @Test
    void aNodeBehindNatKeepsItsRelaysWhileAllPathsAreDirect() {
        start(SimulatedNat.PORT_RESTRICTED, internet::addAtRandom);
        internet.pass(TimeUnit.MINUTES.toNanos(1));
        assertTrue(isDirect());
        assertEquals(2, a.reach().relays().size());
        assertAnnounces(a, 30, a.reach().relays());
    }

    private void assertAnnounces(SimulatedPaths node, int minutes, List<NodeId> relays) {
        for (long ticks = TimeUnit.MINUTES.toNanos(minutes) / TICK_NANOS; ticks > 0; ticks--) {
            internet.pass(TICK_NANOS);
            assertEquals(relays, node.reach().relays());
        }
    }

    /// Counters are read once a second, so the time depends on when the block begins.
    @ParameterizedTest
    @ValueSource(ints = {0, 200, 400, 600, 800})
    void aPathThatIsBlockedOneWayIsReplacedByARelay(int millis) {
        start(SimulatedNat.NONE, internet::add);
        assertTrue(secondsUntilDirect() < 10);
        internet.pass(TimeUnit.MILLISECONDS.toNanos(30_000 + millis));
        internet.block((to, from) -> to == b && from.equals(a.router().address()));
        assertTrue(longestSilence("blocked one way") < 10.5);
        assertFalse(isDirect());
    }
}
