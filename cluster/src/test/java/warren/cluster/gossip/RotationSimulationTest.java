// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinFailure;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.FastCurves;
import warren.cluster.node.KnownNode;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.secret.Epoch;

@ExtendWith(FastCurves.class)
final class RotationSimulationTest {
    private static final long SECOND = MemoryCluster.SECOND;

    @ParameterizedTest
    @CsvSource({"2, 0, 1", "3, 0, 2", "24, 0.2, 5"})
    void allNodesAdoptAndAnnounceARotation(int size, double loss, long seed) {
        MemoryCluster cluster = formed(size, seed);
        cluster.loss(loss);
        cluster.nodes().get(1).rotate();
        awaitOneEpoch(cluster, 30, 2);
        awaitAnnounced(cluster);
    }

    /// The cluster is busy: a second ago a node joined or came back, or a partition healed.
    @ParameterizedTest
    @CsvSource({"joined, 0", "started, 0.1", "healed, 0.1"})
    void rotationTakesAtMostFiveSecondsUnderChurn(String event, double loss) {
        for (int seed = 40; seed < 45; seed++) {
            MemoryCluster cluster = formed(10, seed);
            cluster.loss(loss);
            switch (event) {
                case "joined" -> cluster.boot().join(cluster.nodes().get(1));
                case "started" -> {
                    cluster.nodes().get(7).crash();
                    cluster.run(30 * SECOND);
                    cluster.nodes().get(7).start();
                }
                default -> {
                    partition(cluster);
                    cluster.run(30 * SECOND);
                    cluster.connect((_, _) -> true);
                }
            }
            cluster.run(SECOND);
            cluster.nodes().get(4).rotate();
            awaitOneEpoch(cluster, 5, 2);
        }
    }

    /// The cluster splits into three partitions, and each evicts a node of another partition. Then
    /// the partitions reconnect in any order.
    @Test
    void partitionsMayHealInAnyOrder() {
        for (int seed = 60; seed < 66; seed++) {
            MemoryCluster cluster = formed(12, seed);
            List<MemoryNode> nodes = cluster.nodes();
            cluster.connect((a, b) -> nodes.indexOf(a) / 4 == nodes.indexOf(b) / 4);
            nodes.get(0).evict(nodes.get(5));
            nodes.get(4).evict(nodes.get(9));
            nodes.get(8).evict(nodes.get(1));
            cluster.run(20 * SECOND);
            int last = seed % 3;
            cluster.connect(
                    (a, b) -> (nodes.indexOf(a) / 4 == last) == (nodes.indexOf(b) / 4 == last));
            cluster.run(seed * SECOND / 2);
            cluster.connect((_, _) -> true);
            MemoryNode[] out = {nodes.get(1), nodes.get(5), nodes.get(9)};
            long took = cluster.runUntilTrue(120 * SECOND, () -> allEvicted(cluster, out));
            assertTrue(took >= 0, cluster::trace);
        }
    }

    /// When another node generates the secret, the joining node is known only to the member that
    /// admitted it.
    @Test
    void aNodeThatJoinsDuringARotationStays() {
        MemoryCluster cluster = formed(6, 20);
        cluster.run(60 * SECOND);
        MemoryNode joiner = cluster.boot();
        joiner.join(cluster.nodes().get(1));
        cluster.nodes().get(4).rotate();
        awaitOneEpoch(cluster, 10, 2);
        awaitAgreement(cluster, 10);
        assertEquals(6, joiner.gossip().members().size());
    }

    /// A member that missed the rotation admits a node with a token from before the rotation.
    @Test
    void nodeAdmittedWithAnOldTokenIsDropped() {
        MemoryCluster cluster = formed(6, 21);
        MemoryNode away = cluster.nodes().get(5);
        away.crash();
        cluster.run(70 * SECOND);
        cluster.nodes().getFirst().rotate();
        cluster.run(10 * SECOND);
        MemoryNode outsider = cluster.boot();
        Set<MemoryNode> hostileSide = Set.of(away, outsider);
        cluster.connect((a, b) -> hostileSide.contains(a) == hostileSide.contains(b));
        away.start();
        outsider.join(away);
        cluster.run(5 * SECOND);
        assertEquals(MemberState.ALIVE, away.stateOf(outsider), cluster::trace);
        cluster.connect((_, _) -> true);
        awaitOneEpoch(cluster, 60, 2, outsider);
        assertNull(away.stateOf(outsider), cluster::trace);
        assertEquals(1, epoch(outsider));
    }

    @Test
    void rotationCausesNoSuspicion() {
        MemoryCluster cluster = formed(20, 6);
        cluster.nodes().forEach(node -> node.events().clear());
        for (int i = 2; i < 6; i++) {
            cluster.nodes().get(i).rotate();
            awaitOneEpoch(cluster, 10, i);
            cluster.run(5 * SECOND);
        }
        for (MemoryNode node : cluster.nodes()) {
            for (GossipEvent event : node.events()) {
                assertFalse(event instanceof GossipEvent.MemberChanged, () -> "" + event);
                assertFalse(event instanceof GossipEvent.Forgotten, () -> "" + event);
            }
        }
    }

    @Test
    void nodesThatWereDownReceiveTheSecretWhenTheyReturn() {
        MemoryCluster cluster = formed(20, 7);
        List<MemoryNode> away = cluster.nodes().subList(4, 9);
        away.forEach(MemoryNode::crash);
        cluster.run(30 * SECOND);
        cluster.nodes().getFirst().rotate();
        cluster.run(20 * SECOND);
        cluster.nodes().get(1).rotate();
        cluster.run(20 * SECOND);
        away.forEach(MemoryNode::start);
        awaitOneEpoch(cluster, 40, 3);
        awaitAgreement(cluster, 20);
    }

    @Test
    void recoveryExchangeDeliversTheNewSecret() {
        MemoryCluster cluster = formed(3, 8);
        MemoryNode lone = cluster.nodes().get(2);
        lone.crash();
        cluster.run(30 * SECOND);
        cluster.nodes().getFirst().rotate();
        cluster.run(5 * SECOND);
        lone.start();
        lone.join(cluster.nodes().getFirst());
        assertEquals(2, epoch(lone), cluster::trace);
        awaitAgreement(cluster, 10);
        awaitAnnounced(cluster);
    }

    @Test
    void rotationCompletesAfterAClusterRestart() {
        for (int delay = 0; delay < 12; delay++) {
            MemoryCluster cluster = formed(8, 30 + delay);
            cluster.nodes().getFirst().rotate();
            cluster.run(delay * SECOND / 100);
            cluster.nodes().forEach(MemoryNode::crash);
            cluster.run(20 * SECOND);
            cluster.nodes().forEach(MemoryNode::start);
            awaitOneEpoch(cluster, 60, 2);
            awaitAgreement(cluster, 10);
        }
    }

    @Test
    void partitionedRotationsConvergeOnOneSecret() {
        MemoryCluster cluster = formed(20, 9);
        Set<MemoryNode> left = partition(cluster);
        cluster.nodes().get(1).rotate();
        cluster.nodes().get(12).rotate();
        cluster.run(60 * SECOND);
        assertTrue(tag(cluster.nodes().get(3)) != tag(cluster.nodes().get(15)), cluster::trace);
        assertEquals(10, left.size());
        cluster.connect((_, _) -> true);
        awaitOneEpoch(cluster, 60, 2);
        awaitAgreement(cluster, 30);
    }

    @Test
    void evictionRemovesTheNodeAndRotatesTheSecret() {
        MemoryCluster cluster = formed(12, 10);
        MemoryNode out = cluster.nodes().get(5);
        cluster.nodes().get(1).evict(out);
        awaitOneEpoch(cluster, 10, 2, out);
        cluster.run(60 * SECOND);
        for (MemoryNode node : honest(cluster, out)) {
            assertNull(node.stateOf(out), cluster::trace);
            assertTrue(node.gossip().isEvicted(out.id()));
            assertEquals(10, node.gossip().members().size(), cluster::trace);
        }
        assertEquals(1, epoch(out), "the evicted one has no new secret");
        assertTrue(cluster.nodes().getFirst().gossip().dropped(GossipDrop.EVICTED_SENDER) > 0);
    }

    @Test
    void evictedNodeCannotRejoinWithOldCredentials() {
        MemoryCluster cluster = formed(5, 11);
        MemoryNode out = cluster.nodes().get(4);
        cluster.nodes().getFirst().evict(out);
        awaitOneEpoch(cluster, 10, 2, out);
        out.crash();
        out.start();
        assertEquals(JoinFailure.EVICTED, denial(out.join(cluster.nodes().get(1))));
        MemoryNode fresh = cluster.boot();
        assertEquals(JoinFailure.OUTDATED, denial(fresh.join(cluster.nodes().get(2))));
        cluster.run(30 * SECOND);
        for (MemoryNode node : honest(cluster, out, fresh)) {
            assertNull(node.stateOf(fresh), cluster::trace);
            assertEquals(3, node.gossip().members().size(), cluster::trace);
        }
    }

    @Test
    void offlineMemberLearnsOfAnEviction() {
        MemoryCluster cluster = formed(8, 12);
        MemoryNode away = cluster.nodes().get(6);
        MemoryNode out = cluster.nodes().get(7);
        away.crash();
        cluster.run(20 * SECOND);
        cluster.nodes().getFirst().evict(out);
        cluster.run(10 * SECOND);
        away.start();
        awaitOneEpoch(cluster, 60, 2, out);
        assertTrue(away.gossip().isEvicted(out.id()), cluster::trace);
        assertNull(away.stateOf(out), cluster::trace);
    }

    /// A member that was down can reach only the evicted node, which rotates the secret three
    /// times. Then the other members become reachable.
    @Test
    void misledMemberRejoinsWithItsOlderSecret() {
        MemoryCluster cluster = formed(8, 13);
        MemoryNode away = cluster.nodes().get(6);
        MemoryNode out = cluster.nodes().get(7);
        away.crash();
        cluster.run(20 * SECOND);
        cluster.nodes().getFirst().evict(out);
        cluster.run(10 * SECOND);
        cluster.connect((a, b) -> (a == away || a == out) == (b == away || b == out));
        away.start();
        cluster.run(10 * SECOND);
        for (int i = 0; i < 3; i++) {
            out.rotate();
            cluster.run(5 * SECOND);
        }
        assertTrue(epoch(away) >= 4, () -> "not misled: " + cluster.trace());
        cluster.connect((_, _) -> true);
        awaitOneEpoch(cluster, 90, 2, out);
        assertNull(away.stateOf(out), cluster::trace);
        awaitAnnounced(cluster, out);
    }

    /// As above, but with a forged identity as well. That identity stays with the member that was
    /// down for a minute at most, and no other member ever adds it.
    @Test
    void forgedIdentityCannotEnterThroughAStaleMember() {
        MemoryCluster cluster = formed(8, 14);
        MemoryNode away = cluster.nodes().get(6);
        MemoryNode out = cluster.nodes().get(7);
        away.crash();
        cluster.run(20 * SECOND);
        cluster.nodes().getFirst().evict(out);
        cluster.run(10 * SECOND);
        MemoryNode fresh = cluster.boot();
        Set<MemoryNode> hostileSide = Set.of(away, out, fresh);
        cluster.connect((a, b) -> hostileSide.contains(a) == hostileSide.contains(b));
        away.start();
        fresh.join(away);
        cluster.run(10 * SECOND);
        assertEquals(MemberState.ALIVE, away.stateOf(fresh), cluster::trace);
        cluster.connect((_, _) -> true);
        awaitOneEpoch(cluster, 60, 2, out, fresh);
        cluster.run(90 * SECOND);
        for (MemoryNode node : honest(cluster, out, fresh)) {
            assertNull(node.stateOf(fresh), () -> node + "\n" + cluster.trace());
            assertEquals(6, node.gossip().members().size(), node::name);
        }
        for (Epoch held : fresh.gossip().epochs()) { // it may generate some secrets itself
            assertTrue(held.tag() != tagOfFirst(cluster), cluster::trace);
        }
    }

    /// The others do not accept a rotation by an unknown identity, whatever its number. Otherwise
    /// any holder of a leaked token could give them a secret of its choice.
    @Test
    void rotationWithALeakedTokenDoesNotSpread() {
        MemoryCluster cluster = formed(6, 15);
        MemoryNode away = cluster.nodes().get(5);
        away.crash();
        cluster.run(20 * SECOND);
        cluster.nodes().getFirst().rotate();
        cluster.run(10 * SECOND);
        MemoryNode outsider = cluster.boot();
        Set<MemoryNode> hostileSide = Set.of(away, outsider);
        cluster.connect((a, b) -> hostileSide.contains(a) == hostileSide.contains(b));
        away.start();
        outsider.join(away);
        cluster.run(5 * SECOND);
        for (int i = 0; i < 3; i++) {
            outsider.rotate();
            cluster.run(5 * SECOND);
        }
        cluster.connect((_, _) -> true);
        cluster.run(60 * SECOND);
        for (MemoryNode node : honest(cluster, away, outsider)) {
            assertEquals(2, epoch(node), cluster::trace);
            assertNull(node.stateOf(outsider), cluster::trace);
        }
    }

    @Test
    void joiningNodeLearnsTheEvictions() {
        MemoryCluster cluster = formed(5, 16);
        MemoryNode out = cluster.nodes().get(4);
        cluster.nodes().getFirst().evict(out);
        awaitOneEpoch(cluster, 10, 2, out);
        MemoryNode fresh = cluster.boot();
        fresh.crash();
        Epoch newest = cluster.nodes().getFirst().gossip().epochs().getFirst();
        fresh.holdSecret(new Epoch(newest.secret(), null)); // like a secret from a token
        fresh.start();
        fresh.join(cluster.nodes().get(1));
        awaitOneEpoch(cluster, 10, 2, out);
        assertTrue(fresh.gossip().isEvicted(out.id()));
        assertNull(fresh.stateOf(out));
        fresh.rotate();
        awaitOneEpoch(cluster, 10, 3, out);
    }

    @Test
    void partitionedEvictionsMergeUnderANewSecret() {
        MemoryCluster cluster = formed(12, 17);
        MemoryNode one = cluster.nodes().get(11);
        MemoryNode other = cluster.nodes().get(2);
        partition(cluster);
        cluster.nodes().get(1).evict(one); // on the right side
        cluster.nodes().get(9).evict(other); // on the left side
        cluster.run(40 * SECOND);
        cluster.connect((_, _) -> true);
        long took = cluster.runUntilTrue(120 * SECOND, () -> allEvicted(cluster, one, other));
        assertTrue(took >= 0, cluster::trace);
        for (MemoryNode evicted : List.of(one, other)) {
            for (Epoch held : evicted.gossip().epochs()) {
                assertTrue(held.tag() != tagOfFirst(cluster), "an evicted node has the secret");
            }
        }
        long sure = tagOfFirst(cluster);
        cluster.run(120 * SECOND);
        assertEquals(sure, tagOfFirst(cluster), "one more rotation is enough");
    }

    /// Nothing shows which side is right, and an evicted node must not come back: an operator must
    /// decide.
    @Test
    void mutualEvictionsKeepTheSplitAndReportIt() {
        MemoryCluster cluster = formed(8, 18);
        MemoryNode one = cluster.nodes().get(1);
        MemoryNode other = cluster.nodes().get(6);
        partition(cluster);
        one.evict(other);
        other.evict(one);
        cluster.run(10 * SECOND);
        cluster.connect((_, _) -> true);
        cluster.run(40 * SECOND);
        for (MemoryNode node : cluster.nodes()) {
            boolean isLeft = cluster.nodes().indexOf(node) < 4;
            assertNull(node.stateOf(isLeft ? other : one), cluster::trace);
            if (node != one && node != other) {
                assertApart(cluster, node, isLeft ? List.of(4, 5, 7) : List.of(0, 2, 3));
            }
        }
    }

    /// A node with a leaked token answers at a member's address.
    @Test
    void secretFromAnUnknownNodeIsRejected() {
        MemoryCluster cluster = formed(4, 27);
        MemoryNode member = cluster.nodes().get(1);
        MemoryNode outsider = cluster.boot();
        outsider.rotate();
        member.welcomed(
                new JoinAction.Joined(
                        new ClusterDescriptor(Nodes.CLUSTER, "test", OverlayNetwork.DEFAULT, 1),
                        outsider.gossip().own(),
                        List.of(new KnownNode(outsider.gossip().own(), MemberState.ALIVE, 1)),
                        new JoinAction.News(outsider.gossip().epochs(), List.of())));
        assertEquals(1, epoch(member), cluster::trace);
        assertEquals(3, member.gossip().members().size(), cluster::trace);
    }

    /// The exchange begins before the eviction, and the answer is due after it.
    @Test
    void aNodeEvictedDuringItsJoinGetsNoSecret() {
        MemoryCluster cluster = formed(5, 22);
        MemoryNode out = cluster.nodes().get(4);
        MemoryNode member = cluster.nodes().get(1);
        cluster.duringInstall(() -> {}, () -> member.evict(out));
        assertEquals(JoinFailure.EVICTED, denial(out.join(member)));
        assertEquals(1, epoch(out));
    }

    @Test
    void aTokenOutdatedDuringAJoinIsRefused() {
        MemoryCluster cluster = formed(5, 23);
        MemoryNode member = cluster.nodes().get(1);
        MemoryNode fresh = cluster.boot();
        cluster.duringInstall(() -> member.evict(cluster.nodes().get(4)), () -> {});
        assertEquals(JoinFailure.OUTDATED, denial(fresh.join(member)));
        assertNull(member.stateOf(fresh));
        assertEquals(1, epoch(fresh));
    }

    /// One side of a partition evicts a node, and the other side evicts the evictor.
    @Test
    void evictionHoldsWhenTheOtherSideEvictsItsAuthor() {
        MemoryCluster cluster = formed(8, 24);
        MemoryNode evictor = cluster.nodes().getFirst();
        MemoryNode out = cluster.nodes().get(7);
        partition(cluster);
        evictor.evict(out);
        cluster.nodes().get(5).evict(evictor);
        cluster.run(20 * SECOND);
        cluster.connect((_, _) -> true);
        cluster.run(120 * SECOND);
        for (MemoryNode node : cluster.nodes().subList(1, 4)) {
            assertTrue(node.gossip().isEvicted(out.id()), cluster::trace);
            assertNull(node.stateOf(out), cluster::trace);
            assertApart(cluster, node, List.of(4, 5, 6));
        }
    }

    /// A node that was away cannot know whether the evictor is a member, because the evictor joined
    /// during its absence.
    @Test
    void evictionByAnUnknownMemberIsReportedAsASplit() {
        MemoryCluster cluster = formed(6, 26);
        MemoryNode lone = cluster.nodes().get(5);
        cluster.connect((a, b) -> (a == lone) == (b == lone));
        lone.rotate();
        MemoryNode joiner = cluster.boot();
        joiner.join(cluster.nodes().get(1));
        cluster.run(5 * SECOND);
        joiner.evict(cluster.nodes().get(4));
        cluster.run(20 * SECOND);
        cluster.connect((_, _) -> true);
        cluster.run(60 * SECOND);
        assertApart(cluster, lone, List.of(0, 1, 2, 3));
        assertApart(cluster, cluster.nodes().get(1), List.of(5));
    }

    /// A member that can reach only the evicted node has not heard of the eviction, and evicts the
    /// evictor. The first eviction must still hold after the partition heals.
    @Test
    void aMisledMemberCannotBringBackAnEvictedNode() {
        MemoryCluster cluster = formed(8, 25);
        MemoryNode evictor = cluster.nodes().getFirst();
        MemoryNode away = cluster.nodes().get(6);
        MemoryNode out = cluster.nodes().get(7);
        Set<MemoryNode> hostileSide = Set.of(away, out);
        cluster.connect((a, b) -> hostileSide.contains(a) == hostileSide.contains(b));
        evictor.evict(out);
        away.evict(evictor);
        cluster.run(20 * SECOND);
        cluster.connect((_, _) -> true);
        cluster.run(120 * SECOND);
        for (MemoryNode node : cluster.nodes().subList(0, 6)) {
            assertTrue(node.gossip().isEvicted(out.id()), cluster::trace);
            assertNull(node.stateOf(out), cluster::trace);
        }
        for (Epoch held : out.gossip().epochs()) {
            assertTrue(held.tag() != tagOfFirst(cluster), cluster::trace);
        }
    }

    private static MemoryCluster formed(int size, long seed) {
        MemoryCluster cluster = new MemoryCluster(seed);
        cluster.form(size);
        assertTrue(cluster.runUntilTrue(10 * SECOND, cluster::allAgree) >= 0, cluster::trace);
        cluster.run(5 * SECOND);
        return cluster;
    }

    private static void assertApart(MemoryCluster cluster, MemoryNode from, List<Integer> others) {
        Set<NodeId> expected = new HashSet<>();
        others.forEach(i -> expected.add(cluster.nodes().get(i).id()));
        Set<NodeId> apart = new HashSet<>();
        from.gossip().apart().forEach(record -> apart.add(record.id()));
        assertEquals(expected, apart, () -> from + "\n" + cluster.trace());
    }

    private static Set<MemoryNode> partition(MemoryCluster cluster) {
        int size = cluster.nodes().size();
        Set<MemoryNode> left = new HashSet<>(cluster.nodes().subList(0, size / 2));
        cluster.connect((a, b) -> left.contains(a) == left.contains(b));
        return left;
    }

    private static List<MemoryNode> honest(MemoryCluster cluster, MemoryNode... out) {
        Set<MemoryNode> without = Set.of(out);
        return cluster.nodes().stream()
                .filter(node -> node.isRunning() && !without.contains(node))
                .toList();
    }

    /// Whether the others hold one secret, generated after these evictions were merged.
    private static boolean allEvicted(MemoryCluster cluster, MemoryNode... out) {
        return honest(cluster, out).stream()
                .allMatch(
                        node ->
                                epoch(node) >= 3
                                        && tag(node) == tagOfFirst(cluster)
                                        && Stream.of(out)
                                                .allMatch(it -> node.gossip().isEvicted(it.id())));
    }

    private static int epoch(MemoryNode node) {
        return node.gossip().epochs().getFirst().number();
    }

    private static int tag(MemoryNode node) {
        return node.gossip().epochs().getFirst().tag();
    }

    private static int tagOfFirst(MemoryCluster cluster) {
        return tag(cluster.nodes().getFirst());
    }

    private static JoinFailure denial(List<JoinAction> ends) {
        return ((JoinAction.Failed) ends.getLast()).reason();
    }

    private static void awaitOneEpoch(
            MemoryCluster cluster, int seconds, int number, MemoryNode... out) {
        long took =
                cluster.runUntilTrue(
                        seconds * SECOND,
                        () -> {
                            List<MemoryNode> nodes = honest(cluster, out);
                            return nodes.stream()
                                    .allMatch(
                                            node ->
                                                    epoch(node) == number
                                                            && tag(node) == tag(nodes.getFirst()));
                        });
        assertTrue(took >= 0, () -> "not one epoch in " + seconds + " s:\n" + cluster.trace());
        System.out.println(
                cluster.nodes().size() + " nodes, one epoch: " + took / 1_000_000 + " ms");
    }

    private static void awaitAgreement(MemoryCluster cluster, int seconds) {
        long took = cluster.runUntilTrue(seconds * SECOND, cluster::allAgree);
        assertTrue(took >= 0, cluster::trace);
    }

    /// Waits until all known records announce the newest epoch.
    private static void awaitAnnounced(MemoryCluster cluster, MemoryNode... out) {
        long took =
                cluster.runUntilTrue(
                        60 * SECOND,
                        () -> {
                            for (MemoryNode node : honest(cluster, out)) {
                                for (Member member : node.gossip().members()) {
                                    if (!member.record().content().epochs().contains(tag(node))) {
                                        return false;
                                    }
                                }
                            }
                            return true;
                        });
        assertTrue(took >= 0, cluster::trace);
    }
}
