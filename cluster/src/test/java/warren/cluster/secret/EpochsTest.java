// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.Nodes;
import warren.cluster.secret.Epochs.Choice;
import warren.cluster.store.StateFiles;

/// Which of two chains of secrets two nodes continue with. `A` to `E` are the members of a cluster;
/// all hold its first secret.
final class EpochsTest {
    private static final Identity A = Nodes.identity(1);
    private static final Identity B = Nodes.identity(2);
    private static final Identity C = Nodes.identity(3);
    private static final Identity D = Nodes.identity(4);
    private static final Identity E = Nodes.identity(5);
    private static final Epochs FIRST =
            new Epochs(List.of(new Epoch(new ClusterSecret(1, Nodes.secret(1).toBytes()), null)));

    /// A node's chain of secrets, and the nodes that it considers members.
    private record Side(Epochs chain, Set<IdentityKey> members) {
        static Side first() {
            return new Side(FIRST, Set.of(A.key(), B.key(), C.key(), D.key(), E.key()));
        }

        Side rotate(Identity author, int seed, Identity... out) {
            List<Eviction> evictions = new ArrayList<>();
            for (Identity each : out) {
                evictions.add(Eviction.sign(each.id(), "n", author, Nodes.CLUSTER));
            }
            return next(author, seed, evictions);
        }

        /// Generates the secret that merges this chain with another.
        Side join(Identity author, int seed, Side other) {
            List<Eviction> evictions = new ArrayList<>();
            other.chain.since(chain).forEach(step -> evictions.addAll(step.evictions()));
            return next(author, seed, evictions);
        }

        private Side next(Identity author, int seed, List<Eviction> evictions) {
            Set<IdentityKey> left = new HashSet<>(members);
            evictions.forEach(it -> left.removeIf(key -> key.id().equals(it.evicted())));
            ClusterSecret before = chain.newest().clusterSecret();
            ClusterSecret next =
                    new ClusterSecret(before.number() + 1, Nodes.secret(seed).toBytes());
            Rotation rotation = Rotation.sign(next, before, evictions, author, Nodes.CLUSTER);
            return new Side(chain.with(new Epoch(next, rotation)), left);
        }

        Choice choose(Side other) {
            return chain.choose(other.chain, members, other.members, Set.of());
        }
    }

    private final Side first = Side.first();

    @Test
    void staleNodeAdoptsTheNewerChain() {
        Side later = first.rotate(A, 7).rotate(B, 8, D);
        assertEquals(Choice.THEIRS, first.choose(later));
        assertEquals(Choice.OURS, later.choose(first));
        assertEquals(Choice.SAME, later.choose(later));
    }

    @Test
    void chainFromAnEvictedNodeLoses() {
        Side members = first.rotate(A, 7, D);
        Side misled = first.rotate(D, 8).rotate(C, 9);
        assertEquals(Choice.OURS, members.choose(misled));
        assertEquals(Choice.THEIRS, misled.choose(members));
    }

    /// Otherwise an evicted node would return as soon as it made a member evict its evictor.
    @Test
    void anEvictedNodeStaysOutEvenIfItsEvictorIsEvicted() {
        Side members = first.rotate(A, 7, D);
        Side others = first.rotate(C, 8, A);
        assertEquals(Choice.APART, members.choose(others));
        assertEquals(Choice.APART, others.choose(members));
        assertEquals(Choice.APART, members.choose(first.rotate(C, 8, A, D)));
    }

    /// An identity that D forged could evict D too, so that its chain seems to contain our eviction
    /// of D.
    @Test
    void anotherEvictionOfTheSameNodeDoesNotCoverOurs() {
        Side members = first.rotate(A, 7, D);
        Side others = first.rotate(C, 8, D);
        assertEquals(Choice.BOTH, members.choose(others));
        assertEquals(Choice.THEIRS, members.choose(others.join(C, 9, members)));
    }

    /// B evicted D, and was evicted later. Both evictions hold.
    @Test
    void mergedChainKeepsEvictionsByALaterEvictedNode() {
        Side members = first.rotate(B, 7, D).rotate(A, 8, B);
        Side joined = first.rotate(C, 9, E).join(C, 10, members);
        assertEquals(Choice.THEIRS, members.choose(joined));
    }

    @Test
    void prePartitionEvictionIsNotRepeated() {
        Side members = first.rotate(A, 7);
        Epochs replay = first.rotate(B, 8, D).chain;
        Choice choice =
                members.chain.choose(replay, members.members, members.members, Set.of(D.id()));
        assertEquals(
                members.chain.choose(
                        first.rotate(B, 8).chain, members.members, members.members, Set.of()),
                choice);
    }

    @Test
    void chainFromANonMemberLoses() {
        Side misled = first.rotate(Nodes.identity(99), 8);
        assertEquals(Choice.OURS, first.rotate(A, 7).choose(misled));
    }

    @Test
    void supersetOfEvictionsWinsAndDisjointOnesMerge() {
        Side plain = first.rotate(A, 7);
        Side one = first.rotate(B, 8, D);
        Side other = first.rotate(A, 9, C);
        assertEquals(Choice.THEIRS, plain.choose(one));
        assertEquals(Choice.OURS, one.choose(plain));
        assertEquals(Choice.BOTH, one.choose(other));
        assertEquals(Choice.BOTH, other.choose(one));
        Side joined = one.join(B, 10, other);
        assertEquals(Choice.THEIRS, other.choose(joined));
        assertEquals(Choice.OURS, joined.choose(other));
    }

    /// D is evicted. B was down, met D first, and merged its own eviction of E with D's eviction
    /// of A.
    @Test
    void forwardingAnEvictionDoesNotAuthoriseIt() {
        Side members = first.rotate(C, 7, D);
        Side byAnEvicted = first.rotate(D, 8, A);
        Side misled = first.rotate(B, 9, E).join(B, 10, byAnEvicted);
        assertEquals(Choice.APART, members.choose(misled));
        assertEquals(Choice.APART, misled.choose(members));
        Side again = first.rotate(B, 11).join(B, 12, misled);
        assertEquals(Choice.APART, members.choose(again), "also when forwarded");
    }

    /// B and D each generated a secret during a partition, and D's secret won when the partition
    /// healed. Then A evicted D. D returns with B's discarded secret and a member list that may
    /// omit D itself, or both D and A.
    @Test
    void discardedSecretDoesNotUndoAnEviction() {
        Side members = first.rotate(D, 7).rotate(A, 8, D);
        Side lost = first.rotate(B, 9);
        for (Set<IdentityKey> list :
                List.of(
                        Set.of(B.key(), C.key()),
                        Set.of(A.key(), B.key(), C.key()),
                        lost.members)) {
            Choice choice = members.choose(new Side(lost.chain, list));
            assertTrue(choice == Choice.OURS || choice == Choice.APART, choice::name);
        }
        assertEquals(Choice.THEIRS, lost.choose(members), "a node that still has it returns");
    }

    @Test
    void chainsWithMutualEvictionsStayApart() {
        Side one = first.rotate(A, 7, B);
        Side other = first.rotate(B, 8, A);
        assertEquals(Choice.APART, one.choose(other));
        assertEquals(Choice.APART, other.choose(one));
    }

    /// D does not know yet that it is evicted, and merges its chain with that of a third partition.
    @Test
    void membersEvictionsSurviveARotationByAnEvictedNode() {
        Side members = first.rotate(A, 7, D);
        Side others = first.rotate(B, 8, E).rotate(D, 9);
        assertEquals(Choice.BOTH, members.choose(others));
        assertEquals(Choice.OURS, others.choose(members), "members reject its secret");
        assertEquals(Choice.THEIRS, others.choose(members.join(A, 10, others)));
    }

    @Test
    void differentSecretWithTheSameNumberIsRejected() {
        Side ahead = first.rotate(A, 7);
        Rotation real = ahead.chain.newest().rotation();
        ClusterSecret guess = new ClusterSecret(2, Nodes.secret(99).toBytes());
        assertFalse(real.isOf(guess));
        Side misled = first.rotate(Nodes.identity(99), 99).rotate(Nodes.identity(99), 98);
        assertEquals(Choice.OURS, ahead.choose(misled));
    }

    /// Whatever the two sides generated and evicted: one adopts the other's chain exactly if the
    /// other keeps it.
    @Test
    void bothSidesDecideConsistently() {
        List<Identity> authors = List.of(A, B, C, D);
        Random random = new Random(3);
        for (int i = 0; i < 300; i++) {
            Side one = first;
            Side other = first;
            for (int step = random.nextInt(4); step > 0; step--) {
                one = step(one, authors, random);
            }
            for (int step = random.nextInt(4); step > 0; step--) {
                other = step(other, authors, random);
            }
            Choice choice = one.choose(other);
            Set<Choice> fitting =
                    switch (choice) {
                        case OURS -> Set.of(Choice.THEIRS, Choice.BOTH);
                        case THEIRS -> Set.of(Choice.OURS);
                        case BOTH -> Set.of(Choice.BOTH, Choice.OURS);
                        case SAME, APART -> Set.of(choice);
                    };
            Choice answer = other.choose(one);
            assertTrue(fitting.contains(answer), () -> choice + " and " + answer);
        }
    }

    private static Side step(Side side, List<Identity> authors, Random random) {
        List<Identity> left =
                authors.stream().filter(it -> side.members.contains(it.key())).toList();
        Identity author = left.get(random.nextInt(left.size()));
        Identity out = left.get(random.nextInt(left.size()));
        return random.nextBoolean() || out == author
                ? side.rotate(author, random.nextInt(1 << 20))
                : side.rotate(author, random.nextInt(1 << 20), out);
    }

    @Test
    void chainIsValidOnlyIfLinkedAndSigned() {
        Side three = first.rotate(A, 7).rotate(B, 8, D);
        List<Epoch> held = three.chain.held();
        assertTrue(three.chain.isSound(Nodes.CLUSTER));
        assertFalse(three.chain.isSound(new ClusterId(9)), "signed for another cluster");
        assertFalse(new Epochs(List.of(held.get(0), held.get(2))).isSound(Nodes.CLUSTER));
        assertFalse(new Epochs(List.of(held.get(1), held.get(0))).isSound(Nodes.CLUSTER));
        Eviction elsewhere = Eviction.sign(C.id(), "n", B, new ClusterId(9));
        Side copied = three.next(A, 9, List.of(elsewhere));
        assertFalse(copied.chain.isSound(Nodes.CLUSTER), "evicted in another cluster");
        ClusterSecret far = new ClusterSecret(9, Nodes.secret(9).toBytes());
        ClusterSecret before = held.getFirst().clusterSecret();
        Rotation skips = Rotation.sign(far, before, List.of(), A, Nodes.CLUSTER);
        List<Epoch> gap = List.of(new Epoch(far, skips), held.getFirst());
        assertFalse(new Epochs(gap).isSound(Nodes.CLUSTER), "numbers follow each other");
    }

    @Test
    void theNewestAndThreeBeforeItAreKept() {
        Side side = first;
        for (int i = 2; i < 9; i++) {
            side = side.rotate(A, i);
        }
        assertEquals(List.of(8, 7, 6, 5), side.chain.held().stream().map(Epoch::number).toList());
        assertTrue(side.chain.isSound(Nodes.CLUSTER));
    }

    @Test
    void secretsFileRoundTrips() {
        Epochs chain = first.rotate(A, 7).rotate(B, 8, C, D).chain();
        List<Eviction> some = chain.newest().rotation().evictions();
        assertEquals(2, some.size());
        var content = new StateFiles.SecretsFile(Nodes.CLUSTER, chain.held(), some);
        assertEquals(content, StateFiles.parseSecrets(StateFiles.secrets(content)));
    }

    @Test
    void malformedRotationsNeverThrow() {
        Random random = new Random(4);
        byte[] valid = first.rotate(A, 7, C).chain().newest().rotation().toBytes();
        for (int i = 0; i < 5000; i++) {
            byte[] bytes = random.nextBoolean() ? valid.clone() : new byte[random.nextInt(300)];
            for (int j = 0; j < bytes.length; j += 1 + random.nextInt(20)) {
                bytes[j] = (byte) random.nextInt();
            }
            Rotation rotation = Rotation.parse(bytes);
            if (rotation != null) {
                assertEquals(rotation, Rotation.parse(rotation.toBytes()));
            }
        }
        assertNull(Rotation.parse(new byte[3]));
        byte[] self = first.rotate(A, 7, A).chain().newest().rotation().toBytes();
        assertNull(Rotation.parse(self), "a node cannot evict itself");
    }
}
