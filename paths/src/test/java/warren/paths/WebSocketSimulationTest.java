// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two entry points, two nodes that lose UDP and three others find their paths on virtual time. The
/// seed decides the order of their IDs, their NATs and when things happen.
class WebSocketSimulationTest {
    private final long seed = Long.getLong("warren.seed", 1);

    private final Random random = new Random(seed * 0x9e3779b97f4a7c15L);
    private final SimulatedInternet internet = new SimulatedInternet();
    private final List<SimulatedPaths> entries = new ArrayList<>();
    private final List<SimulatedPaths> blocked = new ArrayList<>();

    /// The first and the last ID are ordinary nodes', so each blocked node has peers in both
    /// orders.
    @BeforeEach
    void cluster() {
        List<String> roles =
                new ArrayList<>(List.of("entry", "entry", "blocked", "blocked", "other"));
        Collections.shuffle(roles, random);
        roles.addFirst("other");
        roles.addLast("other");
        for (String role : roles) {
            boolean open = role.equals("entry") || random.nextBoolean();
            SimulatedPaths node =
                    internet.add(open ? SimulatedNat.NONE : SimulatedNat.PORT_RESTRICTED);
            if (role.equals("entry")) {
                node.listen(true);
                entries.add(node);
            } else if (role.equals("blocked")) {
                blocked.add(node);
            }
        }
        internet.nodes().forEach(node -> peers(node).forEach(node::talkTo));
    }

    private List<SimulatedPaths> peers(SimulatedPaths node) {
        return internet.nodes().stream().filter(it -> it != node).toList();
    }

    private void pass(int seconds) {
        internet.pass(TimeUnit.SECONDS.toNanos(seconds));
    }

    private void passAbout(int seconds) {
        internet.pass(TimeUnit.MILLISECONDS.toNanos(1000L * seconds + random.nextInt(20_000)));
    }

    private void blockUdp(boolean alsoInbound, List<SimulatedPaths> down) {
        internet.block(
                (to, from) ->
                        (alsoInbound && blocked.contains(to))
                                || down.contains(to)
                                || internet.nodes().stream()
                                        .filter(it -> blocked.contains(it) || down.contains(it))
                                        .anyMatch(it -> it.router().address().equals(from)));
    }

    private void assertConnected(List<SimulatedPaths> except) {
        for (SimulatedPaths node : blocked) {
            for (SimulatedPaths peer : peers(node)) {
                assertTrue(
                        except.contains(peer) || (node.reaches(peer) && peer.reaches(node)),
                        () ->
                                "seed %d: %s to %s by %s, back by %s"
                                        .formatted(
                                                seed,
                                                node,
                                                peer,
                                                node.path(peer),
                                                peer.path(node)));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "true, 60", "false, 60"})
    void fallsBackWithin30SecondsAndReturnsWithin90(boolean alsoInbound, int withUdp) {
        pass(withUdp);
        blockUdp(alsoInbound, List.of());
        pass(30);
        assertConnected(List.of());

        // Long enough for every backoff to reach its maximum, and ending in any phase of it.
        passAbout(600 + random.nextInt(300));
        assertConnected(List.of());
        for (SimulatedPaths node : internet.nodes()) {
            assertEquals(
                    blocked.contains(node) ? 2 : 0,
                    node.connections().size(),
                    "seed " + seed + ": " + node);
        }

        internet.block((_, _) -> false);
        pass(90);
        assertConnected(List.of());
        for (SimulatedPaths node : blocked) {
            for (SimulatedPaths peer : peers(node)) {
                assertTrue(
                        node.path(peer) instanceof SelectedPath.Direct
                                && peer.path(node) instanceof SelectedPath.Direct,
                        () ->
                                "seed %d: %s to %s by %s"
                                        .formatted(seed, node, peer, node.path(peer)));
            }
            assertEquals(Set.of(), node.connections());
        }
    }

    /// Neither gossip nor the tunnel's counters show this fault to the node that has to connect.
    @Test
    void fallsBackAlthoughTheEntryPointsPacketsStillArrive() {
        SimulatedInternet pair = new SimulatedInternet();
        SimulatedPaths entry = pair.add(SimulatedNat.NONE);
        SimulatedPaths client = pair.add(SimulatedNat.PORT_RESTRICTED);
        entry.listen(true);
        entry.talkTo(client);
        client.talkTo(entry);
        client.suspectNobody();
        pair.pass(TimeUnit.MILLISECONDS.toNanos(30_000 + random.nextInt(20_000)));

        pair.block((to, _) -> to == entry);
        pair.pass(TimeUnit.SECONDS.toNanos(25));
        assertTrue(client.reaches(entry) && entry.reaches(client), client.path(entry)::toString);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "0, false", "1, false"})
    void theOtherEntryPointTakesOverWithin15Seconds(int index, boolean wholeHost) {
        blockUdp(true, List.of());
        passAbout(60);
        SimulatedPaths failed = entries.get(index);
        failed.listen(false);
        blockUdp(true, wholeHost ? List.of(failed) : List.of());
        pass(15);
        assertConnected(List.of(failed));

        passAbout(100);
        failed.listen(true);
        blockUdp(true, List.of());
        // If both ends switch paths at once, an end can be left with a session that its peer has
        // just discarded. WireGuard replaces that session after 15 s.
        pass(20);
        assertConnected(List.of());
    }

    @Test
    void anEntryPointThatIsDownStartsNoConnection() {
        pass(60);
        SimulatedPaths failed = entries.getFirst();
        failed.listen(false);
        internet.block((to, from) -> to == failed || from.equals(failed.router().address()));
        for (int second = 0; second < 100; second++) {
            pass(1);
            peers(failed).forEach(node -> assertEquals(Set.of(), node.connections()));
        }
        peers(failed).forEach(node -> assertEquals(Set.of(), node.missed()));
    }

    @Test
    void aNodeThatReachesNoEntryPointReportsThem() {
        entries.forEach(it -> it.listen(false));
        blockUdp(true, List.of());
        pass(30);
        assertEquals(
                Set.of(entries.getFirst().id(), entries.getLast().id()),
                blocked.getFirst().missed());
        assertFalse(blocked.getFirst().reaches(entries.getFirst()));
    }
}
