// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.port.Loopback;

class RelaySelectorTest {
    private static final NodeId SELF = new NodeId(0, 9);
    private static final NodeId PEER = new NodeId(0, 8);

    /// Either of two relays may be the entry point, so one case contradicts the order of the
    /// hashes.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anEntryPointIsTriedBeforeThisNodesOwnRelay(int number) {
        NodeId entry = new NodeId(0, number);
        NodeId own = new NodeId(0, 3 - number);
        Map<NodeId, Endpoint> at =
                Map.of(
                        entry,
                        Endpoint.of(IpAddress.v4(1), 51822),
                        own,
                        Endpoint.of(IpAddress.v4(2), 51822));
        Relays relays = new Relays();
        relays.want(Set.of(entry, own), at, Set.of(), ZERO);
        at.keySet().forEach(id -> relays.answered(id, at.get(id), ZERO));

        List<PeerEndpoints> members =
                List.of(
                        new PeerEndpoints(entry, true, List.of(), List.of(), null, List.of(), true),
                        Topologies.member(own, List.of(), List.of()),
                        Topologies.member(PEER, List.of(), List.of(entry)));
        RelayEndpoints endpoints = new RelayEndpoints();
        NavigableMap<NodeId, Peer> peers = peers(members, endpoints);
        RelaySelector selector = new RelaySelector(relays, endpoints, peers);
        selector.adopt(List.of(own));
        selector.select(SELF, ZERO);

        assertEquals(List.of(at.get(entry), at.get(own)), selector.relaysTo(SELF, peers.get(PEER)));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aRelayedPathFollowsTheRegistrationBetweenUdpAndWebSocket(
            boolean usesUdp, boolean registeredByUdp) {
        NodeId entry = new NodeId(0, 1);
        RelayEndpoints endpoints = new RelayEndpoints();
        Endpoint udp = endpoints.add(entry, Endpoint.of(IpAddress.v4(1), 51820), true);
        Endpoint webSocket = endpoints.add(entry, Loopback.Role.TUNNEL.endpoint(entry.low()), true);
        Endpoint registered = registeredByUdp ? udp : webSocket;
        Relays relays = new Relays();
        relays.want(Set.of(entry), Map.of(entry, registered), Set.of(), ZERO);
        relays.answered(entry, registered, ZERO);
        NavigableMap<NodeId, Peer> peers =
                peers(
                        List.of(
                                Topologies.member(entry, List.of(), List.of()),
                                Topologies.member(PEER, List.of(), List.of(entry))),
                        endpoints);
        Peer peer = peers.get(PEER);
        peer.path().fallBackTo(usesUdp ? udp : webSocket, "test", ZERO);
        assertTrue(peer.renew(ZERO));
        RelaySelector selector = new RelaySelector(relays, endpoints, peers);
        selector.select(SELF, ZERO);

        assertEquals(usesUdp == registeredByUdp ? null : registered, selector.movedRelay(peer));
    }

    /// A peer can answer probes and yet fail its tunnel check, for example during a key rotation.
    @ParameterizedTest
    @CsvSource({"1, 1, '[]'", "2, 0, '[]'", "2, 1, '[2]'", "2, 2, '[1, 2]'"})
    void aMemberIsAskedToRelayOnlyIfAnotherIsUnreachable(int count, int silent, String expected) {
        List<PeerEndpoints> members =
                IntStream.rangeClosed(1, count)
                        .mapToObj(it -> Topologies.member(new NodeId(0, it), List.of(), List.of()))
                        .toList();
        RelayEndpoints endpoints = new RelayEndpoints();
        NavigableMap<NodeId, Peer> peers = peers(members, endpoints);
        for (Peer peer : peers.values()) {
            int number = (int) peer.id().low();
            peer.path().fallBackTo(Endpoint.of(IpAddress.v4(number), 51820), "test", ZERO);
            if (number <= silent) {
                peer.health().update(true, ZERO);
                peer.health().failed(TunnelHealth.SILENT, ZERO.plus(Timings.SECOND));
            }
            assertTrue(peer.renew(ZERO));
        }
        Relays relays = new Relays();
        new RelaySelector(relays, endpoints, peers).select(SELF, ZERO);

        List<Long> asked =
                relays.dueProbes(ZERO).keySet().stream().map(NodeId::low).sorted().toList();
        assertEquals(expected, asked.toString());
    }

    /// A public node advertises relays for ten minutes after it has needed one.
    @Test
    void aMemberWithRelaysOfItsOwnIsAskedOnceTheOthersAreSilent() {
        NodeId preferred = new NodeId(0, 1);
        NodeId spare = new NodeId(0, 2);
        RelayEndpoints endpoints = new RelayEndpoints();
        NavigableMap<NodeId, Peer> peers =
                peers(
                        List.of(
                                Topologies.member(preferred, List.of(), List.of()),
                                Topologies.member(spare, List.of(), List.of(preferred)),
                                Topologies.member(PEER, List.of(), List.of(preferred))),
                        endpoints);
        for (NodeId id : List.of(preferred, spare)) {
            Endpoint at = Endpoint.of(IpAddress.v4((int) id.low()), 51820);
            peers.get(id).path().fallBackTo(at, "test", ZERO);
            assertTrue(peers.get(id).reached(at, Endpoint.of(IpAddress.v4(99), 40000), ZERO));
        }
        Relays relays = new Relays();
        RelaySelector selector = new RelaySelector(relays, endpoints, peers);

        List<NodeId> asked = new ArrayList<>();
        for (int minute = 1; minute <= 6; minute++) {
            PathTime now = ZERO.plus(minute * Timings.MINUTE);
            peers.values().forEach(peer -> peer.renew(now));
            selector.select(SELF, now);
            relays.dueProbes(now).keySet().stream().sorted().forEach(asked::add);
        }

        assertEquals(
                List.of(1L, 1L, 1L, 1L, 1L, 2L, 1L, 2L), asked.stream().map(NodeId::low).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnusedRelayIsWithdrawnOnlyIfItRepliesAndIsNotAdoptedAgain(boolean replies) {
        RelayEndpoints endpoints = new RelayEndpoints();
        NavigableMap<NodeId, Peer> peers =
                peers(List.of(Topologies.member(PEER, List.of(), List.of())), endpoints);
        Relays relays = new Relays();
        relays.want(
                Set.of(PEER), Map.of(PEER, Endpoint.of(IpAddress.v4(1), 51822)), Set.of(), ZERO);
        if (replies) {
            relays.answered(PEER, Endpoint.of(IpAddress.v4(1), 51822), ZERO);
        }
        RelaySelector selector = new RelaySelector(relays, endpoints, peers);
        selector.adopt(List.of(PEER));

        selector.select(SELF, ZERO);
        selector.select(
                SELF, new PathTime(TimeUnit.MINUTES.toNanos(9))); // must not restart the timer
        assertEquals(List.of(PEER), selector.announced());
        selector.select(SELF, new PathTime(TimeUnit.MINUTES.toNanos(10)));
        assertEquals(replies ? List.of() : List.of(PEER), selector.announced());
        selector.adopt(List.of(PEER));
        assertEquals(replies ? List.of() : List.of(PEER), selector.announced());
    }

    private static NavigableMap<NodeId, Peer> peers(
            List<PeerEndpoints> members, RelayEndpoints endpoints) {
        Topology topology = Topologies.of(SELF, IpAddress.v4(9), List.of(), members);
        NavigableMap<NodeId, Peer> peers = new TreeMap<>();
        members.forEach(
                it -> peers.put(it.id(), new Peer(topology, it, endpoints, (_, _, _) -> {}, ZERO)));
        return peers;
    }
}
