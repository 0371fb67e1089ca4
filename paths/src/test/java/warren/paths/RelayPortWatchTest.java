// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.util.List;
import org.junit.jupiter.api.Test;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

class RelayPortWatchTest {
    private static final Endpoint TUNNEL = Endpoint.of(IpAddress.v4(1), 51820);

    private final PeerEndpoints member =
            Topologies.member(new NodeId(0, 1), List.of(TUNNEL), List.of());
    private final Topology topology =
            Topologies.of(new NodeId(0, 9), IpAddress.v4(9), List.of(), List.of(member));
    private final Peer peer = Topologies.peer(topology, member);
    private final ProbeLog probes = new ProbeLog();
    private final RelayPortWatch watch = new RelayPortWatch(peer, probes.requests::probe, ZERO);

    /// A relay that is only restarting answers the retry, and must not be reported.
    @Test
    void aSilentPortCountsAsClosedOnlyAfterARetry() {
        watch.test(TUNNEL, ZERO);
        probes.answer(_ -> true, ZERO);
        assertFalse(watch.takeRetry(false, ZERO));
        assertEquals(RelayPort.OPEN, watch.port(), "no connection could replace the port");

        assertTrue(watch.takeRetry(true, ZERO));
        assertFalse(watch.takeRetry(true, ZERO.plus(Timings.RELAY_PORT_RETRY - 1)));
        assertEquals(RelayPort.AVOIDED, watch.port());

        assertTrue(watch.takeRetry(true, ZERO.plus(Timings.RELAY_PORT_RETRY)));
        assertEquals(RelayPort.CLOSED, watch.port());
    }

    @Test
    void lateRepliesOnASaturatedLinkAreNoSignOfAClosedPort() {
        watch.test(TUNNEL, ZERO);
        assertFalse(watch.isSilent());

        watch.reset(); // the reply to a registration, which was sent before the probe
        probes.answer(_ -> true, ZERO);

        assertFalse(watch.isSilent());
    }
}
