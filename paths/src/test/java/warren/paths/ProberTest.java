// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.X25519;

class ProberTest {
    private static final Endpoint AT = Endpoint.of(IpAddress.v4(2), 51820);
    private static final PrivateKey KEY = new PrivateKey(new byte[32]);
    private static final PublicKey PUBLIC = new X25519().publicKey(KEY);

    @ParameterizedTest
    @CsvSource({"10, true", "2000, false"})
    void mtuProbesPauseWhileTheCheckOfACongestedPathWaits(long roundTripMillis, boolean probes) {
        PeerEndpoints member = Topologies.member(new NodeId(0, 2), List.of(AT), List.of());
        Topology topology =
                Topologies.of(new NodeId(0, 1), IpAddress.v4(1), List.of(), List.of(member));
        Peer peer = Topologies.peer(topology, member);
        ProbeSession session = new ProbeSession(PUBLIC, ProbeKey.derive(KEY, PUBLIC, PUBLIC), ZERO);
        session.observe(AT, 1_000_000, false, topology.underlay(), ZERO);
        peer.setSession(session);
        peer.health().start(ZERO);
        peer.health().pace().replied(TimeUnit.MILLISECONDS.toNanos(roundTripMillis));
        boolean _ = peer.health().pace().tick(peer.health().check(), ZERO);

        List<Long> sent = new ArrayList<>();
        Prober prober = new Prober(new Discarding(), Instant.EPOCH, ZERO, sent::add);
        long _ = prober.measure(List.of(peer), () -> {}, ZERO).nanos();

        assertEquals(probes, !sent.isEmpty());
    }

    private static final class Discarding implements ProbeOutbox {
        @Override
        public void send(Endpoint to, byte[] payload, int hops) {}

        @Override
        public void fragment(IpAddress to, int mtu) {}
    }

    @Test
    void theReplyToATestCountsAfterTheNextTestHasStarted() {
        var session = new ProbeSession(PUBLIC, null, ZERO);
        var first = session.expectReply(1);
        var second = session.expectReply(3);

        session.answered(new Probe(Probe.LENGTH, 2, null), ZERO);
        assertFalse(first.get(), "that probe may have taken another path");
        session.answered(new Probe(Probe.LENGTH, 1, null), ZERO);
        assertTrue(first.get() && second.get());
        assertFalse(session.expectReply(4).get());
    }

    @Test
    void aPeerThatAlternatesBetweenTwoAddressesKeepsTheMtuOfEach() {
        Endpoint other = Endpoint.of(IpAddress.v4(3), 51820);
        Underlay underlay =
                Topologies.of(new NodeId(0, 1), IpAddress.v4(1), List.of(), List.of()).underlay();
        var session = new ProbeSession(PUBLIC, null, ZERO);
        session.observe(AT, 1_000_000, false, underlay, ZERO);
        session.requests(1, ZERO, 0).forEach(probe -> session.answered(probe, ZERO));
        assertEquals(List.of(), session.requests(10, ZERO, 0));
        assertEquals(1500, session.mtu());

        session.observe(other, 1_000_000, false, underlay, ZERO);
        assertEquals(0, session.mtu(), "the other address has not been measured");
        session.observe(AT, 1_000_000, false, underlay, ZERO);
        assertEquals(1500, session.mtu());

        session.observe(other, 1_000_000, false, underlay, ZERO);
        session.observe(Endpoint.of(IpAddress.v4(4), 51820), 1_000_000, false, underlay, ZERO);
        assertEquals(0, session.mtu(), "a third address inherits nothing");
    }
}
