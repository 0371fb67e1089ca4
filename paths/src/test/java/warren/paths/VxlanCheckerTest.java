// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// One node's VXLAN paths, on virtual time. A fault affects the paths to all peers.
class VxlanCheckerTest implements EchoOutbox, PathFinder.Outbox {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final IpAddress OWN = IpAddress.parse("10.0.1.1");

    enum Fault {
        NONE,
        PORT_BLOCKED,
        HEAVY_LOSS,
        /// Probes pass, but VXLAN packets do not.
        CONTENT_FILTER,
        /// Probes pass, because their replies are short.
        LARGE_REPLIES_DROPPED,
        /// The peers drop pings by any route, but forward their containers' traffic.
        PINGS_DROPPED
    }

    private final Random random = new Random(Long.getLong("warren.seed", 1));
    private final PathRequests requests = new PathRequests(this, this);
    private final VxlanChecker checker = new VxlanChecker(requests, ZERO);
    private final List<Peer> peers = new ArrayList<>();
    private final Queue<Runnable> replies = new ArrayDeque<>();
    private Fault fault = Fault.NONE;

    /// Whether the peers' own paths are open, so that their replies go by VXLAN.
    private boolean peerUsesVxlan;

    private boolean dropsIpv4Pings;
    private boolean dropsIpv6Pings;

    /// The peers whose routes use VXLAN. Routes follow every two seconds, as on a busy host.
    private List<Peer> routed = List.of();

    private long numbers;
    private long sentBytes;
    private long nowNanos;

    private void start(int count) {
        Topology topology = Topologies.of(new NodeId(1, 0), OWN, List.of(), List.of());
        for (int i = 0; i < count; i++) {
            IpAddress address = IpAddress.v4(10 << 24 | i);
            PeerEndpoints endpoints =
                    new PeerEndpoints(
                            new NodeId(0, i),
                            true,
                            List.of(),
                            List.of(address),
                            address,
                            List.of(),
                            false);
            Peer peer = Topologies.peer(topology, endpoints);
            peer.update(topology, endpoints, ZERO, ZERO);
            peers.add(peer);
        }
        pass(30 + random.nextInt(10));
        assertEquals(count, open());
    }

    @Override
    public long send(Peer peer, Endpoint to, int hops, int length) {
        long number = numbers++;
        sentBytes += length;
        if (fault != Fault.PORT_BLOCKED && !isLost()) {
            Probe reply = new Probe(Probe.LENGTH, number, Endpoint.of(OWN, 51820));
            replies.add(() -> requests.probeAnswered(peer, reply, new PathTime(nowNanos)));
        }
        return number;
    }

    @Override
    public long echo(NodeId peer, int size, boolean toAgent) {
        long number = numbers++;
        replies.add(
                () ->
                        requests.echoed(
                                number,
                                List.of(
                                        IpAddress.v4((int) peer.low()),
                                        IpAddress.v6(1, peer.low())),
                                new PathTime(nowNanos)));
        return number;
    }

    @Override
    public long ping(IpAddress to, int size) {
        long number = numbers++;
        sentBytes += size;
        boolean byVxlan = routed.contains(peers.get((int) to.low())) || peerUsesVxlan;
        boolean dropped =
                switch (fault) {
                    case NONE, HEAVY_LOSS -> isLost();
                    case PORT_BLOCKED, CONTENT_FILTER -> byVxlan;
                    case LARGE_REPLIES_DROPPED -> byVxlan && size > 1300;
                    case PINGS_DROPPED -> true;
                };
        if (!dropped && !(to.isV4() ? dropsIpv4Pings : dropsIpv6Pings)) {
            replies.add(() -> requests.echoed(number, List.of(), new PathTime(nowNanos)));
        }
        return number;
    }

    /// A packet has to survive both directions.
    private boolean isLost() {
        return fault == Fault.HEAVY_LOSS && random.nextInt(100) < 91;
    }

    private void pass(int seconds) {
        for (long end = nowNanos + TimeUnit.SECONDS.toNanos(seconds);
                nowNanos < end;
                nowNanos += TICK_NANOS) {
            if (nowNanos % (20 * TICK_NANOS) == 0) {
                routed = peers.stream().filter(it -> it.vxlan().isOpen()).toList();
                peers.forEach(it -> it.vxlan().setRouted(it.vxlan().isOpen()));
            }
            checker.run(peers, new PathTime(nowNanos));
            while (!replies.isEmpty()) {
                replies.remove().run();
            }
        }
    }

    private long open() {
        return peers.stream().filter(it -> it.vxlan().isOpen()).count();
    }

    private boolean isBlocked() {
        return peers.getFirst().vxlan().isBlocked(new PathTime(nowNanos));
    }

    /// Passes time, and returns for how many of those seconds the first path was open.
    private int secondsOpen(int seconds) {
        int open = 0;
        for (int i = 0; i < seconds; i++) {
            pass(1);
            open += peers.getFirst().vxlan().isOpen() ? 1 : 0;
        }
        return open;
    }

    @ParameterizedTest
    @EnumSource(names = {"PORT_BLOCKED", "CONTENT_FILTER", "LARGE_REPLIES_DROPPED"})
    void allPathsCloseWithinTwentySecondsHoweverManyThereAre(Fault kind) {
        start(100);
        fault = kind;
        pass(20);
        assertEquals(0, open());
    }

    @ParameterizedTest
    @EnumSource(names = {"PORT_BLOCKED", "HEAVY_LOSS"})
    void aFaultThatProbesDetectNeedsNoTrialAndNoBackoff(Fault kind) {
        start(20);
        fault = kind;
        pass(120);
        assertEquals(0, secondsOpen(600));
        assertTrue(isBlocked());

        fault = Fault.NONE;
        pass(10);
        assertEquals(20, open());
        assertFalse(isBlocked());
    }

    @ParameterizedTest
    @EnumSource(names = {"CONTENT_FILTER", "LARGE_REPLIES_DROPPED"})
    void aFaultThatPassesProbesIsRetriedWithBackoff(Fault kind) {
        start(1);
        fault = kind;
        pass(40);
        assertTrue(isBlocked());
        int open = secondsOpen(1200);
        assertTrue(open >= 3 && open <= 15, open + " s in three trials");

        fault = Fault.NONE;
        pass(620);
        assertEquals(1, open());
        assertFalse(isBlocked());
    }

    @Test
    void aNodeJoinsThePeersRetry() {
        start(1);
        fault = Fault.CONTENT_FILTER;
        pass(60);
        fault = Fault.NONE;
        assertEquals(0, secondsOpen(5));

        peers.getFirst().vxlan().probed(new PathTime(nowNanos));
        pass(2);
        assertEquals(60, secondsOpen(60));
    }

    @Test
    void repliesThatThePeersOwnTrialLosesDoNotWeakenTheCheck() {
        start(1);
        fault = Fault.CONTENT_FILTER;
        VxlanPath path = peers.getFirst().vxlan();
        for (int trial = 0; trial < 5; trial++) {
            pass(40 + random.nextInt(10));
            peerUsesVxlan = true;
            path.probed(new PathTime(nowNanos));
            pass(6);
            peerUsesVxlan = false;
            pass(5);
            assertFalse(path.isOpen(), "trial " + trial);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pingsOfOneFamilySufficeToDetectAFilter(boolean ipv4) {
        dropsIpv4Pings = ipv4;
        dropsIpv6Pings = !ipv4;
        start(1);
        assertEquals(60, secondsOpen(60));
        fault = Fault.CONTENT_FILTER;
        pass(15);
        assertEquals(0, open());
    }

    @Test
    void aPeerThatStartsToDropPingsReturnsToVxlan() {
        start(1);
        fault = Fault.PINGS_DROPPED;
        pass(40);
        assertEquals(300, secondsOpen(300));
    }

    @Test
    void aPeerThatDropsPingsIsCheckedByProbes() {
        fault = Fault.PINGS_DROPPED;
        start(1);
        assertEquals(300, secondsOpen(300));
        fault = Fault.PORT_BLOCKED;
        pass(20);
        assertEquals(0, open());
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 200})
    void allPeersShareOneCheckInTwoSeconds(int count) {
        start(count);
        long before = sentBytes;
        pass(100);
        assertEquals(50, (sentBytes - before) / 1420.0, 1);
    }
}
