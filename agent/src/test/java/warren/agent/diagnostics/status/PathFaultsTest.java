// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.agent.base.store.TestNodes;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.paths.NewSession;
import warren.paths.PathSnapshot;
import warren.paths.SelectedPath;
import warren.paths.TunnelHealth;

@ExtendWith(FastCurves.class)
class PathFaultsTest {
    private static final Endpoint RELAY = Endpoint.of(IpAddress.parse("192.0.2.1"), 51822);

    private final List<Member> members = new ArrayList<>();
    private final Map<NodeId, PathSnapshot.Path> paths = new HashMap<>();
    private final NodeId hub = add("hub", new SelectedPath.Direct(List.of(), 1420), null);

    private NodeId add(String name, SelectedPath selected, TunnelHealth avoided) {
        NodeRecord record = TestNodes.node(name, members.size() + 2).own();
        NodeId id = record.id();
        members.add(
                new Member(record, NodeAddress.of(TestNodes.CLUSTER, id), MemberState.ALIVE, 0));
        paths.put(
                id,
                new PathSnapshot.Path(
                        selected,
                        null,
                        null,
                        false,
                        false,
                        Set.of(),
                        NewSession.IF_NEEDED,
                        TunnelHealth.PRESUMED,
                        avoided));
        return id;
    }

    /// The reasons for the path to a peer, while the relay port of the hub is closed.
    private List<String> reasons(NodeId peer) {
        NetworkMap map =
                NetworkMap.of(
                        TestNodes.DESCRIPTOR,
                        new MembersView(TestNodes.node("self", 1).own(), members),
                        new PathSnapshot(paths, List.of(), null, Set.of(hub)),
                        LocalState.NONE);
        return PathFaults.reasonsForPath(map, paths.get(peer)).stream()
                .map(Diagnosis::summary)
                .toList();
    }

    @Test
    void aPathGetsOnlyTheFaultThatKeepsItOnItsRelay() {
        var relayed = new SelectedPath.Relayed(RELAY, hub, 1280);
        NodeId filtered = add("filtered", relayed, TunnelHealth.FILTERED);
        NodeId lossy = add("lossy", relayed, TunnelHealth.LOSSY);
        NodeId behindNat = add("behind-nat", relayed, null);

        assertEquals(
                List.of("something filters WireGuard on the direct path to filtered"),
                reasons(filtered));
        assertEquals(
                List.of("something drops most UDP packets on the direct path to lossy"),
                reasons(lossy));
        assertEquals(List.of(), reasons(behindNat));
    }

    @Test
    void aClosedRelayPortExplainsOnlyThePathsThroughThatRelay() {
        NodeId other = add("other", new SelectedPath.Direct(List.of(), 1420), null);
        NodeId viaHub = add("via-hub", new SelectedPath.WebSocket(RELAY, hub, 1280, false), null);
        NodeId viaOther =
                add("via-other", new SelectedPath.WebSocket(RELAY, other, 1280, false), null);

        assertEquals(List.of("the relay of hub does not answer on UDP 51822"), reasons(viaHub));
        assertEquals(List.of(), reasons(viaOther));
    }
}
