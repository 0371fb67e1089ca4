// SPDX-License-Identifier: Apache-2.0
package warren.agent.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import warren.agent.store.TestNodes;
import warren.agent.tunnel.PeerWatch;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.PeerCount;

class ConnectionsTest {
    private static final Instant NOW = Instant.parse("2026-12-17T12:00:00Z");
    private static final long NOW_NANOS = 1_000_000_000_000L;

    private final List<Member> members = new ArrayList<>();
    private final Map<NodeId, PeerWatch.Contact> contacts = new HashMap<>();

    /// @param handshake seconds since the last handshake; -1 for none
    /// @param asked seconds without an answer; -1 if nothing was sent
    private void peer(String name, MemberState state, int handshake, int asked) {
        peer(name, state, handshake, asked, 80);
    }

    /// @param heard seconds since its packets last arrived. It has been in its state for 90
    private void peer(String name, MemberState state, int handshake, int asked, int heard) {
        NodeRecord record = TestNodes.node(name, 20 + members.size()).own();
        members.add(
                new Member(
                        record,
                        NodeAddress.of(TestNodes.CLUSTER, record.id()),
                        state,
                        NOW_NANOS - 90_000_000_000L));
        contacts.put(
                record.id(),
                new PeerWatch.Contact(
                        1,
                        1,
                        NOW.minusSeconds(heard),
                        asked < 0 ? null : NOW.minusSeconds(asked),
                        null,
                        handshake < 0 ? null : NOW.minusSeconds(handshake)));
    }

    private Connections connections() {
        return Connections.of("self", members, contacts, NOW, NOW_NANOS);
    }

    @Test
    void peersWithoutTrafficAreIdleAndNoProblem() {
        peer("a", MemberState.ALIVE, 10, -1);
        peer("b", MemberState.ALIVE, -1, -1);
        peer("c", MemberState.ALIVE, 1000, -1);
        assertEquals(new PeerCount(3, 1, 2), connections().count());
        assertEquals(List.of(), connections().problems(51820));
    }

    @Test
    void namesSilentPeersAndWhatToDo() {
        peer("a", MemberState.ALIVE, 10, -1);
        peer("shut", MemberState.ALIVE, -1, 60);
        peer("off", MemberState.DEAD, 30, -1);
        assertEquals(new PeerCount(3, 1, 0), connections().count());
        assertEquals(
                List.of(
                        "off has not answered since 2026-12-17 11:58:30 UTC; start it, or"
                                + " open UDP 51820 between it and this node; if it is permanently gone,"
                                + " run `warren forget off`",
                        "shut has not answered since 2026-12-17 11:59:00 UTC, though others"
                                + " reach it; open UDP 51820 between it and this node in both"
                                + " directions, or UDP 51822 on a node that both reach"),
                connections().problems(51820));
    }

    @Test
    void saysThatOnlyAnAgentIsDown() {
        peer("a", MemberState.DEAD, 100, -1, 20);
        peer("b", MemberState.DEAD, 100, -1, 20);
        assertEquals(new PeerCount(2, 2, 0), connections().count());
        assertEquals(
                "the agent of a has not answered since 2026-12-17 11:58:30 UTC,"
                        + " though its tunnel is up; start that agent, or allow traffic from"
                        + " the tunnel interface in that host's firewall",
                connections().problems(51820).getFirst());
        peer("c", MemberState.DEAD, 1000, -1, 20); // its last handshake is too old
        assertEquals(new PeerCount(3, 2, 0), connections().count());
    }

    /// For half a minute nobody knows whether its containers still answer.
    @Test
    void advisesToForgetOnlyWhatHasBeenDeadForAWhile() {
        peer("late", MemberState.DEAD, 30, 40);
        String problem = connections().problems(51820).getFirst();
        assertFalse(problem.contains("forget"), problem);
    }

    @Test
    void addsTheIdIfTwoPeersShareAName() {
        peer("self", MemberState.DEAD, -1, 100);
        String id = members.getFirst().id().toString().substring(0, 8);
        String problem = connections().problems(51820).getFirst();
        assertTrue(problem.startsWith("self (" + id + ") has not"), problem);
        assertTrue(problem.endsWith("`warren forget " + id + "`"), problem);
    }

    @Test
    void showsNodesThatLeftForMinutesAndForgottenOnesNever() {
        peer("left", MemberState.LEFT, -1, -1);
        peer("forgotten", MemberState.FORGOTTEN, -1, -1);
        long minute = 60_000_000_000L;
        assertTrue(StatusReport.isShown(members.getFirst(), NOW_NANOS + minute));
        assertFalse(StatusReport.isShown(members.getFirst(), NOW_NANOS + 3 * minute));
        assertFalse(StatusReport.isShown(members.getLast(), NOW_NANOS));
    }

    /// If no node answers, the fault is probably this node's own. The user must not be told to
    /// forget healthy nodes.
    @Test
    void blamesThisNodesNetworkIfNobodyAnswers() {
        peer("a", MemberState.DEAD, -1, 90);
        peer("b", MemberState.DEAD, -1, 60);
        assertEquals(
                List.of(
                        "no other node has answered since 2026-12-17 11:59:00 UTC; if they"
                                + " are running, check this node's network and that UDP 51820 is open"
                                + " in both directions"),
                connections().problems(51820));
    }

    @Test
    void namesTheFirstSilentPeersAndCountsTheRest() {
        peer("a", MemberState.ALIVE, 10, -1);
        for (int i = 0; i < 9; i++) {
            peer("n" + i, MemberState.DEAD, -1, 100 - i);
        }
        List<String> problems = connections().problems(51820);
        assertEquals(5, problems.size());
        assertEquals(
                "and 5 more peers do not answer; `warren peers` lists all", problems.getLast());
    }
}
