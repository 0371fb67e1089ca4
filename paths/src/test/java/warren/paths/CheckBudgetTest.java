// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

/// Runs the checks of many peers, whose paths answer at most one large request in a round.
class CheckBudgetTest {
    private final List<Peer> peers = new ArrayList<>();
    private final Map<NodeId, Long> unanswered = new HashMap<>();
    private final PathRequests requests =
            new PathRequests(
                    (_, _, _, _) -> ++this.packets,
                    new NoEchoes() {
                        @Override
                        public long echo(NodeId peer, int size, boolean toAgent) {
                            packets++;
                            if (size > 0) {
                                unanswered.put(peer, packets);
                            }
                            return packets;
                        }
                    });
    private final TunnelChecker checker = new TunnelChecker(requests, () -> {}, ZERO);
    private long packets;
    private long nowNanos;

    /// Adds a peer that is due for a check.
    private Peer add(TunnelHealth lastResult) {
        int number = peers.size() + 1;
        PeerEndpoints member = Topologies.member(new NodeId(0, number), List.of(), List.of());
        Topology topology =
                Topologies.of(new NodeId(1, 0), IpAddress.v4(255), List.of(), List.of(member));
        Peer peer =
                new Peer(
                        topology,
                        member,
                        new RelayEndpoints(),
                        (_, _, _) -> {},
                        new PathTime(nowNanos));
        Endpoint at = Endpoint.of(IpAddress.v4(number), 51820);
        PublicKey key = new PublicKey(new byte[32]);
        var state = new PeerState(key, PresharedKey.none(), at, Instant.EPOCH, 1, 0, 0, List.of());
        peer.observe(state, Instant.EPOCH, new PathTime(nowNanos));
        if (lastResult.isFailure()) {
            peer.health().failed(lastResult, new PathTime(nowNanos));
        }
        peer.health().request();
        peers.add(peer);
        return peer;
    }

    /// Returns how many packets were sent.
    private long pass(int seconds, Predicate<Peer> answers) {
        long before = packets;
        long endNanos = nowNanos + TimeUnit.SECONDS.toNanos(seconds);
        for (; nowNanos < endNanos; nowNanos += Timings.CHECK_ROUND) {
            checker.run(peers, new PathTime(nowNanos));
            for (Peer peer : peers) {
                Long number = unanswered.remove(peer.id());
                if (number != null && answers.test(peer)) {
                    boolean _ = requests.echoed(number, List.of(), new PathTime(nowNanos));
                }
            }
        }
        return packets - before;
    }

    private void congest(int count) {
        IntStream.range(0, count).forEach(_ -> add(TunnelHealth.LOSSY));
        long _ = pass(300, _ -> true);
    }

    @Test
    void manyLossyPathsShareFivePacketsASecond() {
        congest(40);
        assertEquals(5 * 200, pass(200, _ -> true), 50);
    }

    @Test
    void twoLossyPathsGetOnePacketASecondEach() {
        congest(2);
        assertEquals(2 * 200, pass(200, _ -> true), 50);
    }

    @Test
    void waitingChecksDoNotDelayTheCheckOfAnotherPath() {
        congest(40);
        assertTrue(
                peers.stream().filter(it -> it.health().isHeldBack(new PathTime(nowNanos))).count()
                        > 32);
        Peer silent = add(TunnelHealth.PRESUMED);

        long _ = pass(12, peer -> peer != silent);

        assertEquals(TunnelHealth.SILENT, silent.health().health());
    }
}
