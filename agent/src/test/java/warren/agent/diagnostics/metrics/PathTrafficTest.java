// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.TestNodes;
import warren.agent.diagnostics.status.PeerSummary;
import warren.agent.machine.kernel.ByteCounts;
import warren.agent.membership.map.TestMaps;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.paths.Contact;
import warren.paths.SelectedPath;

class PathTrafficTest {
    private static final SelectedPath DIRECT = new SelectedPath.Direct(List.of(), 1420);
    private static final SelectedPath RELAYED =
            new SelectedPath.Relayed(
                    Endpoint.of(IpAddress.parse("192.0.2.3"), 1), new NodeId(0, 3), 1280);

    private static final SelectedPath WEBSOCKET =
            new SelectedPath.WebSocket(
                    Endpoint.of(IpAddress.parse("127.64.0.1"), 1), null, 1280, true);

    @Test
    void countsEachByteOnce() {
        PathTraffic traffic = new PathTraffic();
        traffic.update(peer(DIRECT, 1000)); // baseline
        traffic.update(peer(DIRECT, 1010));
        traffic.update(peer(null, 0)); // the tunnel does not answer
        traffic.update(peer(RELAYED, 1030));
        traffic.update(peer(WEBSOCKET, 1037));
        traffic.update(peer(DIRECT, 5)); // the tunnel restarted
        assertEquals(
                Map.of(
                        "direct",
                        new ByteCounts(15, 30),
                        "relayed",
                        new ByteCounts(20, 40),
                        "websocket",
                        new ByteCounts(7, 14)),
                traffic.update(List.of()));
    }

    @Test
    void vxlanStartsAtZeroAndSurvivesANewDevice() {
        PathTraffic traffic = new PathTraffic();

        assertEquals(ByteCounts.ZERO, traffic.updateVxlan(new ByteCounts(1000, 2000)));
        assertEquals(new ByteCounts(10, 20), traffic.updateVxlan(new ByteCounts(1010, 2020)));
        assertEquals(new ByteCounts(11, 22), traffic.updateVxlan(new ByteCounts(1, 2)));
    }

    private static List<PeerSummary> peer(SelectedPath path, long bytes) {
        NodeRecord record = TestNodes.node("b", 2).own();
        Member member = TestMaps.alive(record);
        PeerState state =
                new PeerState(
                        record.content().wireguardKey(),
                        PresharedKey.none(),
                        null,
                        null,
                        bytes,
                        2 * bytes,
                        0,
                        List.of());
        Contact contact =
                bytes == 0
                        ? Contact.NONE
                        : new Contact(state, Instant.EPOCH, null, null, null, null, false, null);
        return List.of(new PeerSummary(member, contact, path));
    }
}
