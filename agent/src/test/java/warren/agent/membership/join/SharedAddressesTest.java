// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.TestNodes;
import warren.agent.membership.map.TestMaps;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;

class SharedAddressesTest {
    private static Member member(int seed, MemberState state, String hosts) {
        SavedNode node = TestNodes.node("n" + seed, seed);
        List<HostPort> endpoints =
                Stream.of(hosts.split(" ")).map(host -> HostPort.parse(host, 51820)).toList();
        NodeRecord record =
                NodeRecord.sign(
                        node.own().content().withEndpoints(endpoints),
                        node.identity(),
                        TestNodes.CLUSTER);
        return TestMaps.member(record, state);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    # the silent peer | its endpoints | another node | its endpoints | replaced
    DEAD | 10.0.0.2 [fd00::2] | ALIVE | 10.0.0.2 [fd00::9] | true
    DEAD | [fd00::2] | ALIVE | [fd00::2] | true
    DEAD | [fd00::2] | ALIVE | [fd00::9] | false
    DEAD | 10.0.0.2 198.51.100.1 | ALIVE | 10.0.0.2 203.0.113.1 | false
    DEAD | 198.51.100.1:1000 | ALIVE | 198.51.100.1:2000 | false
    DEAD | 10.0.0.2 | DEAD | 10.0.0.2 | false
    SUSPECT | 10.0.0.2 | ALIVE | 10.0.0.2 | false
    """)
    void onlyALiveNodeWithTheSameEndpointsReplacesADeadOne(
            MemberState state,
            String endpoints,
            MemberState otherState,
            String otherEndpoints,
            boolean replaced) {
        Member peer = member(2, state, endpoints);
        Member other = member(3, otherState, otherEndpoints);
        MembersView view = new MembersView(TestNodes.node("own", 1).own(), List.of(peer, other));
        assertEquals(replaced ? other.record() : null, new SharedAddresses(view, peer).successor());
    }
}
