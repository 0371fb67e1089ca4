// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.List;
import warren.agent.base.store.TestNodes;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeRecord;
import warren.paths.PathSnapshot;

/// Maps without discovered paths.
public final class TestMaps {
    private TestMaps() {}

    public static NetworkMap of(NodeRecord own, Member... members) {
        return NetworkMap.of(
                TestNodes.DESCRIPTOR,
                new MembersView(own, List.of(members)),
                PathSnapshot.NONE,
                LocalState.NONE);
    }

    public static Member alive(NodeRecord record) {
        return member(record, MemberState.ALIVE);
    }

    public static Member member(NodeRecord record, MemberState state) {
        return new Member(record, NodeAddress.of(TestNodes.CLUSTER, record.id()), state, 0);
    }
}
