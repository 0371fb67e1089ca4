// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.join.JoinAction;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.FastCurves;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.Rotation;

/// An identity that joined with an old secret, through a member that had missed the rotation. It
/// must be removed as soon as that member reaches the others, whichever chain of secrets wins.
@ExtendWith(FastCurves.class)
final class InventedIdentityTest {
    private static final long SECOND = MemoryCluster.SECOND;
    private static final int SEEDS = 6;

    private static MemoryCluster formed(int size, int seed) {
        MemoryCluster cluster = new MemoryCluster(seed);
        cluster.form(size);
        cluster.runUntilTrue(60 * SECOND, cluster::allAgree);
        return cluster;
    }

    /// The evicted node has its forged identity sign a second eviction of the node, and replays an
    /// old eviction. So the misled member's chain seems to contain all evictions of the other
    /// members, but comes with a different member list.
    @Test
    void forgedIdentityThatEvictsItsCreatorStaysOut() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            MemoryCluster cluster = formed(8, seed);
            List<MemoryNode> nodes = cluster.nodes();
            MemoryNode evictor = nodes.getFirst();
            MemoryNode misled = nodes.get(4);
            MemoryNode evicted = nodes.get(5);
            for (MemoryNode retired : List.of(nodes.get(7), nodes.get(6))) {
                nodes.get(1).evict(retired);
                cluster.run(20 * SECOND);
                retired.crash();
            }
            List<Epoch> chain = evicted.gossip().epochs();
            misled.crash();
            cluster.run(10 * SECOND);
            evictor.evict(evicted);
            cluster.run(20 * SECOND);

            MemoryNode forged = cluster.boot();
            forged.crash();
            forged.holdSecret(chain.getFirst());
            forged.start();
            Set<MemoryNode> hostileSide = Set.of(misled, evicted, forged);
            cluster.connect((a, b) -> hostileSide.contains(a) == hostileSide.contains(b));
            misled.start();
            cluster.run(2 * SECOND);
            forged.join(misled);
            cluster.run(2 * SECOND);
            Eviction replay = chain.get(1).rotation().evictions().getFirst();
            Eviction again =
                    Eviction.sign(evicted.id(), evicted.name(), forged.identity(), Nodes.CLUSTER);
            misled.welcomed(
                    answer(
                            forged,
                            branch(chain.subList(1, chain.size()), forged, again, replay),
                            misled,
                            nodes.get(1),
                            nodes.get(2)));
            cluster.run(5 * SECOND);
            cluster.connect((_, _) -> true);
            cluster.run(60 * SECOND);
            assertExcluded(cluster, forged, nodes.subList(0, 4));
        }
    }

    /// Nothing is forged here: one side evicts the node later than the other.
    @Test
    void nodeThatJoinedBetweenPartitionedEvictionsIsRemoved() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            MemoryCluster cluster = formed(7, seed);
            List<MemoryNode> nodes = cluster.nodes();
            Set<MemoryNode> left = Set.copyOf(nodes.subList(0, 4));
            cluster.connect((a, b) -> left.contains(a) == left.contains(b));
            nodes.getFirst().evict(nodes.get(6));
            cluster.run(20 * SECOND);
            MemoryNode forged = cluster.boot();
            forged.join(nodes.get(5));
            cluster.run(10 * SECOND);
            nodes.get(4).evict(nodes.get(6));
            cluster.run(20 * SECOND);
            cluster.connect((_, _) -> true);
            cluster.run(60 * SECOND);
            assertExcluded(cluster, forged, nodes.subList(0, 6));
        }
    }

    /// The evicted node kept a member's secret that lost to a concurrent rotation. It offers that
    /// secret to a member that was down, with a member list that includes a forged identity and
    /// omits the author of the winning secret.
    @Test
    void discardedSecretAdmitsNoNode() {
        MemoryCluster cluster = formed(8, 1);
        List<MemoryNode> nodes = cluster.nodes();
        MemoryNode away = nodes.get(6);
        MemoryNode evicted = nodes.get(7);
        cluster.connect((a, b) -> a.index() % 2 == b.index() % 2);
        nodes.get(1).rotate();
        nodes.get(2).rotate();
        cluster.run(3 * SECOND);
        List<Epoch> one = nodes.get(1).gossip().epochs();
        List<Epoch> other = nodes.get(2).gossip().epochs();
        cluster.connect((_, _) -> true);
        cluster.run(40 * SECOND);
        boolean oneWon = nodes.getFirst().gossip().epochs().equals(one);
        MemoryNode winner = nodes.get(oneWon ? 1 : 2);
        away.crash();
        cluster.run(5 * SECOND);
        nodes.getFirst().evict(evicted);
        cluster.run(10 * SECOND);
        MemoryNode forged = cluster.boot();
        Set<MemoryNode> hostileSide = Set.of(away, evicted, forged);
        cluster.connect((a, b) -> hostileSide.contains(a) == hostileSide.contains(b));
        away.start();
        MemoryNode[] listed =
                nodes.stream()
                        .filter(node -> node != winner && node != evicted)
                        .toArray(MemoryNode[]::new);
        away.welcomed(answer(evicted, oneWon ? other : one, listed));
        cluster.run(3 * SECOND);
        cluster.connect((_, _) -> true);
        cluster.run(90 * SECOND);
        assertExcluded(cluster, forged, nodes.subList(0, 6));
    }

    /// A joining node changes the secret while a member is alone with the evicted node.
    @Test
    void rotationByANewMemberAdmitsNoForgedNode() {
        MemoryCluster cluster = formed(8, 1);
        List<MemoryNode> nodes = cluster.nodes();
        MemoryNode away = nodes.get(6);
        Set<MemoryNode> hostileSide = new HashSet<>(Set.of(away, nodes.get(7)));
        cluster.connect((a, b) -> hostileSide.contains(a) == hostileSide.contains(b));
        MemoryNode joiner = cluster.boot();
        joiner.join(nodes.get(1));
        cluster.run(5 * SECOND);
        nodes.getFirst().evict(nodes.get(7));
        cluster.run(5 * SECOND);
        joiner.rotate();
        MemoryNode forged = cluster.boot();
        hostileSide.add(forged);
        forged.join(away);
        away.rotate();
        cluster.run(5 * SECOND);
        cluster.connect((_, _) -> true);
        cluster.run(90 * SECOND);
        List<MemoryNode> members = new ArrayList<>(nodes.subList(0, 6));
        members.add(joiner);
        assertExcluded(cluster, forged, members);
    }

    private static List<Epoch> branch(List<Epoch> rest, MemoryNode by, Eviction... evictions) {
        ClusterSecret before = rest.getFirst().clusterSecret();
        ClusterSecret next =
                new ClusterSecret(before.number() + 1, Nodes.secret(before.number()).toBytes());
        Rotation step =
                Rotation.sign(next, before, List.of(evictions), by.identity(), Nodes.CLUSTER);
        return new Epochs(rest).with(new Epoch(next, step)).held();
    }

    private static JoinAction.Joined answer(
            MemoryNode by, List<Epoch> chain, MemoryNode... listed) {
        List<KnownNode> list =
                Stream.concat(Stream.of(by), Stream.of(listed))
                        .map(node -> new KnownNode(node.gossip().own(), MemberState.ALIVE, 1))
                        .toList();
        return new JoinAction.Joined(
                new ClusterDescriptor(Nodes.CLUSTER, "test", OverlayNetwork.DEFAULT, 1),
                by.gossip().own(),
                list,
                new JoinAction.News(chain, List.of()));
    }

    /// The members agree, without the node that does not belong to them.
    private static void assertExcluded(
            MemoryCluster cluster, MemoryNode outsider, List<MemoryNode> members) {
        ClusterSecret newest = newest(members.getFirst());
        assertFalse(newest(outsider).equals(newest), cluster::trace);
        for (MemoryNode member : members) {
            assertEquals(newest, newest(member), () -> member + "\n" + cluster.trace());
            assertNull(member.stateOf(outsider), () -> member + "\n" + cluster.trace());
            for (MemoryNode other : members) {
                MemberState expected = other == member ? null : MemberState.ALIVE;
                assertEquals(expected, member.stateOf(other), cluster::trace);
            }
        }
    }

    private static ClusterSecret newest(MemoryNode node) {
        return node.gossip().epochs().getFirst().clusterSecret();
    }
}
