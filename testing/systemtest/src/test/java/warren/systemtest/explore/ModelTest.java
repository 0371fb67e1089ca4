// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import warren.systemtest.explore.Expiry.Listing;

final class ModelTest {
    private static final String ENTRY = "websocket=443";
    private static final String OLDER = "public release=" + Release.LAST.name();

    private static Listing listing(World world, String observer, String peer) {
        return new Expiry(world).listing(observer, peer);
    }

    private static int limit(World world, String from, String to) {
        return new Deadlines(world, 0).traffic(Worlds.flow(world, from, to));
    }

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
    void noNodeWaitsForItsSessionBehindAHandshakeFilter() {
        String filter = "inject birch drop-handshakes";
        assertEquals(30, limit(Worlds.cluster(ENTRY, "public", "https-only", filter), "b", "c"));
    }

    @Test
    void aCheckOutlastsTheSessionsBehindAHandshakeFilter() {
        World world = Worlds.lan("inject birch drop-handshakes");
        Deadlines deadlines = new Deadlines(world, 0);
        assertEquals(210, deadlines.horizon(Worlds.flow(world, "a", "b")));
        assertEquals(0, deadlines.horizon(Worlds.flow(world, "a", "c")));
        assertEquals(240, deadlines.reports());
    }

    @Test
    void aHandshakeFilterOffThePathExcusesNothing() {
        World world =
                Worlds.cluster(ENTRY, "symmetric", "https-only", "inject birch drop-handshakes");
        assertEquals(List.of(), new Deadlines(world, 0).exemptions(Worlds.flow(world, "a", "c")));
    }

    @Test
    void slackAllowsNoForbiddenInterruption() {
        World world = Worlds.ephemeral("inject birch kill-agent");
        assertEquals(0, new Deadlines(world, 120).traffic(Worlds.flow(world, "a", "b")));
    }

    @Test
    void theLastReleaseIsNotExcusedButCanBeUpgraded() {
        assertTrue(connects(ENTRY, OLDER, "public", "inject birch drop-wireguard"));
        assertTrue(connects("", OLDER, "public", "inject birch freeze-tunnel"));
        assertTrue(connects("", OLDER, "public", "upgrade birch"));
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

    @Test
    void onlyAJoiningNodeOfTheCurrentBuildCanBeEphemeral() {
        List<Step> steps = Worlds.steps("node alder public; node birch " + Worlds.EPHEMERAL);
        assertEquals(steps, Preconditions.prune(Release.CURRENT, steps));
        assertEquals(List.of(), Preconditions.prune(Release.CURRENT, steps.subList(1, 2)));
        List<Step> older =
                Worlds.steps("node alder public; node birch " + OLDER + " forget-after=30");
        assertEquals(1, Preconditions.prune(Release.CURRENT, older).size());
    }

    @Test
    void theTimeoutIsNoSettingAndIsAtLeast30Seconds() {
        World world =
                Worlds.cluster(
                        "",
                        "public forget-after=10",
                        "public forget-after=45",
                        "set birch relay=off");
        assertEquals(Map.of("relay", "off"), world.node("birch").settings());
        assertEquals(75, new Deadlines(world, 0).expiry(world.node("birch")));
        assertEquals(100, new Deadlines(world, 10).expiry(world.node("cedar")));
        assertEquals(75, new Deadlines(world, 10).expiryWatch());
    }

    @Test
    void anEphemeralNodeMustExpireOnlyIfNoneOfItsPacketsArrive() {
        for (String fault :
                List.of("power-off", "uplink-down", "drop-all direction=out", "drop-udp")) {
            World world = Worlds.cluster("", Worlds.EPHEMERAL, OLDER, "inject birch " + fault);
            assertEquals(Listing.EXPIRES, listing(world, "alder", "birch"), fault);
            assertEquals(Listing.EXPIRES, listing(world, "cedar", "birch"), fault);
        }
        assertEquals(
                Listing.UNSPECIFIED,
                listing(Worlds.ephemeral("inject birch drop-all direction=in"), "alder", "birch"));
        World webSocket =
                Worlds.cluster(ENTRY, Worlds.EPHEMERAL, "public", "inject birch drop-udp");
        assertEquals(Listing.ALWAYS, listing(webSocket, "alder", "birch"));
    }

    @Test
    void anExpiryNeedsAMemberThatCountsDown() {
        String both = "inject birch power-off; inject alder power-off";
        assertEquals(Listing.UNSPECIFIED, listing(Worlds.ephemeral(both), "cedar", "birch"));
        World sole =
                Worlds.cluster(
                        "",
                        Worlds.EPHEMERAL,
                        Worlds.EPHEMERAL,
                        "inject birch power-off; inject cedar power-off");
        assertEquals(Listing.EXPIRES, listing(sole, "alder", "birch"));
    }

    @Test
    void aStoppedAgentNeitherExpiresNorInterruptsAnEphemeralNode() {
        for (String fault : List.of("inject birch kill-agent", "inject birch freeze-agent")) {
            assertEquals(Listing.ALWAYS, listing(Worlds.ephemeral(fault), "alder", "birch"), fault);
            assertEquals(0, limit(Worlds.ephemeral(fault), "a", "b"), fault);
            assertEquals(60, new Deadlines(Worlds.ephemeral(fault), 0).reports(), fault);
            assertEquals(30, limit(Worlds.lan(fault), "a", "b"), fault);
        }
    }

    @Test
    void aPermanentNodeIsAlwaysListedUnlessItIsEvicted() {
        World world = Worlds.ephemeral("inject cedar power-off");
        assertEquals(Listing.ALWAYS, listing(world, "alder", "cedar"));
        assertEquals(Listing.ALWAYS, listing(world, "birch", "cedar"));
        assertEquals(
                Listing.UNSPECIFIED,
                listing(Worlds.ephemeral("evict alder cedar"), "birch", "cedar"));
    }

    @Test
    void aNodeThatWasCutOffDisconnectsNoOtherNode() {
        String cut = "inject cedar uplink-down; check";
        assertEquals(Listing.ALWAYS, listing(Worlds.ephemeral(cut), "cedar", "birch"));
        World returned = Worlds.ephemeral(cut + "; repair cedar uplink-down");
        assertEquals(Listing.ALWAYS, listing(returned, "alder", "birch"));
        assertEquals(0, limit(returned, "a", "b"));
        assertEquals(30, limit(returned, "a", "c"));
        assertEquals(
                30,
                limit(
                        Worlds.ephemeral("inject cedar uplink-down; repair cedar uplink-down"),
                        "a",
                        "b"));
    }

    @Test
    void theOnlyPermanentNodeMayExpireTheOthersButOnlyForItself() {
        World world =
                Worlds.cluster(
                        "",
                        Worlds.EPHEMERAL,
                        Worlds.EPHEMERAL,
                        "inject alder drop-all; check; repair alder drop-all");
        assertEquals(Listing.EVENTUALLY, listing(world, "alder", "birch"));
        assertEquals(Listing.ALWAYS, listing(world, "cedar", "birch"));
    }

    @Test
    void anExpiredNodeMustReturnAfterTheRepair() {
        String repaired = "inject birch power-off; check until=expiry; repair birch power-off";
        assertEquals(Listing.EVENTUALLY, listing(Worlds.ephemeral(repaired), "alder", "birch"));
        assertEquals(30, limit(Worlds.ephemeral(repaired), "a", "b"));
        assertEquals(
                Listing.ALWAYS, listing(Worlds.ephemeral(repaired + "; check"), "alder", "birch"));
    }

    @Test
    void aContainerOnTwoNetworksReachesBothButDoesNotJoinThem() {
        assertEquals(
                List.of("ae", "be", "ce", "ea", "eb", "ec"),
                forbidden("attach birch d also=red; attach cedar e network=red"));
    }

    @Test
    void aDelayExcusesNoTraffic() {
        World world = Worlds.lan("inject birch delay millis=1000");
        assertTrue(world.pairs().stream().allMatch(new Connectivity(world)::supports));
        assertEquals(30, limit(world, "a", "b"));
    }
}
