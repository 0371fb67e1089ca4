// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Timings.SECOND;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.cluster.simulation.WireGuardModel;
import warren.net.IpAddress;

/// A node has UDP to an entry point, and needs its relay to reach a member that has only HTTPS.
class RelayObstaclesSimulationTest {
    private final SimulatedInternet internet = new SimulatedInternet();
    private final SimulatedPaths entry = internet.addAtRandom(SimulatedNat.NONE);
    private final SimulatedPaths httpsOnly = internet.addAtRandom(SimulatedNat.PORT_RESTRICTED);
    private SimulatedPaths node;
    private boolean filtersHandshakes;
    private boolean lacksUdp;

    private void start(SimulatedNat nat) {
        node = internet.addAtRandom(nat);
        entry.listen(true);
        node.talkTo(httpsOnly);
        node.talkTo(entry);
        internet.filter(
                (from, to, wireguard, size) ->
                        involves(httpsOnly, from, to)
                                || (lacksUdp && involves(node, from, to))
                                || (filtersHandshakes && wireguard && isHandshake(size)));
        SimulatedGossip.start(internet);
    }

    private static boolean involves(SimulatedPaths one, IpAddress from, IpAddress to) {
        return from.equals(one.router().address()) || to.equals(one.router().address());
    }

    private static boolean isHandshake(int size) {
        return size == WireGuardModel.INITIATION_SIZE || size == WireGuardModel.RESPONSE_SIZE;
    }

    private void assertReaches(SimulatedPaths other, int seconds) {
        for (int second = 0; second < seconds; second++) {
            assertTrue(
                    node.reaches(other),
                    internet.nowNanos() / SECOND + " s: " + node.stateOfPath(other));
            internet.pass(SECOND);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "SYMMETRIC"})
    void aClosedRelayPortMovesOnlyRelayedTrafficToWebSocket(SimulatedNat nat) {
        start(nat);
        internet.pass(30 * SECOND + internet.jitter(30 * SECOND));

        internet.closeRelayPort((_, _) -> true);
        assertReaches(entry, 30);
        assertReaches(httpsOnly, 300);
        assertFalse(node.path(entry).isIndirect());
        assertEquals(Set.of(entry.id()), node.closedRelayPorts());

        internet.closeRelayPort((_, _) -> false);
        assertReaches(httpsOnly, 60);
        assertInstanceOf(SelectedPath.Relayed.class, node.path(httpsOnly));
        assertEquals(Set.of(), node.closedRelayPorts());
        assertEquals(Set.of(), node.connections());
    }

    /// The relay ignores packets from a former registration, so the path must follow at once.
    @ParameterizedTest
    @EnumSource(names = {"NONE", "SYMMETRIC"})
    void openingTheRelayPortHardlyInterruptsTraffic(SimulatedNat nat) {
        start(nat);
        internet.closeRelayPort((_, _) -> true);
        internet.pass(90 * SECOND + internet.jitter(30 * SECOND));

        internet.closeRelayPort((_, _) -> false);
        for (int step = 0; step < 200; step++) {
            internet.pass(SECOND / 10);
            assertTrue(
                    internet.nowNanos() - node.heardNanos(httpsOnly) < 3 * SECOND / 2,
                    "step " + step);
        }
        assertInstanceOf(SelectedPath.Relayed.class, node.path(httpsOnly));
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "SYMMETRIC"})
    void regainingUdpWithoutTheRelayPortKeepsTheRelayOnWebSocket(SimulatedNat nat) {
        start(nat);
        internet.closeRelayPort((_, _) -> true);
        lacksUdp = true;
        internet.pass(90 * SECOND + internet.jitter(30 * SECOND));
        assertTrue(node.path(entry).isIndirect());

        lacksUdp = false;
        assertReaches(httpsOnly, 120);
        assertFalse(node.path(entry).isIndirect());
        assertEquals(Set.of(entry.id()), node.closedRelayPorts());
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "SYMMETRIC"})
    void aNewSessionDoesNotWaitUntilAHandshakeFilterEndsTheOldOnes(SimulatedNat nat) {
        start(nat);
        internet.pass(30 * SECOND + internet.jitter(30 * SECOND));

        filtersHandshakes = true;
        httpsOnly.reboot();
        assertReaches(entry, 30);
        assertReaches(httpsOnly, 300);

        filtersHandshakes = false;
        internet.pass(40 * SECOND);
        assertFalse(node.path(entry).isIndirect());
    }
}
