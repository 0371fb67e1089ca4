// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.TestNodes;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeRecord;

class MemberLogTest {
    private final MemberLog log = new MemberLog();

    @Test
    void logsOneLineForANewNodeAndForEachDeathAndReturn() {
        assertEquals(
                List.of(MemberState.ALIVE, MemberState.DEAD, MemberState.ALIVE),
                told(
                        MemberState.SUSPECT,
                        MemberState.ALIVE,
                        MemberState.SUSPECT,
                        MemberState.ALIVE,
                        MemberState.SUSPECT,
                        MemberState.DEAD,
                        MemberState.ALIVE));
    }

    private List<MemberState> told(MemberState... states) {
        NodeRecord record = TestNodes.node("n", 1).own();
        return Stream.of(states)
                .filter(
                        state ->
                                log.level(
                                                new Member(
                                                        record,
                                                        NodeAddress.of(
                                                                TestNodes.CLUSTER, record.id()),
                                                        state,
                                                        0))
                                        == Level.INFO)
                .toList();
    }
}
