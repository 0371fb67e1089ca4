// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.node.Claim;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.RecordJudge;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Dead members and tombstones neither pile up nor get in the way of live members.
@ExtendWith(FastCurves.class)
final class DepartedMembersTest {
    private static final long SECOND = MemoryCluster.SECOND;

    private final long seed = Long.getLong("warren.seed", 1);
    private final MemoryCluster cluster = new MemoryCluster(seed);
    private int made;

    private KnownNode member(MemberState state, Duration forgetAfter) {
        Identity identity = Nodes.identity(1000 + made++);
        NodeRecord record =
                NodeRecord.signWithOptionalFields(
                        Nodes.content("m" + made, 1),
                        null,
                        null,
                        forgetAfter,
                        identity,
                        Nodes.CLUSTER);
        return new KnownNode(record, state, 1);
    }

    private List<KnownNode> members(int count, MemberState state) {
        return IntStream.range(0, count).mapToObj(_ -> member(state, null)).toList();
    }

    /// Two nodes that both list these members too.
    private void twoNodesAmong(List<KnownNode> others) {
        cluster.verifies(false);
        cluster.form(2);
        for (MemoryNode node : cluster.nodes()) {
            node.gossip().restore(others, Map.of(), cluster.now());
            node.settle();
        }
        cluster.run(30 * SECOND);
    }

    private void assertAgreementWithin(int seconds) {
        assertTrue(
                cluster.runUntilTrue(seconds * SECOND, cluster::allAgree) >= 0, cluster::explain);
    }

    @Test
    void aRestartedNodeFindsItsPeerAmongDeadMembers() {
        twoNodesAmong(members(999, MemberState.DEAD));
        MemoryNode node = cluster.nodes().getFirst();
        node.lose();
        cluster.run(120 * SECOND);

        node.start();

        assertAgreementWithin(15);
        cluster.run(60 * SECOND);
        assertEquals(0, cluster.falseDeaths(), cluster::explain);
    }

    @Test
    void rumoursReachALivePeerWhileUnheardMembersFillTheRing() {
        twoNodesAmong(List.of());
        List<KnownNode> vanished = members(400, MemberState.ALIVE);
        cluster.nodes().forEach(node -> node.gossip().restore(vanished, Map.of(), cluster.now()));
        MemoryNode node = cluster.nodes().getFirst();

        node.claim(new Claim(IpPrefix.parse("10.100.7.0/26"), 1));
        cluster.run(GossipLayout.GOSSIP_INTERVAL);

        assertEquals(
                node.gossip().own(),
                cluster.nodes().getLast().gossip().member(node.id()).record(),
                "seed " + seed);
    }

    @Test
    void aPartitionHealsAmongDeadMembers() {
        twoNodesAmong(members(999, MemberState.DEAD));
        cluster.connect((_, _) -> false);
        cluster.run(600 * SECOND);

        cluster.connect((_, _) -> true);

        assertAgreementWithin(15);
    }

    @Test
    void deadPermanentNodesAreProbedBeforeEphemeralOnesThatDiedLater() {
        twoNodesAmong(List.of());
        cluster.connect((_, _) -> false);
        cluster.run(60 * SECOND);
        List<KnownNode> runners =
                IntStream.range(0, 500)
                        .mapToObj(_ -> member(MemberState.DEAD, Duration.ofDays(1)))
                        .toList();
        cluster.nodes().forEach(node -> node.gossip().learn(runners, cluster.now()));
        cluster.run(300 * SECOND);

        cluster.connect((_, _) -> true);

        assertAgreementWithin(15);
    }

    @Test
    void surplusTombstonesAreDroppedOnceTheRemovalHasSpread() {
        List<KnownNode> dead = members(GossipLayout.MAX_TOMBSTONES + 200, MemberState.DEAD);
        twoNodesAmong(dead);
        MemoryNode node = cluster.nodes().getFirst();
        dead.forEach(each -> node.gossip().forget(each.record().id(), cluster.now()));
        node.settle();

        cluster.run(GossipLayout.MIN_TOMBSTONE + 120 * SECOND);

        for (MemoryNode each : cluster.nodes()) {
            List<MemberState> states =
                    each.gossip().members().stream().map(member -> member.state()).toList();
            assertEquals(1, states.stream().filter(MemberState::isListed).count(), cluster::trace);
            assertEquals(1 + GossipLayout.MAX_TOMBSTONES, states.size(), cluster::trace);
        }
    }

    @Test
    void aFullTableDropsTombstonesFirstAndPermanentNodesLast() {
        List<KnownNode> inOrder =
                List.of(
                        member(MemberState.FORGOTTEN, Duration.ofMinutes(1)),
                        member(MemberState.FORGOTTEN, null),
                        member(MemberState.DEAD, Duration.ofMinutes(1)),
                        member(MemberState.DEAD, null));
        Gossip gossip = gossipWithRoomFor(inOrder.size());
        // The permanent node has been dead longest.
        gossip.restore(inOrder, Map.of(inOrder.getLast().record().id(), Duration.ofDays(9)), 0);

        for (KnownNode dropped : inOrder) {
            assertNotNull(gossip.member(dropped.record().id()));
            KnownNode joiner = member(MemberState.ALIVE, null);
            gossip.learn(List.of(joiner), 0);
            assertNotNull(gossip.member(joiner.record().id()));
            assertNull(gossip.member(dropped.record().id()));
        }
    }

    @Test
    void aRestartDoesNotProlongATombstone() {
        KnownNode tombstone = member(MemberState.FORGOTTEN, null);
        NodeId id = tombstone.record().id();
        Gossip gossip = gossipWithRoomFor(1);
        gossip.restore(List.of(tombstone), Map.of(id, Duration.ofDays(3).minusSeconds(90)), 0);

        gossip.onTimer(60 * SECOND);
        assertNotNull(gossip.member(id));
        gossip.onTimer(120 * SECOND);
        assertNull(gossip.member(id));
    }

    private Gossip gossipWithRoomFor(int members) {
        Identity self = Nodes.identity(1);
        Gossip.Outbox nowhere =
                new Gossip.Outbox() {
                    @Override
                    public void send(NodeId to, IpAddress address, byte[] payload) {}

                    @Override
                    public void on(GossipEvent event) {}
                };
        RecordJudge small =
                new RecordJudge(Nodes.CLUSTER) {
                    @Override
                    public int most() {
                        return members;
                    }
                };
        return new Gossip(
                Nodes.CLUSTER,
                self,
                Nodes.record(self, "self", 1),
                List.of(Nodes.secret(1)),
                nowhere,
                new Random(seed),
                0,
                small);
    }
}
