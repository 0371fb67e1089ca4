// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.MemberState;
import warren.control.ForgetRequest;
import warren.control.NodeRef;
import warren.control.RefusedException;
import warren.control.Routes;

/// Two whole agents that list dead members: finding each other, and `warren forget`.
@Tag("scalable")
class DeadMembersTest extends TwoPermanentNodes {
    private static final int MEMBERS = Integer.getInteger("warren.dead", 150);

    private void assertConnected() throws IOException {
        assertEquals("alive", a.peerStates().get("b"), "seed " + seed);
        assertEquals("alive", b.peerStates().get("a"), "seed " + seed);
    }

    /// Members that were saved as alive have vanished while both nodes were off.
    @ParameterizedTest
    @EnumSource(
            value = MemberState.class,
            names = {"DEAD", "ALIVE"})
    void restartedNodesFindEachOther(MemberState saved) throws IOException {
        restartBothWith(MEMBERS, saved);

        pass(15);

        assertConnected();
    }

    /// All members die at the same time, so nothing distinguishes the one that is running.
    @Test
    void aPartitionHealsAlthoughAllOtherMembersDiedWithIt() throws IOException {
        agents.cutOff(a);
        restartBothWith(MEMBERS, MemberState.ALIVE);
        pass(40);
        assertEquals("dead", a.peerStates().get("b"));

        agents.unite();
        pass(15);

        assertConnected();
    }

    private List<String> forget(Long deadForSeconds, String... nodes) throws IOException {
        return a
                .daemon()
                .call(Routes.FORGET_MANY, new ForgetRequest(List.of(nodes), deadForSeconds))
                .stream()
                .map(NodeRef::name)
                .sorted()
                .toList();
    }

    @Test
    void severalNodesAreForgottenTogetherOrNotAtAll() throws IOException {
        restartBothWith(3, MemberState.DEAD);
        pass(15);

        assertThrows(RefusedException.class, () -> forget(null, "n0", "b"));
        assertThrows(RefusedException.class, () -> forget(null, "n0", "misspelt"));
        assertThrows(RefusedException.class, () -> forget(1L, "n0"));
        assertThrows(RefusedException.class, () -> forget(0L));
        assertThrows(RefusedException.class, () -> forget(null));
        assertEquals(4, a.peers().size());

        assertEquals(List.of("n0", "n2"), forget(null, "n0", "n2", "n0"));
        pass(5);
        assertEquals(Map.of("a", "alive", "n1", "dead"), b.peerStates());
        assertEquals(
                List.of("n0", "n2"),
                b.daemon().call(Routes.FORGOTTEN_NODES).stream()
                        .map(NodeRef::name)
                        .sorted()
                        .toList());
    }

    @Test
    void theTimeSinceADeathSurvivesARestartAndIgnoresTheClock() throws IOException {
        Agent early = agents.join("early", a);
        Agent late = agents.join("late", a);
        pass(20);
        agents.destroy(early);
        pass(300);
        agents.destroy(late);
        pass(60);
        a.host().setClock(Duration.ofDays(365).toSeconds());
        a.restart();
        pass(10);

        assertEquals(List.of(), forget(400L));
        assertEquals(List.of("early"), forget(300L));
        assertEquals(List.of("late"), forget(30L));
    }

    @Test
    void forgettingByTimeSparesANodeWhoseTunnelWorks() throws IOException {
        b.kill();
        pass(120);

        assertEquals(List.of(), forget(60L));

        agents.destroy(b);
        pass(60);
        assertEquals(List.of("b"), forget(60L));
    }
}
