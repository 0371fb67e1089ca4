// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.net.IpAddress;

/// Firewalls that pass probes, but not the tunnel's traffic, on virtual time. The seed decides the
/// order of the nodes' IDs, their NATs and when things happen.
class FilteredPathSimulationTest {
    private final long seed = Long.getLong("warren.seed", 1);

    enum Filter {
        WIREGUARD,
        OUTBOUND_WIREGUARD,
        INBOUND_WIREGUARD,
        LARGE,
        OUTBOUND_LARGE,
        INBOUND_LARGE;

        TunnelHealth symptom() {
            return name().endsWith("LARGE") ? TunnelHealth.SMALL_ONLY : TunnelHealth.FILTERED;
        }

        boolean drops(boolean outbound, boolean wireguard, int size) {
            return !name().startsWith(outbound ? "INBOUND" : "OUTBOUND")
                    && (symptom() == TunnelHealth.FILTERED ? wireguard : size > 540);
        }
    }

    private final Random random = new Random(seed * 0x9e3779b97f4a7c15L);
    private final SimulatedInternet internet = new SimulatedInternet();
    private final Map<String, List<Object>> states = new HashMap<>();
    private final List<String> history = new ArrayList<>();
    private SimulatedPaths hub;
    private SimulatedPaths member;
    private SimulatedPaths filtered;

    private void cluster(boolean entryPoint) {
        List<Runnable> steps =
                new ArrayList<>(
                        List.of(
                                () -> hub = internet.add(SimulatedNat.NONE),
                                () -> member = addAnywhere(),
                                () -> filtered = addAnywhere()));
        Collections.shuffle(steps, random);
        steps.forEach(Runnable::run);
        if (entryPoint) {
            hub.listen(true);
        }
        for (SimulatedPaths node : internet.nodes()) {
            node.sendLargePackets();
            internet.nodes().stream().filter(it -> it != node).forEach(node::talkTo);
        }
    }

    private SimulatedPaths addAnywhere() {
        return internet.add(
                random.nextBoolean() ? SimulatedNat.NONE : SimulatedNat.PORT_RESTRICTED);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            internet.pass(TimeUnit.SECONDS.toNanos(1));
            note("to the hub", filtered, hub);
            note("from the hub", hub, filtered);
            note("to the member", filtered, member);
            note("from the member", member, filtered);
        }
    }

    private void note(String direction, SimulatedPaths from, SimulatedPaths to) {
        PathSnapshot.Path path = from.describe(to);
        List<Object> state =
                path == null
                        ? List.of()
                        : List.of(path.selected().getClass().getSimpleName(), path.health());
        if (!state.equals(states.put(direction, state))) {
            history.add(
                    TimeUnit.NANOSECONDS.toSeconds(internet.nowNanos())
                            + " s "
                            + direction
                            + " "
                            + state);
        }
    }

    private void install(Filter filter, SimulatedPaths... towards) {
        IpAddress own = filtered.router().address();
        List<IpAddress> others = Stream.of(towards).map(it -> it.router().address()).toList();
        internet.filter(
                (from, to, wireguard, size) ->
                        ((from.equals(own) && others.contains(to))
                                        || (to.equals(own) && others.contains(from)))
                                && filter.drops(from.equals(own), wireguard, size));
    }

    private Supplier<String> describe(SimulatedPaths peer) {
        return () -> "seed %d, %s to %s: %s".formatted(seed, filtered, peer, history);
    }

    /// Passes time, and checks that traffic stops for no longer than a trial takes.
    ///
    /// @return how often either end tried the direct path
    private int assertTrafficFlows(int seconds, SimulatedPaths peer) {
        int trials = 0;
        int stalled = 0;
        boolean wasDirect = false;
        for (int second = 0; second < seconds; second++) {
            stalled = filtered.reaches(peer) && peer.reaches(filtered) ? 0 : stalled + 1;
            assertTrue(stalled <= 1, describe(peer));
            boolean direct = !filtered.path(peer).isIndirect() || !peer.path(filtered).isIndirect();
            trials += direct && !wasDirect ? 1 : 0;
            wasDirect = direct;
            pass(1);
        }
        return trials;
    }

    private void assertReturnsToDirectPaths(int seconds) {
        internet.filter((_, _, _, _) -> false);
        pass(seconds);
        for (SimulatedPaths peer : List.of(hub, member)) {
            assertFalse(filtered.path(peer).isIndirect(), describe(peer));
            assertNull(filtered.describe(peer).avoided(), describe(peer));
        }
    }

    @ParameterizedTest
    @EnumSource
    void fallsBackToWebSocketWithin30Seconds(Filter filter) {
        cluster(true);
        pass(random.nextBoolean() ? 0 : 60 + random.nextInt(20));
        install(filter, hub, member);
        pass(30);
        assertEquals(0, assertTrafficFlows(200, member), describe(member));
        assertEquals(0, assertTrafficFlows(1200, hub), describe(hub));
        assertEquals(filter.symptom(), filtered.describe(hub).avoided(), describe(hub));
        assertReturnsToDirectPaths(40);
    }

    @ParameterizedTest
    @EnumSource
    void fallsBackToARelayWithin30Seconds(Filter filter) {
        cluster(false);
        pass(random.nextBoolean() ? 0 : 60 + random.nextInt(20));
        install(filter, member);
        pass(30);
        // An end that has not seen the check fail, or a new NAT mapping, costs one trial.
        assertTrue(assertTrafficFlows(60, member) <= 1, describe(member));
        assertEquals(0, assertTrafficFlows(1200, member), describe(member));
        assertReturnsToDirectPaths(40);
    }

    @ParameterizedTest
    @EnumSource
    void theFirstBackoffEndsWithoutATrialWhileTheFilterIsSeen(Filter filter) {
        cluster(true);
        pass(60 + random.nextInt(20));
        install(filter, hub, member);
        for (int second = 0; !filtered.path(hub).isIndirect(); second++) {
            assertTrue(second < 30, describe(hub));
            pass(1);
        }
        pass(5);

        assertEquals(0, assertTrafficFlows(60, hub), describe(hub));
    }

    /// The replies to a test of the filter then take longer than the usual timeout.
    @ParameterizedTest
    @ValueSource(ints = {300, 600, 1000})
    void aFilterOnASlowLinkIsNotRetried(int delayMillis) {
        cluster(true);
        pass(60 + random.nextInt(20));
        internet.delay(hub, TimeUnit.MILLISECONDS.toNanos(delayMillis));
        pass(20);
        install(Filter.LARGE, hub, member);
        for (int second = 0; !filtered.path(hub).isIndirect(); second++) {
            assertTrue(second < 120, describe(hub));
            pass(1);
        }
        pass(5);

        for (int second = 0; second < 200; second++) {
            assertTrue(filtered.path(hub).isIndirect(), describe(hub));
            pass(1);
        }
    }

    /// A trial needs a handshake and four rounds, and the way back needs another handshake.
    @Test
    void aFailedRetryOnASlowLinkCostsAtMostTenRoundTrips() {
        cluster(true);
        internet.seeThroughDisguises();
        pass(60 + random.nextInt(20));
        internet.delay(hub, Timings.SECOND / 2);
        pass(20);
        install(Filter.WIREGUARD, hub, member);
        pass(150);
        boolean retried = false;
        int stalled = 0;
        for (int second = 0; second < 900; second++) {
            retried |= !filtered.path(hub).isIndirect();
            stalled = filtered.reaches(hub) ? 0 : stalled + 1;
            assertTrue(stalled <= 10, describe(hub));
            pass(1);
        }
        assertTrue(retried, describe(hub));
    }

    @Test
    void aFilterThatPassesDisguisedProbesCausesOnlyOneMoreTrial() {
        cluster(true);
        internet.seeThroughDisguises();
        install(Filter.WIREGUARD, hub, member);
        pass(30);
        int trials = assertTrafficFlows(1020, hub);
        assertTrue(trials <= 5, describe(hub));
        assertReturnsToDirectPaths(660);
    }

    @Test
    void aHostThatDropsEchoesKeepsItsDirectPaths() {
        cluster(true);
        pass(60);
        filtered.dropEchoes();
        assertEquals(1, assertTrafficFlows(300, hub), describe(hub));
        for (SimulatedPaths peer : List.of(hub, member)) {
            assertFalse(filtered.path(peer).isIndirect(), describe(peer));
            assertEquals(
                    TunnelHealth.ECHOES_DROPPED, peer.describe(filtered).health(), describe(peer));
        }
    }

    @ParameterizedTest
    @EnumSource
    void withoutAnAlternativeTheFaultIsReportedUntilItEnds(Filter filter) {
        cluster(false);
        pass(60);
        install(filter, hub, member);
        pass(30);
        for (int left = 100 + random.nextInt(60); left > 0; left--) {
            assertTrue(filtered.describe(hub).health().isFailure(), describe(hub));
            assertTrue(filtered.describe(member).health().isFailure(), describe(member));
            pass(1);
        }
        internet.filter((_, _, _, _) -> false);
        pass(30);
        for (SimulatedPaths peer : List.of(hub, member)) {
            assertTrue(filtered.reaches(peer), describe(peer));
            assertEquals(TunnelHealth.PRESUMED, filtered.describe(peer).health(), describe(peer));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OUTBOUND_WIREGUARD", "INBOUND_WIREGUARD"})
    void aOneWayFilterIsNotTakenForAHostFirewall(Filter filter) {
        cluster(false);
        pass(60 + random.nextInt(10));
        install(filter, hub, member);
        pass(60);
        assertFalse(history.toString().contains("ECHOES_DROPPED"), describe(hub));
        assertEquals(TunnelHealth.FILTERED, hub.describe(filtered).health(), describe(hub));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void heavyLossMovesTrafficToWebSocketWhereItStays(boolean alsoOutbound) {
        cluster(true);
        pass(60);
        IpAddress own = filtered.router().address();
        internet.filter(
                (from, to, _, _) ->
                        ((alsoOutbound && from.equals(own)) || to.equals(own))
                                && random.nextInt(100) < 70);
        pass(60);
        int direct = 0;
        int reported = 0;
        for (int second = 0; second < 600; second++) {
            pass(1);
            direct += filtered.path(hub).isIndirect() ? 0 : 1;
            reported += filtered.describe(hub).avoided() == TunnelHealth.LOSSY ? 1 : 0;
        }
        // A run of lucky tests can still cause a retry, after which the report starts again.
        assertTrue(direct <= 8 && reported >= 500, describe(hub));
        internet.filter((_, _, _, _) -> false);
        assertReturnsToDirectPaths(60);
    }

    /// With loss in both directions, some checks get no reply at all.
    @Test
    void heavyLossWithoutAnAlternativeIsReportedUntilItEnds() {
        cluster(false);
        pass(60);
        IpAddress own = filtered.router().address();
        internet.filter(
                (from, to, _, _) ->
                        (from.equals(own) || to.equals(own)) && random.nextInt(100) < 70);
        pass(60);
        for (int second = 0; second < 600; second++) {
            pass(1);
            assertTrue(filtered.describe(hub).health().isFailure(), describe(hub));
            assertTrue(hub.describe(filtered).health().isFailure(), describe(hub));
        }
        internet.filter((_, _, _, _) -> false);
        pass(30);
        assertEquals(TunnelHealth.PRESUMED, filtered.describe(hub).health(), describe(hub));
    }

    @Test
    void aFilterThatReturnsIsWatchedAgain() {
        cluster(true);
        for (int time = 0; time < 3; time++) {
            install(Filter.WIREGUARD, hub, member);
            pass(90);
            assertTrue(filtered.path(hub).isIndirect(), describe(hub));
            assertReturnsToDirectPaths(60);
        }
    }

    @Test
    void connectsToARelayedEntryPointToReachItsClient() {
        cluster(true);
        internet.add(SimulatedNat.NONE);
        IpAddress client = member.router().address();
        IpAddress own = filtered.router().address();
        Set<IpAddress> pair = Set.of(own, hub.router().address());
        SimulatedInternet.Filter noUdp =
                (from, to, _, _) -> from.equals(client) || to.equals(client);
        internet.filter(noUdp);
        pass(60 + random.nextInt(20));
        internet.filter(
                (from, to, wireguard, size) ->
                        noUdp.drops(from, to, wireguard, size)
                                || (wireguard && pair.contains(from) && pair.contains(to)));
        pass(30);
        assertTrue(filtered.reaches(member), describe(member));
    }

    @Test
    void aRelayWithTheSmallestPathMtuCarriesTraffic() {
        cluster(false);
        pass(60);
        IpAddress relay = hub.router().address();
        internet.filter(
                (from, to, wireguard, size) ->
                        from.equals(relay) || to.equals(relay) ? wireguard && size > 1200 : true);
        pass(30);
        assertEquals(0, assertTrafficFlows(120, member), describe(member));
        assertEquals(1200, filtered.path(member).mtu(), describe(member));
        assertEquals(1200, member.path(filtered).mtu(), describe(member));

        internet.filter((from, to, _, _) -> !from.equals(relay) && !to.equals(relay));
        pass(15);
        assertEquals(1280, filtered.path(member).mtu(), describe(member));
    }

    @Test
    void moderateLossFailsNoPath() {
        cluster(true);
        pass(60);
        internet.filter((_, _, _, _) -> random.nextInt(100) < 5);
        for (int second = 0; second < 600; second++) {
            pass(1);
            assertFalse(filtered.describe(hub).health().isFailure(), describe(hub));
        }
    }

    /// The loss exhausts the budget of the path's checks, but not at every moment.
    @ParameterizedTest
    @ValueSource(ints = {300, 420, 540, 660, 780, 900})
    void aFilterOnALossyPathIsFoundWithin30Seconds(int lossySeconds) {
        hub = internet.add(SimulatedNat.NONE);
        member = internet.add(SimulatedNat.NONE);
        filtered = internet.add(SimulatedNat.NONE);
        filtered.sendLargePackets();
        filtered.talkTo(member);
        member.talkTo(filtered);
        IpAddress relay = hub.router().address();
        IntFunction<SimulatedInternet.Filter> lossy =
                largest ->
                        (from, to, _, size) ->
                                !from.equals(relay)
                                        && !to.equals(relay)
                                        && (size > largest || random.nextInt(100) < 22);
        internet.filter(lossy.apply(1500));
        pass(lossySeconds);

        internet.filter(lossy.apply(540));
        for (int second = 0; !filtered.path(member).isIndirect(); second++) {
            assertTrue(second < 30, describe(member));
            pass(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 30})
    void idlePeersShareOneCheckInTenSeconds(int peers) {
        SimulatedPaths node = internet.add(SimulatedNat.NONE);
        for (int i = 0; i < peers; i++) {
            node.talkTo(internet.add(SimulatedNat.NONE));
        }
        // Ends before the sessions are renewed. Handshakes that cross lose a ping, which adds
        // checks.
        internet.pass(TimeUnit.SECONDS.toNanos(15));
        long before = node.echoBytes();
        internet.pass(TimeUnit.SECONDS.toNanos(100));
        assertEquals(10, (node.echoBytes() - before) / 1200.0, 1);
    }
}
