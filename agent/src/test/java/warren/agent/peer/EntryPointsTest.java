// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

    private final EntryPoints entryPoints = new EntryPoints(this, 0);
    private final List<Peer> peers = new ArrayList<>();
    private final Set<NodeId> tested = new HashSet<>();
    private long nowNanos;
    private boolean listening;
    private int tests;
    private int rejoins;

    @Override
    public void probe(Peer entryPoint, Endpoint to) {}

    @Override
    public void call(Peer entryPoint) {}

    @Override
    public void test(NodeId entryPoint, boolean rejoin) {
        tests++;
        tested.add(entryPoint);
        rejoins += rejoin ? 1 : 0;
    }

    private void startWithPeers(int count) {
        Topology topology = Topologies.of(new NodeId(0, 0), IpAddress.v4(9), List.of(), List.of());
        for (int i = 1; i <= count; i++) {
            var member =
                    new PeerEndpoints(
                            new NodeId(0, i), false, List.of(), List.of(), null, List.of(), i == 1);
            peers.add(new Peer(topology, member, new RelayEndpoints(), 0));
        }
        entryPoints.update(peers, 0);
        pass(200);
    }

    /// Resets the counters first.
    private void pass(int seconds) {
        tests = 0;
        rejoins = 0;
        for (int i = 0; i < seconds; i++) {
            int before = tests;
            entryPoints.run(peers, nowNanos);
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            if (listening && tests > before) {
                entryPoints.passed(ENTRY, nowNanos);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 12", "100, 6", "1000, 2"})
    void onlyLargeClustersTestAStoppedEntryPointRarely(int peerCount, int testsPerMinute) {
        startWithPeers(peerCount);
        pass(60);
        assertEquals(testsPerMinute, tests);
    }

    @Test
    void deadEntryPointsDoNotCrowdOutOneThatWasAlive() {
        Topology topology = Topologies.of(new NodeId(0, 0), IpAddress.v4(9), List.of(), List.of());
        int last = EntryPoints.MAX + 1;
        for (int i = 1; i <= last; i++) {
            peers.add(new Peer(topology, entryPoint(i, i == last), new RelayEndpoints(), 0));
        }
        entryPoints.update(peers, 0);

        peers.getLast().update(topology, entryPoint(last, false), 0, 0);
        entryPoints.update(peers, 0);
        pass(60);

        assertTrue(tested.contains(new NodeId(0, last)), tested::toString);
    }

    private static PeerEndpoints entryPoint(int id, boolean alive) {
        return new PeerEndpoints(
                new NodeId(0, id), alive, List.of(), List.of(), null, List.of(), true);
    }

    @Test
    void rejoinsSoonAfterTheEntryPointReturnsAndThenBacksOff() {
        startWithPeers(3);
        listening = true;
        pass(10);
        assertEquals(1, rejoins);
        pass(200);
        pass(60);
        assertEquals(2, rejoins);
    }
}
