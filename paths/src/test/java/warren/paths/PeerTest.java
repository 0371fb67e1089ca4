// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.util.List;
import org.junit.jupiter.api.Test;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

class PeerTest {
    private static final Endpoint LAN = Endpoint.of(IpAddress.parse("10.0.0.2"), 51820);

    @Test
    void trustingASubnetEndsTheBackoffOfItsEndpoint() {
        NodeId id = new NodeId(0, 2);
        PeerEndpoints before = Topologies.member(id, List.of(LAN), List.of());
        Topology topology = Topologies.of(new NodeId(0, 1), IpAddress.v4(1), List.of(), List.of());
        Peer peer = Topologies.peer(topology, before);
        peer.path().leftFailing(LAN, TunnelHealth.FILTERED, ZERO);
        peer.update(topology, before, ZERO, ZERO);
        assertFalse(peer.path().failed().mayTry(LAN, false, ZERO));

        List<IpAddress> trusted = List.of(LAN.address());
        peer.update(
                topology,
                new PeerEndpoints(id, true, List.of(LAN), trusted, null, List.of(), false),
                ZERO,
                ZERO);

        assertTrue(peer.path().failed().mayTry(LAN, false, ZERO));
    }

    /// The search for a closed relay port, or for a handshake filter, outlasts one turn.
    @Test
    void aSilentPeerStaysCutOffWhileItsEndpointsTakeTurns() {
        PeerEndpoints member = Topologies.member(new NodeId(0, 1), List.of(), List.of());
        Peer silent =
                Topologies.peer(
                        Topologies.of(
                                new NodeId(0, 9), IpAddress.v4(9), List.of(), List.of(member)),
                        member);
        silent.health().update(true, Times.ZERO);
        PathTime now = Times.ZERO.plus(Timings.MINUTE);
        silent.health().failed(TunnelHealth.SILENT, now);

        silent.path().fallBackTo(Endpoint.of(IpAddress.v4(2), 51822), "test", now);
        silent.health().update(true, now);
        assertTrue(silent.renew(now));
        assertTrue(silent.summary().cutOff());

        // The member may have been down during the check.
        silent.health().update(false, now);
        silent.health().update(true, now);
        assertTrue(silent.renew(now));
        assertFalse(silent.summary().cutOff());
    }
}
