// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Two devices and a link in memory, in simulated time. [SimChecker] checks the invariants for
/// every run; these tests check particular ones.
final class SimulationTest {
    private final SimNetwork network = new SimNetwork(1, 2);
    private final SimNode a = network.nodes.get(0);
    private final SimNode b = network.nodes.get(1);

    @Test
    void sixHoursOfRekeyingLoseNothing() {
        SimTraffic traffic = new SimTraffic(network);
        network.run(6, TimeUnit.HOURS);
        traffic.stop();
        network.run(1, TimeUnit.SECONDS);
        network.checker.checkAllDelivered(0, network.now());
        int initiations = network.checker.initiations();
        assertTrue(initiations >= 178 && initiations <= 200, initiations + " handshakes in 6 h");
    }

    @Test
    void oneWayTrafficLosesNothingEither() {
        every(500, () -> network.checker.send(a, b));
        network.run(1, TimeUnit.HOURS);
        int initiations = network.checker.initiations();
        network.checker.checkAllDelivered(0, network.now() - 10_000_000);
        assertTrue(initiations >= 29 && initiations <= 32, initiations + " handshakes in 1 h");
    }

    @Test
    void aPeerThatOnlyReceivesSendsKeepalives() {
        every(500, () -> network.checker.send(a, b));
        network.run(100, TimeUnit.SECONDS);
        // otherwise a would believe after 15 s that b is dead
        assertEquals(1, network.checker.initiations());
    }

    @Test
    void idleDevicesSendNothing() {
        network.run(1, TimeUnit.HOURS);
        assertEquals(0, network.checker.datagrams());
    }

    @Test
    void anIdleSessionFallsSilentAndIsForgotten() {
        network.checker.send(a, b);
        network.run(30, TimeUnit.SECONDS);
        network.checker.checkAllDelivered(0, network.now());
        int datagrams = network.checker.datagrams();
        network.run(9, TimeUnit.MINUTES);
        assertEquals(datagrams, network.checker.datagrams());
        assertEquals(0, a.device().indices().size());
        assertEquals(0, b.device().indices().size());
    }

    @Test
    void handshakesWithADeadPeerStopAfter90Seconds() {
        network.setAllLinks(SimLink.DOWN);
        network.checker.send(a, b);
        network.run(20, TimeUnit.MINUTES);
        int initiations = network.checker.initiations();
        assertTrue(initiations >= 17 && initiations <= 19, initiations + " initiations");
        assertEquals(0, a.device().indices().size());
        network.setAllLinks(SimLink.GOOD);
        network.checker.send(a, b);
        network.run(1, TimeUnit.SECONDS);
        assertTrue(network.checker.deliveredSince(a, b, 0));
    }

    @Test
    void aPeerThatOnlySendsNoticesARestart() {
        every(500, () -> network.checker.send(a, b));
        network.run(30, TimeUnit.SECONDS);
        b.start();
        long restarted = network.now();
        // 15 s without an answer, the jitter, and 5 s between two initiations
        network.run(21, TimeUnit.SECONDS);
        assertTrue(network.checker.deliveredSince(a, b, restarted));
    }

    @Test
    void restartWithTheClockAYearBackReconnectsAtOnce() {
        network.checker.send(b, a);
        network.run(10, TimeUnit.MINUTES);
        b.setWallClockBy(-365 * 86_400);
        b.start();
        long restarted = network.now();
        network.checker.send(b, a);
        network.run(1, TimeUnit.SECONDS);
        assertTrue(network.checker.deliveredSince(b, a, restarted));
    }

    @Test
    void roamingPeerIsLearntFromItsNextPacket() {
        network.checker.send(a, b);
        network.run(1, TimeUnit.SECONDS);
        b.moveUnderlay();
        network.checker.send(b, a);
        network.run(1, TimeUnit.SECONDS);
        long moved = network.now();
        network.checker.send(a, b);
        network.run(1, TimeUnit.SECONDS);
        assertTrue(network.checker.deliveredSince(a, b, moved));
        assertEquals(b.underlay(), a.peer(b).endpoint().address());
    }

    @Test
    void persistentKeepalivesKeepAMovingPeerReachable() {
        b.setPersistentKeepalive(25);
        network.run(1, TimeUnit.HOURS);
        b.moveUnderlay();
        network.run(26, TimeUnit.SECONDS);
        long moved = network.now();
        network.checker.send(a, b);
        network.run(1, TimeUnit.SECONDS);
        assertTrue(network.checker.deliveredSince(a, b, moved));
        int expected = 3600 / 25;
        int datagrams = network.checker.datagrams();
        assertTrue(datagrams >= expected && datagrams < 2 * expected, datagrams + " datagrams");
    }

    @Test
    void underLoadACookieLetsTheHandshakeThrough() {
        b.setUnderLoad(true);
        network.checker.send(a, b);
        network.run(1, TimeUnit.SECONDS);
        assertTrue(!network.checker.deliveredSince(a, b, 0));
        assertEquals(1, b.device().drops().count(Drop.COOKIE_REQUIRED));
        assertNull(a.peer(b).lastHandshake());
        network.run(6, TimeUnit.SECONDS);
        assertTrue(network.checker.deliveredSince(a, b, 0));
    }

    @Test
    void simultaneousInitiationsConverge() {
        for (int round = 0; round < 20; round++) {
            network.checker.send(a, b);
            network.checker.send(b, a);
            network.run(10, TimeUnit.MINUTES); // long enough to need new sessions
        }
        network.checker.checkAllDelivered(0, network.now());
    }

    /// If both sides begin at once, there are two sessions, one for each direction. Each side
    /// renews its own when it is due. With a long delay, many packets are in flight then.
    @Test
    void crossedSessionsAreRenewedWithoutLoss() {
        long delay = TimeUnit.MILLISECONDS.toNanos(150);
        network.setAllLinks(new SimLink(0, 0, delay, delay));
        every(40, () -> network.checker.send(a, b));
        every(40, () -> network.checker.send(b, a));
        network.run(10, TimeUnit.MINUTES);
        network.checker.checkAllDelivered(TimeUnit.SECONDS.toNanos(10), network.now() - 2 * delay);
    }

    private void every(long millis, Runnable action) {
        action.run();
        network.after(TimeUnit.MILLISECONDS.toNanos(millis), () -> every(millis, action));
    }
}
