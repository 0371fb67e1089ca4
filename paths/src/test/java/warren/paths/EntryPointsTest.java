// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Counts the tests of an entry point that answers no probes.
class EntryPointsTest implements EntryPoints.Outbox {
    private static final NodeId ENTRY = new NodeId(0, 1);

    private final EntryPoints entryPoints = new EntryPoints(this, new Relays(), ZERO);
    private final List<Peer> peers = new ArrayList<>();
    private final Set<NodeId> tested = new HashSet<>();
    private long nowNanos;
    private final Set<NodeId> listening = new HashSet<>();
    private final List<NodeId> running = new ArrayList<>();
    private int tests;
    private int rejoins;

    @Override
    public void probe(Peer entryPoint, Endpoint to) {}

    @Override
    public void probe(
            Peer entryPoint, Endpoint to, int length, PathRequests.ProbeHandler handler) {}

    @Override
    public void register(Peer entryPoint, Endpoint relay) {}

    @Override
    public void call(Peer entryPoint) {}

    @Override
    public void test(NodeId entryPoint, boolean rejoin) {
        tests++;
        running.add(entryPoint);
        tested.add(entryPoint);
        rejoins += rejoin ? 1 : 0;
    }

    /// @param alive how many peers were alive until the entry point stopped
    private void startWithPeers(int count, int alive) {
        Topology topology = Topologies.of(new NodeId(0, 0), IpAddress.v4(9), List.of(), List.of());
        for (int i = 1; i <= count; i++) {
            var member =
                    new PeerEndpoints(
                            new NodeId(0, i),
                            i <= alive,
                            List.of(),
                            List.of(),
                            null,
                            List.of(),
                            i == 1);
            peers.add(Topologies.peer(topology, member));
        }
        entryPoints.update(peers, List.of(), ZERO);
        pass(1);
        peers.forEach(
                it -> it.update(topology, SimulatedGossip.suspected(it.endpoints()), ZERO, ZERO));
        entryPoints.update(peers, List.of(), new PathTime(nowNanos));
        pass(200);
    }

    /// Returns the last of them.
    private NodeId startWithDeadEntryPoints(int count, List<NodeId> ownRelays) {
        Topology topology = Topologies.of(new NodeId(0, 0), IpAddress.v4(9), List.of(), List.of());
        for (int i = 1; i <= count; i++) {
            peers.add(Topologies.peer(topology, entryPoint(i, false)));
        }
        entryPoints.update(peers, ownRelays, ZERO);
        return peers.getLast().id();
    }

    /// Resets the counters first.
    private void pass(int seconds) {
        tests = 0;
        rejoins = 0;
        for (int i = 0; i < seconds; i++) {
            running.clear();
            entryPoints.run(peers, new PathTime(nowNanos));
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            running.stream()
                    .filter(listening::contains)
                    .forEach(it -> entryPoints.passed(it, new PathTime(nowNanos)));
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 3, 12", "100, 100, 6", "1000, 1000, 2", "1000, 3, 12", "1000, 0, 12"})
    void onlyLargeClustersTestAStoppedEntryPointRarely(
            int peerCount, int alive, int testsPerMinute) {
        startWithPeers(peerCount, alive);
        pass(60);
        assertEquals(testsPerMinute, tests);
    }

    @Test
    void deadEntryPointsDoNotCrowdOutOneThatWasAlive() {
        Topology topology = Topologies.of(new NodeId(0, 0), IpAddress.v4(9), List.of(), List.of());
        int last = EntryPoints.MAX + 1;
        for (int i = 1; i <= last; i++) {
            peers.add(Topologies.peer(topology, entryPoint(i, i == last)));
        }
        entryPoints.update(peers, List.of(), ZERO);

        peers.getLast().update(topology, entryPoint(last, false), ZERO, ZERO);
        entryPoints.update(peers, List.of(), ZERO);
        pass(60);

        assertTrue(tested.contains(new NodeId(0, last)), tested::toString);
    }

    @Test
    void aRestartedNodeFirstTriesTheEntryPointThatItUsed() {
        listening.add(startWithDeadEntryPoints(1000, List.of(new NodeId(0, 1000))));
        pass(8);
        assertEquals(listening, entryPoints.needs().connected());
    }

    @Test
    void deadEntryPointsDoNotHideOneThatThisNodeNeverUsed() {
        listening.add(startWithDeadEntryPoints(40, List.of(ENTRY)));
        pass(12);
        assertEquals(listening, entryPoints.needs().connected());

        entryPoints.update(peers, List.of(ENTRY), new PathTime(nowNanos));
        pass(1);
        assertEquals(listening, entryPoints.needs().connected());
    }

    /// Each replacement of an entry point took over its URL, so all tests pass.
    @Test
    void entryPointsThatShareAUrlTakeTurns() {
        startWithDeadEntryPoints(24, List.of());
        peers.forEach(it -> listening.add(it.id()));
        Set<NodeId> connectedOnce = new HashSet<>();
        for (int i = 0; i < 40; i++) {
            pass(1);
            assertTrue(entryPoints.needs().connected().size() <= EntryPoints.MAX);
            connectedOnce.addAll(entryPoints.needs().connected());
        }
        assertEquals(listening, connectedOnce);
    }

    @Test
    void theSearchTestsEveryEntryPointAtALimitedRate() {
        startWithDeadEntryPoints(1000, List.of());
        pass(130);
        assertEquals(1000, tested.size());
        assertTrue(tests <= 10 * 130, tests + " tests");
    }

    private static PeerEndpoints entryPoint(int id, boolean alive) {
        return new PeerEndpoints(
                new NodeId(0, id), alive, List.of(), List.of(), null, List.of(), true);
    }

    @Test
    void rejoinsSoonAfterTheEntryPointReturnsAndThenBacksOff() {
        startWithPeers(3, 3);
        listening.add(ENTRY);
        pass(10);
        assertEquals(1, rejoins);
        pass(200);
        pass(60);
        assertEquals(2, rejoins);
    }
}
