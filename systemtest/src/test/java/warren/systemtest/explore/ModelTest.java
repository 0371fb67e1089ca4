// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ModelTest {
    private static final String ENTRY = "websocket=443";

    private static boolean connects(String alder, String birch, String cedar, String then) {
        return new Connectivity(Worlds.cluster(alder, birch, cedar, then))
                .connects("birch", "cedar");
    }

    private static List<String> forbidden(String then) {
        return new Policy(Worlds.lan(then))
                .forbidden().stream()
                        .map(it -> it.from().name() + it.to().name())
                        .sorted()
                        .toList();
    }

    @Test
    void aFilteredNodeNeedsAnEntryPoint() {
        for (String fault :
                List.of("drop-udp direction=in", "drop-wireguard", "drop-large above=1228")) {
            assertFalse(connects("", "symmetric", "public", "inject birch " + fault), fault);
            assertTrue(connects(ENTRY, "symmetric", "public", "inject birch " + fault), fault);
        }
        assertTrue(connects("", "symmetric", "public", "inject birch drop-large above=1280"));
        assertFalse(connects(ENTRY, "proxy", "public", "inject alder drop-https"));
    }

    @Test
    void aRelayBridgesOneBrokenPair() {
        String cut = "inject birch drop-udp peer=cedar";
        assertTrue(connects("", "public", "public", cut));
        assertFalse(connects("", "public", "public", cut + "; inject alder drop-relay-port"));
        assertFalse(connects("", "symmetric", "symmetric", "inject alder power-off"));
    }

    @Test
    void aSessionWithTheEntryPointDelaysTheWayAroundAHandshakeFilter() {
        String filter = "inject birch drop-handshakes";
        assertFalse(connects(ENTRY, "public", "https-only", filter));
        assertTrue(connects(ENTRY, "public", "https-only", filter + "; reboot birch"));
    }

    @Test
    void anOlderReleaseIsExcusedOnlyInAMixedCluster() {
        String old = "public release=44c7da73";
        assertTrue(connects(ENTRY, old, "public", "inject birch drop-udp"));
        World mixed = Worlds.cluster(ENTRY, old, "public", "inject birch drop-wireguard");
        assertFalse(new Connectivity(mixed).connects("birch", "cedar"));
        assertTrue(
                new Connectivity(new World(new Release("44c7da73"), mixed.history()))
                        .connects("birch", "cedar"));
    }

    @Test
    void trafficOutlivesAnAgentUntilSomethingChanges() {
        assertTrue(connects("", "public", "public", "inject birch kill-agent"));
        assertFalse(connects("", "public", "public", "inject birch kill-agent; rotate-key cedar"));
    }

    @Test
    void aFrozenProcessMustBeReplaced() {
        assertTrue(connects("", "public", "public", "inject birch freeze-tunnel"));
        assertTrue(connects("", "symmetric", "symmetric", "inject alder freeze-relay"));
        assertTrue(connects(ENTRY, "proxy", "public", "inject birch freeze-websocket"));
        assertFalse(
                connects("", "public release=44c7da73", "public", "inject birch freeze-tunnel"));
    }

    @Test
    void onlyReportsWaitForALargerMtu() {
        String fault = "inject birch drop-large above=1280";
        assertEquals(60, new Deadlines(Worlds.lan(fault), 0).reports());
        World repaired = Worlds.lan(fault + "; repair birch drop-large");
        assertEquals(150, new Deadlines(repaired, 0).reports());
        assertEquals(30, new Deadlines(repaired, 0).traffic(Worlds.flow(repaired, "a", "b")));
    }

    @Test
    void rulesIsolationAndRevocationForbidTraffic() {
        assertEquals(List.of("ad", "cd"), forbidden("attach alder d allow=b"));
        assertEquals(List.of("ac", "bc", "ca", "cb"), forbidden("evict alder cedar"));
        assertEquals(6, forbidden("add-device alder d; remove-device alder d").size());
        assertEquals(
                List.of("db", "dc"),
                forbidden("attach alder d network=red; inject alder lose-rules"));
    }

    @Test
    void onlyTheDamagedContainerGetsMoreTime() {
        World world = Worlds.lan("inject alder container-lose-link container=a");
        assertEquals(90, new Deadlines(world, 0).traffic(Worlds.flow(world, "a", "b")));
        assertEquals(30, new Deadlines(world, 0).traffic(Worlds.flow(world, "b", "c")));
    }
}
