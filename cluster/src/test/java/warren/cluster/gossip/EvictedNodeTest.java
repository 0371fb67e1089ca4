// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.join.JoinAction;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.FastCurves;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.Rotation;

/// An evicted node that tries every attack. It knows every secret, record and datagram it ever saw,
/// including the secrets that were generated during a partition and then discarded. It sends from
/// any source address, invents identities, and meets members that were down before any other node
/// does. It generates secrets, makes members evict others, and answers with any list of members.
///
/// Whatever it does, this must hold:
///
/// 1. A member that has heard of the eviction never again counts it, or an identity that it
///    invented, among the members.
/// 2. Neither it nor these identities ever get a secret of those members.
/// 3. All members that were never alone with it agree. So do the others, except for those that are
///    *apart* and say so.
@ExtendWith(FastCurves.class)
@Tag("scalable")
final class EvictedNodeTest {
    private static final long SECOND = MemoryCluster.SECOND;

    /// The number of clusters, which take a quarter of a second each.
    private static final int SEEDS = Integer.getInteger("warren.seeds", 10);

    /// The first seed: with `-Dwarren.seeds=1` it is the only one.
    private static final long FIRST = Long.getLong("warren.seed", 1);

    @Test
    void evictedNodeCannotReturnOrSplitTheCluster() {
        int misled = 0;
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            misled += new Run(seed).simulate();
        }
        System.out.println(SEEDS + " clusters, " + misled + " misled members stayed apart");
    }

    /// One cluster with its evicted node.
    private static final class Run {
        private final Random random;
        private final MemoryCluster cluster;
        private final List<MemoryNode> members;
        private final MemoryNode evicted;
        private final List<MemoryNode> forgedNodes = new ArrayList<>();
        private final List<byte[]> captured = new ArrayList<>();

        /// Every chain of secrets that the evicted node held, or received from another node.
        private final List<List<Epoch>> chains = new ArrayList<>();

        /// Members that the evicted node can reach before they hear of the eviction.
        private final Set<MemoryNode> alone = new HashSet<>();

        /// Members that have heard of the eviction.
        private final Set<MemoryNode> notified = new HashSet<>();

        /// A machine that is permanently gone. Members evict it while they are alone.
        private @Nullable MemoryNode broken;

        /// Null before the eviction.
        private @Nullable MemoryNode evictor;

        /// Every secret that the evictor had since the eviction.
        private final Set<ClusterSecret> secrets = new HashSet<>();

        Run(long seed) {
            // With the cluster's own seed, the evicted node would guess the members' secrets.
            random = new Random(-seed);
            cluster = new MemoryCluster(seed);
            cluster.form(3 + random.nextInt(5));
            cluster.runUntilTrue(60 * SECOND, cluster::allAgree);
            members = new ArrayList<>(cluster.nodes());
            evicted = members.remove(random.nextInt(members.size()));
        }

        int simulate() {
            for (int i = random.nextInt(3); i > 0; i--) {
                rotateSecrets();
            }
            if (members.size() > 3 && random.nextBoolean()) {
                retireMember();
            }
            if (members.size() > 3) {
                broken = members.removeLast();
                broken.crash();
            }
            capture();
            int down = random.nextInt(members.size());
            List<MemoryNode> stopped = new ArrayList<>(members.subList(0, down));
            stopped.forEach(MemoryNode::crash);
            run(random.nextInt(20));
            evictor = members.get(down + random.nextInt(members.size() - down));
            evictor.evict(evicted);
            run(random.nextInt(4));
            meetAlone(stopped);
            members.stream().filter(node -> !notified.contains(node)).forEach(alone::add);
            cluster.connect((_, _) -> true);
            for (int i = 0; i < 10; i++) {
                act();
                run(2);
            }
            if (random.nextBoolean()) {
                evictor.rotate();
            }
            run(60);
            return verify(evictor);
        }

        /// Makes an ordinary eviction, so that chains which evict different nodes can meet.
        private void retireMember() {
            MemoryNode retired = members.removeLast();
            any(members).evict(retired);
            run(5);
        }

        /// Generates one secret, or one on each side of a partition, of which one is discarded.
        private void rotateSecrets() {
            Set<MemoryNode> half = new HashSet<>();
            cluster.nodes().stream().filter(_ -> random.nextBoolean()).forEach(half::add);
            if (random.nextBoolean()) {
                cluster.connect((a, b) -> half.contains(a) == half.contains(b));
                any(cluster.nodes()).rotate();
            }
            any(cluster.nodes()).rotate();
            run(3);
            cluster.nodes().forEach(node -> chains.add(node.gossip().epochs()));
            cluster.connect((_, _) -> true);
            run(30);
        }

        /// Starts some stopped members where only the evicted node and its identities can reach
        /// them.
        private void meetAlone(List<MemoryNode> stopped) {
            for (MemoryNode member : stopped) {
                if (random.nextInt(3) > 0) {
                    alone.add(member);
                }
            }
            for (int i = random.nextInt(3); i > 0; i--) {
                forgedNodes.add(cluster.boot());
            }
            cluster.connect((a, b) -> isOnHostileSide(a) == isOnHostileSide(b));
            stopped.forEach(MemoryNode::start);
            for (int i = 0; i < 8; i++) {
                act();
                run(random.nextInt(4));
                if (!alone.isEmpty() && random.nextInt(8) == 0) {
                    evictBroken(any(List.copyOf(alone)));
                }
            }
        }

        private void evictBroken(MemoryNode member) {
            if (broken != null && member.hasMember(broken)) {
                member.evict(broken);
            }
        }

        private boolean isOnHostileSide(MemoryNode node) {
            return node == evicted || alone.contains(node) || forgedNodes.contains(node);
        }

        /// Does one random thing that the evicted node can do.
        private void act() {
            MemoryNode hostile = any(hostile());
            MemoryNode target = any(members);
            chains.add(hostile.gossip().epochs());
            switch (random.nextInt(11)) {
                case 0 -> hostile.rotate();
                case 1 -> evictMember(hostile);
                case 2, 3 -> join(hostile, target);
                case 4, 5 -> answer(hostile, target);
                case 6, 7 -> {
                    forkChain(hostile);
                    answer(hostile, target);
                }
                default -> {
                    for (int i = 0; i < 6; i++) {
                        target.receive(any(running()), forged(hostile, target));
                    }
                }
            }
            capture();
        }

        private void evictMember(MemoryNode hostile) {
            MemoryNode victim = any(members);
            if (hostile.hasMember(victim)) {
                hostile.evict(victim);
            }
        }

        /// Generates a secret that follows any earlier one, and evicts a node with it.
        private void forkChain(MemoryNode hostile) {
            List<Epoch> chain = any(chains);
            List<Epoch> rest = chain.subList(random.nextInt(chain.size()), chain.size());
            ClusterSecret before = rest.getFirst().clusterSecret();
            byte[] fresh = new byte[ClusterSecret.LENGTH];
            random.nextBytes(fresh);
            ClusterSecret next = new ClusterSecret(before.number() + 1, fresh);
            List<MemoryNode> targets = new ArrayList<>(members);
            targets.add(evicted);
            targets.addAll(forgedNodes);
            targets.remove(hostile);
            List<Eviction> victim = new ArrayList<>(List.of(eviction(any(targets), hostile)));
            Rotation old = any(chain).rotation();
            if (old != null && random.nextBoolean()) {
                victim.addAll(old.evictions()); // a replay
            }
            Rotation step = Rotation.sign(next, before, victim, hostile.identity(), Nodes.CLUSTER);
            chains.add(new Epochs(rest).with(new Epoch(next, step)).held());
        }

        private static Eviction eviction(MemoryNode victim, MemoryNode by) {
            return Eviction.sign(victim.id(), victim.name(), by.identity(), Nodes.CLUSTER);
        }

        private void join(MemoryNode hostile, MemoryNode target) {
            if (cluster.isConnected(hostile, target)) {
                hostile.join(target);
            }
        }

        /// Gives a member an arbitrary join response from the hostile node. As in a real exchange,
        /// the two must share a secret.
        private void answer(MemoryNode hostile, MemoryNode target) {
            List<Epoch> chain = any(chains);
            if (!cluster.isConnected(hostile, target)
                    || chain.stream().noneMatch(target.gossip().epochs()::contains)) {
                return;
            }
            List<KnownNode> list = new ArrayList<>();
            for (MemoryNode node : running()) {
                if (node == target || random.nextInt(4) > 0) {
                    list.add(new KnownNode(node.gossip().own(), MemberState.ALIVE, 1));
                }
            }
            target.welcomed(
                    new JoinAction.Joined(
                            new ClusterDescriptor(Nodes.CLUSTER, "test", OverlayNetwork.DEFAULT, 1),
                            hostile.gossip().own(),
                            list,
                            new JoinAction.News(chain, List.of(eviction(any(members), hostile)))));
        }

        /// A datagram sealed as well as it can be, under any secret that the node knows, in its own
        /// name or another's; or a copy of an old one.
        private byte[] forged(MemoryNode hostile, MemoryNode target) {
            if (random.nextInt(3) == 0) {
                return any(captured);
            }
            MemoryNode about = any(running());
            WireWriter body = new WireWriter();
            NodeRecord record = about.gossip().own();
            body.put(
                    GossipUpdate.node(
                            record, any(List.of(MemberState.values())), random.nextInt(9)));
            NodeRecord as = random.nextBoolean() ? hostile.gossip().own() : record;
            MemberEntry self = new MemberEntry(as, MemberState.ALIVE, 1, 0);
            MemberEntry to = new MemberEntry(target.gossip().own(), MemberState.ALIVE, 1, 0);
            List<ClusterSecret> known = held(hostile);
            return new GossipSeal(
                            hostile.identity(),
                            known.subList(random.nextInt(known.size()), known.size()))
                    .seal(to, self, 1 + random.nextInt(8), random.nextInt(9), body);
        }

        /// Keeps datagrams addressed to the evicted node: some may be valid elsewhere.
        private void capture() {
            MemoryNode from = any(members);
            if (from.isRunning()) {
                captured.add(forgedBy(from));
            }
        }

        private byte[] forgedBy(MemoryNode from) {
            MemberEntry self = new MemberEntry(from.gossip().own(), MemberState.ALIVE, 1, 0);
            MemberEntry to = new MemberEntry(evicted.gossip().own(), MemberState.ALIVE, 1, 0);
            return new GossipSeal(from.identity(), held(evicted))
                    .seal(to, self, GossipLayout.PING, 1, new WireWriter());
        }

        /// Lets time pass, and checks every second that the evicted node stays out.
        private void run(int seconds) {
            for (int i = 0; i < seconds; i++) {
                cluster.run(SECOND);
                if (evictor != null) {
                    secrets.add(newest(evictor));
                    assertStillEvicted();
                }
            }
        }

        /// Whether a node knows the members' eviction, and not only an imitation signed by one of
        /// the evicted node's identities.
        private boolean hasHeard(MemoryNode node) {
            Set<NodeId> forgedIds = new HashSet<>();
            forgedNodes.forEach(forgedNode -> forgedIds.add(forgedNode.id()));
            return node.gossip().evictions().stream()
                    .filter(eviction -> eviction.evicted().equals(evicted.id()))
                    .anyMatch(eviction -> !forgedIds.contains(eviction.author().id()));
        }

        private void assertStillEvicted() {
            hostile()
                    .forEach(
                            node ->
                                    assertTrue(
                                            Collections.disjoint(held(node), secrets),
                                            () -> node + " has a secret\n" + cluster.trace()));
            for (MemoryNode node : members) {
                if (!node.isRunning()) {
                    continue;
                }
                if (hasHeard(node)) {
                    notified.add(node);
                }
                if (notified.contains(node)) {
                    assertNull(
                            node.stateOf(evicted), () -> node + " readmits it\n" + cluster.trace());
                    for (MemoryNode forgedNode : forgedNodes) {
                        assertNull(
                                node.stateOf(forgedNode),
                                () -> node + " knows " + forgedNode + "\n" + cluster.trace());
                    }
                }
            }
        }

        /// @return how many members stay apart
        private int verify(MemoryNode evictor) {
            ClusterSecret newest = newest(evictor);
            List<MemoryNode> together = new ArrayList<>();
            for (MemoryNode node : members) {
                if (newest(node).equals(newest)) {
                    together.add(node);
                } else {
                    assertTrue(alone.contains(node), () -> node + " is apart\n" + cluster.trace());
                    boolean refused = isRefused(node, evictor);
                    cluster.run(40 * SECOND);
                    boolean says =
                            refused
                                    || newest(node).equals(newest) // that brought it back
                                    || !node.gossip().apart().isEmpty()
                                    // The evictor is itself evicted but keeps calling, or is not on
                                    // the node's list: then the others report that the node does
                                    // not answer.
                                    || !node.hasMember(evictor);
                    assertTrue(says, () -> node + " does not say so\n" + cluster.trace());
                }
            }
            for (MemoryNode node : together) {
                for (MemoryNode other : together) {
                    MemberState expected = node == other ? null : MemberState.ALIVE;
                    assertEquals(
                            expected,
                            node.stateOf(other),
                            () -> node + " sees " + other + "\n" + cluster.trace());
                }
                assertTrue(notified.contains(node), cluster::trace);
            }
            return members.size() - together.size();
        }

        /// Whether the node was misled for so long that it has no secret in common with the others.
        private static boolean isRefused(MemoryNode node, MemoryNode by) {
            return node.join(by).getLast() instanceof JoinAction.Failed;
        }

        private static ClusterSecret newest(MemoryNode node) {
            return held(node).getFirst();
        }

        private static List<ClusterSecret> held(MemoryNode node) {
            return node.gossip().epochs().stream().map(Epoch::clusterSecret).toList();
        }

        /// The evicted node and the identities that it forged.
        private List<MemoryNode> hostile() {
            List<MemoryNode> all = new ArrayList<>(forgedNodes);
            all.add(evicted);
            return all;
        }

        private List<MemoryNode> running() {
            return cluster.nodes().stream().filter(MemoryNode::isRunning).toList();
        }

        private <T> T any(List<T> from) {
            return from.get(random.nextInt(from.size()));
        }
    }
}
