// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.cluster.gossip.MemoryCluster.SECOND;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.FastCurves;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.WorkerSecret;

/// A hostile worker sends everything that it can, while the cluster suffers partitions, restarts,
/// expiries, joins and concurrent evictions. No honest node ever believes a lie that would give the
/// worker more rights, and the honest nodes converge although the worker never stops.
@Tag("scalable")
@ExtendWith(FastCurves.class)
final class WorkerSimulationTest {
    private static final int SEEDS = Integer.getInteger("warren.workerSeeds", 4);
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int STEPS = 30;

    private final List<MemoryNode> admins = new ArrayList<>();

    /// The first record of every node that an admin has admitted.
    private final Map<NodeId, NodeRecord> admitted = new HashMap<>();

    private final Set<NodeId> evicted = new HashSet<>();
    private final List<NetworkEntry> written = new ArrayList<>();
    private MemoryCluster cluster;
    private Random random;
    private MemoryNode hostileNode;
    private HostileWorker hostile;

    /// A destroyed admin that the cluster has forgotten, and one that it still lists as dead.
    private NodeRecord forgotten;

    private NodeRecord dead;

    static LongStream seeds() {
        return LongStream.range(SEED, SEED + SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theGuaranteeHoldsAndHonestNodesConverge(long seed) {
        form(seed);
        int evictionStep = random.nextInt(STEPS);
        for (int step = 0; step < STEPS; step++) {
            if (step == evictionStep) {
                changeSecretConcurrently();
            } else {
                disturb();
            }
            attackFor(random.nextLong(4 * SECOND));
        }

        cluster.connect((_, _) -> true);
        cluster.nodes().stream().filter(it -> !it.isRunning()).forEach(MemoryNode::start);
        for (int round = 0; round < 30 && !differences().isEmpty(); round++) {
            attackFor(5 * SECOND);
        }
        assertEquals("", differences(), cluster::trace);

        assertEquals(List.of(), hostile.welcomes, "each of its joins had a false record");
    }

    private void form(long seed) {
        cluster = new MemoryCluster(seed);
        random = cluster.random();
        admins.add(admit(cluster.boot()));
        for (int more = random.nextInt(3); more > 0; more--) {
            admins.add(admit(cluster.joinAdmin(admins.getFirst())));
        }
        MemoryNode first = admit(cluster.joinAdmin(admins.getFirst()));
        MemoryNode second = admit(cluster.joinAdmin(admins.getFirst()));
        hostileNode = admit(cluster.joinWorker(pick(admins), Nodes.LIMITS, null));
        hostile = new HostileWorker(cluster, hostileNode);
        // With more than thirteen nodes, some have no admin in their ring.
        for (int more = random.nextInt(4) == 0 ? 16 : 4; more > 0; more--) {
            addWorker();
        }
        cluster.run(5 * SECOND);
        forgotten = first.gossip().own();
        dead = second.gossip().own();
        cluster.destroy(first);
        cluster.destroy(second);
        cluster.run(20 * SECOND);
        assertTrue(admins.getFirst().forget(first), cluster::trace);
        assertTrue(cluster.runUntilTrue(40 * SECOND, this::isForgotten) >= 0, cluster::trace);
    }

    private boolean isForgotten() {
        return cluster.nodes().stream()
                .allMatch(it -> !it.gossip().member(forgotten.id()).state().isListed());
    }

    private MemoryNode admit(MemoryNode node) {
        admitted.put(node.id(), node.gossip().own());
        return node;
    }

    private void addWorker() {
        MemoryNode admin = pick(admins);
        if (admin.isRunning()) {
            admit(cluster.joinWorker(admin, Nodes.LIMITS, random.nextInt(3) == 0 ? TIMEOUT : null));
        }
    }

    private void disturb() {
        MemoryNode node = pick(honest());
        MemoryNode admin = pick(admins);
        switch (random.nextInt(8)) {
            case 0 -> {
                long sides = random.nextLong();
                cluster.connect((a, b) -> (sides >> a.index() & 1) == (sides >> b.index() & 1));
            }
            case 1 -> cluster.connect((_, _) -> true);
            case 2 -> addWorker();
            case 3 -> {
                if (admin.isRunning()) {
                    written.add(new NetworkEntry.Rule("warren", "db", written.size() + 1, "web"));
                    admin.gossip().publishNetwork(written.getLast(), cluster.now());
                }
            }
            case 4 -> {
                if (node.isRunning()) {
                    node.lose();
                }
            }
            case 5 -> cluster.run(random.nextInt(3) == 0 ? 45 * SECOND : 0); // nodes expire
            default -> {
                if (node.isRunning()) {
                    node.crash();
                }
                node.start();
            }
        }
    }

    /// Two admins each rotate the secret, or evict a worker, which may be the hostile one.
    private void changeSecretConcurrently() {
        for (MemoryNode admin : List.of(admins.getFirst(), admins.getLast())) {
            if (!admin.isRunning()) {
                admin.start();
            }
            MemoryNode target = random.nextInt(4) == 0 ? hostileNode : pick(cluster.nodes());
            if (target.isWorker() && random.nextInt(3) != 0) {
                evicted.add(target.id());
                admin.evict(target);
            } else {
                admin.rotate();
            }
        }
    }

    private void attackFor(long nanos) {
        MemoryNode victim = pick(honest());
        if (victim.isRunning()) {
            List<NodeRecord> subjects = new ArrayList<>(List.of(forgotten, dead));
            subjects.add(pick(hostileNode.gossip().known()).record());
            hostile.attack(victim, subjects);
            if (victim.isWorker()) {
                victim.welcomed(hostile.falseWelcome(hostileNode.gossip().epochs()));
            } else {
                hostile.joinDishonestly(victim);
            }
        }
        cluster.run(nanos);
        honest().stream().filter(MemoryNode::isRunning).forEach(this::assertGuarantee);
        assertOnlyWorkerSecrets(hostileNode.gossip().epochs());
    }

    private void assertGuarantee(MemoryNode node) {
        Gossip gossip = node.gossip();
        for (KnownNode known : gossip.known()) {
            NodeRecord record = known.record();
            NodeRecord first = admitted.get(record.id());
            String what = node + " has " + record + " as " + known.state();
            assertTrue(first != null, what);
            assertEquals(first.content().limits(), record.content().limits(), what);
            assertEquals(first.name(), record.name(), what);
            assertEquals(first.forgetAfter(), record.forgetAfter(), what);
            assertEquals(List.of(), record.content().trusted(), what);
            assertEquals(List.of(), record.content().claims(), what);
            if (!record.isEphemeral()) {
                assertEquals(
                        record.id().equals(forgotten.id()),
                        known.state() == MemberState.FORGOTTEN,
                        what);
            }
        }
        assertTrue(evicted.containsAll(evictions(node)), node::name);
        assertTrue(written.containsAll(gossip.networks().entries()), node::name);
        if (node.isWorker()) {
            assertOnlyWorkerSecrets(gossip.epochs());
        }
    }

    private static void assertOnlyWorkerSecrets(List<Epoch> epochs) {
        epochs.forEach(it -> assertInstanceOf(WorkerSecret.class, it.secret()));
    }

    /// What the honest members do not agree on yet. An eviction drops the nodes that its author did
    /// not know, so the members are those that the first admin has.
    private String differences() {
        Gossip reference = admins.getFirst().gossip();
        List<MemoryNode> members =
                honest().stream()
                        .filter(it -> !it.isWorker() || reference.member(it.id()) != null)
                        .toList();

        List<NetworkEntry> entries = NetworkTable.EMPTY.merge(written).entries();
        StringBuilder text = new StringBuilder();
        text.append(compare("secret", members, it -> it.gossip().epochs().getFirst().tag()));
        text.append(compare("members", members, this::permanentMembers));
        for (MemoryNode node : members) {
            if (!evictions(node).equals(evicted)) {
                text.append(node).append(" lacks an eviction\n");
            }
            if (!node.gossip().networks().entries().equals(entries)) {
                text.append(node).append(" lacks a rule\n");
            }
            for (MemoryNode other : members) {
                MemberState state = node.stateOf(other);
                if (other != node && (state == null || !state.isPresent())) {
                    text.append("%s sees %s %s\n".formatted(node, other, state));
                }
            }
        }
        return text.toString();
    }

    private static String compare(
            String what, List<MemoryNode> nodes, Function<MemoryNode, Object> value) {
        Map<Object, List<MemoryNode>> groups = nodes.stream().collect(Collectors.groupingBy(value));
        return groups.size() == 1 ? "" : what + ": " + groups + "\n";
    }

    private Set<String> permanentMembers(MemoryNode node) {
        return node.gossip().known().stream()
                .filter(it -> it.state().isListed() && !it.record().isEphemeral())
                .map(it -> it.record().name())
                .collect(Collectors.toSet());
    }

    private static Set<NodeId> evictions(MemoryNode node) {
        return node.gossip().evictions().stream()
                .map(Eviction::evicted)
                .collect(Collectors.toSet());
    }

    private List<MemoryNode> honest() {
        return cluster.nodes().stream().filter(it -> it != hostileNode).toList();
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
