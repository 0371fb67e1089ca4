// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

/// A node behind NAT, a public member that can relay, and a peer behind another NAT. The test
/// replies only for the public member.
class PathFinderTest {
    private static final NodeId SELF = new NodeId(0, 1);
    private static final NodeId OPEN = new NodeId(0, 2);
    private static final NodeId PEER = new NodeId(0, 3);
    private static final Endpoint OWN = endpoint("10.1.0.2", 51820);
    private static final Endpoint OUTSIDE = endpoint("198.51.100.7", 40_112);
    private static final Endpoint TUNNEL = endpoint("192.0.2.1", 51820);
    private static final Endpoint RELAY = endpoint("192.0.2.1", 51822);

    private final Map<Long, Endpoint> asked = new HashMap<>();
    private final List<NodeId> pinged = new ArrayList<>();
    private final PathFinder finder =
            new PathFinder(
                    (_, to, _, _) -> {
                        long counter = asked.size();
                        asked.put(counter, to);
                        return counter;
                    },
                    new NoEchoes() {
                        @Override
                        public long echo(NodeId peer, int size, boolean toAgent) {
                            pinged.add(peer);
                            return pinged.size() - 1;
                        }
                    },
                    _ -> {},
                    ZERO);
    private Endpoint seen = OUTSIDE;
    private long answers;

    /// Whether the peer replies first to probes that were sent to others.
    private boolean spoiled;

    private long nowNanos;

    private static Endpoint endpoint(String address, int port) {
        return Endpoint.of(IpAddress.parse(address), port);
    }

    private static PublicKey key(NodeId id) {
        byte[] bytes = new byte[32];
        bytes[0] = (byte) id.low();
        return new PublicKey(bytes);
    }

    private void know(boolean peerNamesRelay) {
        PeerEndpoints open = Topologies.member(OPEN, List.of(TUNNEL), List.of());
        PeerEndpoints peer =
                Topologies.member(
                        PEER,
                        List.of(endpoint("10.2.0.2", 51820)),
                        peerNamesRelay ? List.of(OPEN) : List.of());
        finder.updateTopology(
                Topologies.of(SELF, OWN.address(), List.of(), List.of(open, peer)),
                new PathTime(nowNanos));
    }

    /// Advances some seconds. The public member replies to every probe.
    private void pass(int seconds) {
        long end = nowNanos + TimeUnit.SECONDS.toNanos(seconds);
        observe();
        while (nowNanos < end) {
            long _ = finder.run(new PathTime(nowNanos)).nanos();
            for (int i = 0; i < pinged.size(); i++) {
                if (spoiled || pinged.get(i).equals(OPEN)) {
                    finder.echoed(i, List.of(), new PathTime(nowNanos));
                }
            }
            for (; answers < asked.size(); answers++) {
                Endpoint to = Objects.requireNonNull(asked.get(answers));
                if (spoiled) {
                    finder.answered(finder.peer(PEER), reply(answers), OWN, new PathTime(nowNanos));
                }
                if (to.address().equals(TUNNEL.address())) {
                    finder.answered(finder.peer(OPEN), reply(answers), to, new PathTime(nowNanos));
                }
            }
            nowNanos += TimeUnit.MILLISECONDS.toNanos(50);
        }
        long _ = finder.run(new PathTime(nowNanos)).nanos();
    }

    private Probe reply(long counter) {
        return new Probe(Probe.LENGTH, counter, seen);
    }

    private void observe() {
        PeerState open =
                new PeerState(
                        key(OPEN),
                        PresharedKey.none(),
                        TUNNEL,
                        null,
                        nowNanos + 1,
                        1,
                        0,
                        List.of());
        finder.observe(
                Map.of(OPEN, open), Instant.EPOCH.plusNanos(nowNanos), new PathTime(nowNanos));
    }

    private Map<NodeId, Endpoint> choices() {
        Map<NodeId, Endpoint> choices = new HashMap<>();
        finder.snapshot().paths().forEach((id, path) -> choices.put(id, path.switchTo()));
        choices.values().removeIf(Objects::isNull);
        return choices;
    }

    @Test
    void aNodeBehindNatAnnouncesAndUsesARelay() {
        know(true);
        pass(3);
        PathSnapshot news = finder.snapshot();
        assertEquals(new LocalNat(OUTSIDE, false, true), news.nat());
        assertEquals(List.of(OPEN), news.relays());
        assertTrue(Objects.requireNonNull(news.paths().get(OPEN)).nat(), "needs keepalives");
        assertEquals(Map.of(PEER, RELAY), choices());
        assertEquals(OPEN, Topologies.relay(news, PEER));
    }

    /// After a restart, the running member is not listed as alive yet.
    @ParameterizedTest
    @CsvSource({"0, true", "9, true", "0, false", "9, false"})
    void aRelayIsNotAttributedToADeadMemberWithTheSameAddress(int deadId, boolean listedAlive) {
        NodeId dead = new NodeId(0, deadId);
        PeerEndpoints open = Topologies.member(OPEN, List.of(TUNNEL), List.of());
        List<PeerEndpoints> members =
                List.of(
                        listedAlive ? open : SimulatedGossip.suspected(open),
                        Topologies.member(PEER, List.of(), List.of(OPEN)),
                        SimulatedGossip.suspected(
                                Topologies.member(dead, List.of(TUNNEL), List.of())));
        finder.updateTopology(
                Topologies.of(SELF, OWN.address(), List.of(), members), new PathTime(nowNanos));
        pass(3);

        Map<NodeId, PeerState> states = new TreeMap<>();
        for (NodeId id : List.of(OPEN, dead)) {
            states.put(
                    id,
                    new PeerState(key(id), PresharedKey.none(), TUNNEL, null, 0, 0, 0, List.of()));
        }
        finder.observe(states, Instant.EPOCH.plusNanos(nowNanos), new PathTime(nowNanos));

        assertEquals(OPEN, Topologies.relay(finder.snapshot(), PEER));
    }

    /// The tunnel outlives the agent, so it can use a relay at which the new agent has not
    /// registered.
    @ParameterizedTest
    @CsvSource({"0", "9"})
    void aRelayThatHasNotAnsweredIsAttributedToTheLiveMember(int deadId) {
        PeerEndpoints dead = Topologies.member(new NodeId(0, deadId), List.of(TUNNEL), List.of());
        List<PeerEndpoints> members =
                List.of(
                        Topologies.member(OPEN, List.of(TUNNEL), List.of()),
                        Topologies.member(PEER, List.of(), List.of(OPEN)),
                        SimulatedGossip.suspected(dead));
        finder.updateTopology(Topologies.of(SELF, OWN.address(), List.of(), members), ZERO);

        var state = new PeerState(key(PEER), PresharedKey.none(), RELAY, null, 1, 1, 0, List.of());
        finder.observe(Map.of(PEER, state), Instant.EPOCH, ZERO);

        assertEquals(OPEN, Topologies.relay(finder.snapshot(), PEER));
    }

    @Test
    void aPublicNodeAnnouncesNoRelay() {
        seen = OWN;
        know(false);
        pass(3);
        PathSnapshot news = finder.snapshot();
        assertNull(news.nat());
        assertEquals(List.of(), news.relays());
        assertEquals(Map.of(PEER, endpoint("10.2.0.2", 51820)), choices(), "its first candidate");
    }

    @Test
    void aPublicNodeCutOffFromAMemberAnnouncesARelay() {
        seen = OWN;
        know(false);
        for (int second = 0; second < 15; second++) {
            pass(1);
        }
        assertEquals(List.of(OPEN), finder.snapshot().relays());
    }

    @Test
    void registersAtOnceWhenARelayReturnsFromALongPartition() {
        know(true);
        pass(3);
        List<PeerEndpoints> dead =
                finder.peers().stream()
                        .map(it -> SimulatedGossip.suspected(it.endpoints()))
                        .toList();
        finder.updateTopology(
                Topologies.of(SELF, OWN.address(), List.of(), dead), new PathTime(nowNanos));
        for (int i = 0; i < 100; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(25);
            long _ = finder.run(new PathTime(nowNanos)).nanos();
        }
        asked.clear();

        know(true);
        long _ = finder.run(new PathTime(nowNanos)).nanos();

        assertTrue(asked.containsValue(RELAY), asked::toString);
    }

    @Test
    void aRelayThatLeftIsNotProbed() {
        know(true);
        pass(3);
        finder.updateTopology(
                Topologies.of(SELF, OUTSIDE.address(), List.of(), List.of()),
                new PathTime(nowNanos));
        pass(1);
        assertEquals(List.of(), finder.snapshot().relays());
    }

    @Test
    void ignoresAReplyFromTheWrongPeer() {
        know(true);
        spoiled = true;
        pass(10);
        assertEquals(List.of(OPEN), finder.snapshot().relays());
    }

    @Test
    void aReplayedReplyChangesNoPath() {
        know(false);
        Endpoint elsewhere = endpoint("10.1.0.66", 51820);
        for (int i = 0; i < 20; i++) {
            finder.answered(finder.peer(PEER), reply(-1), elsewhere, new PathTime(nowNanos));
            pass(1);
            assertNotEquals(elsewhere, choices().get(PEER));
        }
    }

    @Test
    void aPathStaysRelayedWhenItsRelayLeaves() {
        know(true);
        pass(3);
        PeerEndpoints peer = finder.peer(PEER).endpoints();
        finder.updateTopology(
                Topologies.of(SELF, OWN.address(), List.of(), List.of(peer)),
                new PathTime(nowNanos));
        finder.observe(Map.of(), Instant.EPOCH, new PathTime(nowNanos));
        assertEquals(OPEN, Topologies.relay(finder.snapshot(), PEER));
    }
}
