// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.TestNodes;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.net.Endpoint;
import warren.net.IpAddress;

class KeyNoticesTest {
    @Test
    void manyDeadPeersSlowOnlyTheirOwnRetries() {
        SavedNode self = TestNodes.node("self", 255);
        KeyNotices notices = new KeyNotices(self.identity(), new Random(1), _ -> {}, () -> {});
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= 100; i++) {
            MemberState state = i == 1 ? MemberState.ALIVE : MemberState.DEAD;
            members.add(new Member(TestNodes.node("n" + i, i).own(), IpAddress.v4(i), state, 0));
        }
        notices.update(self.own(), members, (_, _) -> {}, 0);
        members.forEach(it -> notices.locate(it.id(), Endpoint.of(it.address(), 51820), 0));
        List<IpAddress> sentTo = new ArrayList<>();

        for (long nowNanos = 0; nowNanos < Duration.ofMillis(390).toNanos(); ) {
            nowNanos = notices.send((to, _) -> sentTo.add(to.address()), nowNanos);
        }

        assertEquals(3, Collections.frequency(sentTo, members.getFirst().address()));
        assertEquals(3 + 99, sentTo.size());
    }
}
