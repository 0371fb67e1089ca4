// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.IpAddress;

class FilterWatchTest {
    private static final Endpoint FAILED = Endpoint.of(IpAddress.v4(1), 51820);

    private static Peer peer(List<Endpoint> direct, List<NodeId> relays) {
        PeerEndpoints member = Topologies.member(new NodeId(0, 1), direct, relays);
        Topology topology =
                Topologies.of(new NodeId(0, 9), IpAddress.v4(9), List.of(), List.of(member));
        return Topologies.peer(topology, member);
    }

    private static Peer publicPeer() {
        return peer(List.of(FAILED), List.of());
    }

    @ParameterizedTest
    @CsvSource({"true, false, false", "true, true, true", "false, false, true"})
    void silenceShortensTheBackoffOnlyIfTheEndpointMayBeANatMapping(
            boolean advertised, boolean behindNat, boolean shortened) {
        Peer peer =
                peer(
                        advertised ? List.of(FAILED) : List.of(),
                        behindNat ? List.of(new NodeId(0, 2)) : List.of());
        FailedEndpoints failed = peer.path().failed();
        failed.failed(FAILED, TunnelHealth.FILTERED, true, ZERO);

        FilterWatch watch = new FilterWatch(new ProbeLog().requests, ZERO);
        for (int second = 0; second < 30; second++) {
            watch.run(List.of(peer), new PathTime(TimeUnit.SECONDS.toNanos(second)));
        }

        assertEquals(
                shortened,
                failed.mayTry(FAILED, false, new PathTime(TimeUnit.SECONDS.toNanos(30))));
    }

    @Test
    void theFilterOfAPeerWithoutTrafficIsNotWatchedForever() {
        Peer peer = publicPeer();
        FailedEndpoints failed = peer.path().failed();
        failed.failed(FAILED, TunnelHealth.FILTERED, false, ZERO);
        failed.probesLost(FAILED, TunnelHealth.FILTERED, ZERO);
        ProbeLog probes = new ProbeLog();
        FilterWatch watch = new FilterWatch(probes.requests, ZERO);
        PathTime later = ZERO.plus(Timings.FAILURE_MEMORY);

        watch.run(List.of(peer), later);

        assertEquals(0, probes.sent());
        assertNull(failed.confirmed(later));
    }

    /// Such a peer is still tested during its backoff, and its filter must not come and go.
    @Test
    void aPeerWithoutTrafficShowsNoFilter() {
        Peer peer = publicPeer();
        PathTime start = ZERO.plus(Timings.FAILURE_MEMORY);
        peer.path().failed().failed(FAILED, TunnelHealth.FILTERED, true, start);
        ProbeLog probes = new ProbeLog();
        FilterWatch watch = new FilterWatch(probes.requests, start);

        for (int second = 0; second < 20; second++) {
            PathTime now = start.plus(second * Timings.SECOND);
            watch.run(List.of(peer), now);
            probes.answer(length -> length == Probe.LENGTH, now);
            assertNull(peer.path().failed().confirmed(now), second + " s");
        }
        assertTrue(probes.answered() > 1);
    }

    /// For example, hole punching has found the peer at another port of its NAT.
    @Test
    void aFilterIsForgottenOnceAnEquallyGoodEndpointWorks() {
        Peer peer = publicPeer();
        FailedEndpoints failed = peer.path().failed();
        failed.failed(FAILED, TunnelHealth.FILTERED, true, ZERO);
        failed.probesLost(FAILED, TunnelHealth.FILTERED, ZERO);
        peer.path().fallBackTo(Endpoint.of(FAILED.address(), 40000), "test", ZERO);
        ProbeLog probes = new ProbeLog();
        FilterWatch watch = new FilterWatch(probes.requests, ZERO);

        for (int second = 0; second < 20; second++) {
            PathTime now = ZERO.plus(second * Timings.SECOND);
            watch.run(List.of(peer), now);
            probes.answer(length -> length == Probe.LENGTH, now);
            assertNull(failed.confirmed(now), second + " s");
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false, 4", "true, false, 1", "true, true, 2"})
    void aPeerIsTestedLessOftenOnceCongestionHasUsedUpItsBudget(
            boolean exhausted, boolean failsAgain, int tests) {
        Peer peer = publicPeer();
        peer.path().failed().failed(FAILED, TunnelHealth.FILTERED, true, ZERO);
        CheckPace pace = peer.health().pace();
        TunnelCheck check = new TunnelCheck(false, true, true);
        ProbeLog probes = new ProbeLog();
        FilterWatch watch = new FilterWatch(probes.requests, ZERO);

        for (int second = 0; second < 20; second++) {
            PathTime now = ZERO.plus(second * Timings.SECOND);
            if (failsAgain && second == 2) {
                peer.path().failed().failed(FAILED, TunnelHealth.LOSSY, true, now);
            }
            pace.replied(2 * Timings.SECOND);
            pace.restart(now);
            assertTrue(pace.tick(check, now));
            while (exhausted && !pace.isExhausted(now)) {
                pace.sent(check.plan(), now);
            }
            watch.run(List.of(peer), now);
        }

        assertEquals(tests * 10, probes.sent());
    }
}
