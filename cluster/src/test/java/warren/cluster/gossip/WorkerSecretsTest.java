// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.cluster.gossip.MemoryCluster.SECOND;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinFailure;
import warren.cluster.join.JoinInitiator;
import warren.cluster.join.JoinPipe;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.Rotation;

/// Which secrets a worker gets, from whom it takes them, and how it follows competing chains.
@ExtendWith(FastCurves.class)
final class WorkerSecretsTest {
    private final MemoryCluster cluster = new MemoryCluster(Long.getLong("warren.seed", 1));
    private final MemoryNode admin = cluster.boot();
    private final MemoryNode otherAdmin = cluster.joinAdmin(admin);
    private final MemoryNode worker = cluster.joinWorker(admin, Nodes.LIMITS, null);
    private final MemoryNode hostileNode =
            cluster.joinWorker(admin, Nodes.LIMITS, Duration.ofSeconds(30));
    private final HostileWorker hostile = new HostileWorker(cluster, hostileNode);

    WorkerSecretsTest() {
        cluster.run(10 * SECOND);
    }

    private void await(long seconds, BooleanSupplier condition) {
        assertTrue(cluster.runUntilTrue(seconds * SECOND, condition) >= 0, cluster::trace);
    }

    private static int tag(MemoryNode node) {
        return node.gossip().epochs().getFirst().tag();
    }

    private static JoinFailure failure(JoinAction last) {
        return assertInstanceOf(JoinAction.Failed.class, last).reason();
    }

    private void separateAdmins() {
        cluster.connect((one, other) -> one.isWorker() || other.isWorker());
    }

    @Test
    void aWorkersWelcomeHasEveryEpochButNoClusterSecret() {
        admin.rotate();
        var joined = (JoinAction.Joined) hostile.join(admin, hostileNode.gossip().own());
        WireWriter received = new WireWriter();
        joined.news().epochs().forEach(it -> it.write(received));

        assertEquals(2, joined.news().epochs().size());
        for (Epoch epoch : admin.gossip().epochs()) {
            assertFalse(
                    new String(received.toBytes(), ISO_8859_1)
                            .contains(new String(epoch.clusterSecret().toBytes(), ISO_8859_1)));
        }
    }

    @Test
    void theWorkerSecretAdmitsNoNodeAndChangesNoRights() {
        List<Supplier<NodeRecord>> records = new ArrayList<>(hostile.escalations());
        records.addAll(hostile.inventions());
        for (Supplier<NodeRecord> record : records) {
            assertNotEquals(JoinFailure.WRONG_SECRET, failure(hostile.join(admin, record.get())));
        }
        assertEquals(3, admin.gossip().members().size());
    }

    @Test
    void anInvitationAdmitsOnlyItsOwnLimits() {
        MemoryNode newcomer = cluster.bootWorker(admin, Nodes.LIMITS);
        var cheat = new HostileWorker(cluster, newcomer);
        assertEquals(
                JoinFailure.OUTDATED, failure(cheat.join(admin, cheat.escalations().get(1).get())));
        assertEquals(
                JoinFailure.BAD_PROOF,
                failure(cheat.join(admin, cheat.escalations().get(5).get())));
        assertNull(admin.stateOf(newcomer));
        assertInstanceOf(JoinAction.Joined.class, newcomer.join(admin).getLast());
    }

    @Test
    void anExpiredWorkerReturnsOnlyAsTheWorkerThatItWas() {
        NodeRecord asAdmin = hostile.escalations().getFirst().get();
        NodeRecord wider = hostile.escalations().get(1).get();
        EpochSecret leaked = admin.gossip().epochs().getFirst().secret();
        hostileNode.lose();
        admin.rotate();
        assertEquals(JoinFailure.OUTDATED, failure(join(hostileNode.identity(), asAdmin, leaked)));

        await(2 * 3600, () -> admin.stateOf(hostileNode) == null);
        cluster.connect((one, other) -> one != hostileNode && other != hostileNode);
        hostileNode.start();
        assertEquals(JoinFailure.OUTDATED, failure(join(hostileNode.identity(), asAdmin, leaked)));
        assertEquals(JoinFailure.OUTDATED, failure(hostile.join(admin, wider)));
        assertInstanceOf(JoinAction.Joined.class, hostileNode.join(admin).getLast());
    }

    /// Joins at `admin`, without knowing any admin.
    private JoinAction join(Identity identity, NodeRecord record, EpochSecret secret) {
        var initiator =
                new JoinInitiator(
                        "admin",
                        Nodes.CLUSTER,
                        secret,
                        identity,
                        record,
                        cluster.random(),
                        _ -> null);
        return JoinPipe.run(initiator, admin.responder(), _ -> {}).getLast();
    }

    @Test
    void aWorkerBelievesNeitherAWelcomeNorADenialOfAnUnknownNode() {
        NodeRecord own = worker.gossip().own();
        EpochSecret secret = worker.gossip().epochs().getFirst().secret();
        assertEquals(JoinFailure.BAD_PROOF, failure(join(worker.identity(), own, secret)));

        admin.evict(worker);
        assertEquals(JoinFailure.BAD_PROOF, failure(join(worker.identity(), own, secret)));
        assertEquals(JoinFailure.EVICTED, failure(worker.join(admin).getLast()));
    }

    @Test
    void aWorkerTakesNoSecretFromAnotherWorker() {
        cluster.connect((_, _) -> false);
        admin.rotate();
        hostileNode.join(admin);
        worker.welcomed(hostile.falseWelcome(hostileNode.gossip().epochs()));

        assertNotEquals(tag(admin), tag(worker));
        assertEquals(3, worker.gossip().members().size());
    }

    @Test
    void anAdminAdoptsNoEvictionThatAWorkerHasSigned() {
        Epoch base = admin.gossip().epochs().getFirst();
        var next = new ClusterSecret(2, Nodes.secret(5).toBytes());
        Identity colluder = otherAdmin.identity();
        var eviction = Eviction.sign(worker.id(), "n2", hostileNode.identity(), Nodes.CLUSTER);
        for (Rotation step :
                List.of(
                        Rotation.sign(
                                next,
                                base.clusterSecret(),
                                List.of(eviction),
                                colluder,
                                Nodes.CLUSTER),
                        Rotation.sign(
                                next,
                                base.clusterSecret(),
                                List.of(),
                                hostileNode.identity(),
                                Nodes.CLUSTER))) {
            admin.welcomed(
                    new JoinAction.Joined(
                            MemoryNode.DESCRIPTOR,
                            otherAdmin.gossip().own(),
                            otherAdmin.gossip().known(),
                            new JoinAction.News(List.of(new Epoch(next, step), base), List.of())));
            assertEquals(base.tag(), tag(admin));
        }
    }

    @Test
    void aWorkerStaysWithItsChainWhileAnAdminUsesIt() {
        separateAdmins();
        admin.rotate();
        await(3, () -> tag(worker) == tag(admin));
        otherAdmin.rotate();
        assertEquals(-1, cluster.runUntilTrue(90 * SECOND, () -> tag(worker) != tag(admin)));

        admin.lose();
        await(45, () -> tag(worker) == tag(otherAdmin));
    }

    @Test
    void aWorkerLeavesItsChainForAnEvictionAndNeverReturns() {
        separateAdmins();
        admin.rotate();
        await(3, () -> tag(worker) == tag(admin));
        otherAdmin.evict(hostileNode);
        await(3, () -> worker.gossip().isEvicted(hostileNode.id()));

        int evicting = tag(otherAdmin);
        otherAdmin.lose();
        admin.rotate();
        assertEquals(-1, cluster.runUntilTrue(90 * SECOND, () -> tag(worker) != evicting));
    }

    @Test
    void aWorkerThatHasRefusedAChainTakesItFromTheAdminThatGeneratedItsOwn() {
        cluster.connect((one, other) -> one != otherAdmin && other != otherAdmin);
        admin.evict(hostileNode);
        await(3, () -> tag(worker) == tag(admin));

        // The worker never hears of the admin that generates the next secrets.
        worker.recovers(false);
        cluster.connect((_, _) -> false);
        MemoryNode newcomer = cluster.joinAdmin(otherAdmin);
        newcomer.rotate();
        Epoch rival = newcomer.gossip().epochs().getFirst();
        var merged = new ClusterSecret(3, Nodes.secret(5).toBytes());
        var step =
                Rotation.sign(
                        merged,
                        rival.clusterSecret(),
                        admin.gossip().evictions(),
                        newcomer.identity(),
                        Nodes.CLUSTER);
        List<Epoch> chain =
                new Epochs(newcomer.gossip().epochs()).with(new Epoch(merged, step)).held();
        restartWith(otherAdmin, chain, admin.gossip().evictions());
        cluster.connect(
                (one, other) -> List.of(worker, otherAdmin).containsAll(List.of(one, other)));
        assertEquals(-1, cluster.runUntilTrue(30 * SECOND, () -> tag(worker) == merged.tag()));

        restartWith(admin, chain, admin.gossip().evictions());
        cluster.connect((one, other) -> List.of(worker, admin).containsAll(List.of(one, other)));
        await(60, () -> tag(worker) == merged.tag()); // until a probe of dead nodes has healed the
        // partition
    }

    private static void restartWith(MemoryNode node, List<Epoch> chain, List<Eviction> evictions) {
        node.crash();
        node.holdSecrets(chain, evictions);
        node.start();
    }

    @Test
    void aWorkerDropsTheNodesThatAnEvictedAdminHasAdded() {
        cluster.connect((one, other) -> one != admin && other != admin);
        MemoryNode puppet = cluster.joinAdmin(otherAdmin);
        cluster.run(3 * SECOND);
        assertNotNull(worker.stateOf(puppet));

        admin.evict(otherAdmin);
        cluster.connect((one, other) -> one.isWorker() || other.isWorker());
        await(30, () -> tag(worker) == tag(admin));
        assertNull(worker.stateOf(puppet));
    }
}
