// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.cluster.gossip.MemoryCluster.SECOND;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.Claim;
import warren.cluster.node.FastCurves;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// What nodes believe of a worker's gossip, and how they learn the rest from admins.
@ExtendWith(FastCurves.class)
final class WorkerGossipTest {
    private static final NetworkEntry RULE = new NetworkEntry.Rule("warren", "db", 1, "web");

    private final MemoryCluster cluster = new MemoryCluster(Long.getLong("warren.seed", 1));
    private MemoryNode admin;
    private MemoryNode worker;
    private MemoryNode hostileNode;
    private HostileWorker hostile;

    private void populate(int admins, int workers) {
        cluster.populate(admins, workers);
        admin = cluster.nodes().getFirst();
        worker = cluster.nodes().get(admins);
        hostileNode = cluster.nodes().getLast();
        hostile = new HostileWorker(cluster, hostileNode);
        cluster.run(20 * SECOND);
    }

    private void await(long seconds, BooleanSupplier condition) {
        assertTrue(cluster.runUntilTrue(seconds * SECOND, condition) >= 0, cluster::trace);
    }

    @Test
    void aWorkerCannotChangeItsRightsOrAddANode() {
        populate(1, 2);
        for (MemoryNode victim : List.of(admin, worker)) {
            for (Supplier<NodeRecord> record : hostile.escalations()) {
                hostile.sendRecord(victim, record.get(), MemberState.ALIVE, 1);
                assertEquals(
                        hostileNode.gossip().own(),
                        victim.gossip().member(hostileNode.id()).record());
            }
            for (Supplier<NodeRecord> record : hostile.inventions()) {
                hostile.sendRecord(victim, record.get(), MemberState.ALIVE, 1);
                cluster.run(SECOND);
                assertNull(victim.gossip().member(record.get().id()));
            }
        }

        hostileNode.claim(Nodes.claim("10.100.7.0/26", 1), Nodes.claim("10.100.192.0/28", 1));
        await(2, cluster::recordsAgree);
    }

    @Test
    void onlyAnAdminForgetsAndRestoresANode() {
        populate(1, 3);
        MemoryNode gone = cluster.nodes().get(2);
        NodeRecord record = gone.gossip().own();
        cluster.destroy(gone);
        await(20, () -> cluster.nodes().stream().allMatch(it -> it.stateOf(gone).hasDied()));
        for (MemoryNode victim : List.of(admin, worker)) {
            hostile.sendState(victim, record, MemberState.FORGOTTEN, 9);
            hostile.sendRecord(victim, record, MemberState.FORGOTTEN, 9);
            hostile.sendSummary(victim, record, MemberState.FORGOTTEN, 9);
            assertEquals(MemberState.DEAD, victim.stateOf(gone));
        }

        admin.forget(gone);
        await(2, () -> worker.stateOf(gone) == MemberState.FORGOTTEN);
        for (MemoryNode victim : List.of(admin, worker)) {
            hostile.sendState(victim, record, MemberState.ALIVE, 9);
            hostile.sendRecord(victim, record, MemberState.ALIVE, 9);
            hostile.sendSummary(victim, record, MemberState.ALIVE, 9);
            assertEquals(MemberState.FORGOTTEN, victim.stateOf(gone));
        }
    }

    @Test
    void aWorkerCannotKeepADeadAdminAlive() {
        populate(2, 2);
        MemoryNode gone = cluster.nodes().get(1);
        NodeRecord record = gone.gossip().own();
        cluster.destroy(gone);
        cluster.says(
                (from, payload) -> {
                    if (payload[1] == GossipLayout.PING_REQUEST && from != hostileNode) {
                        int number = GossipDatagram.Header.read(new WireReader(payload)).number();
                        cluster.at(cluster.now(), () -> hostile.acknowledge(from, number));
                    }
                    return true;
                });
        for (int incarnation = 2; incarnation < 40; incarnation++) {
            for (MemoryNode victim : List.of(admin, worker)) {
                hostile.sendState(victim, record, MemberState.ALIVE, incarnation);
                hostile.sendRecord(victim, record, MemberState.ALIVE, incarnation);
                hostile.sendSummary(victim, record, MemberState.ALIVE, incarnation);
            }
            cluster.run(SECOND / 2);
        }
        assertEquals(MemberState.DEAD, worker.stateOf(gone));
        assertTrue(admin.forget(gone));
    }

    @Test
    void allWorkersNoticeThatTheAdminStopsAndReturns() {
        populate(1, 60);
        admin.lose();
        await(20, cluster::allAgree);
        admin.start();
        await(20, cluster::allAgree);
        cluster.connect((one, other) -> one != admin && other != admin);
        cluster.run(60 * SECOND);
        cluster.connect((_, _) -> true);
        await(40, cluster::allAgree);
    }

    @Test
    void aWorkerCannotMakeAnAdminExpireWhileItsTunnelWorks() {
        populate(2, 2);
        MemoryNode runner = cluster.joinEphemeral(admin, Duration.ofSeconds(30));
        cluster.run(10 * SECOND);
        // This admin relies on the other to postpone the expiry.
        cluster.connect((one, other) -> !List.of(one, other).containsAll(List.of(admin, runner)));
        NodeRecord record = runner.gossip().own();
        runner.crash();
        for (int second = 0; second < 120; second++) {
            for (MemoryNode victim : cluster.nodes().subList(0, 3)) {
                hostile.sendState(victim, record, MemberState.DEAD, GossipLayout.MAX_INCARNATION);
                assertTrue(victim.stateOf(runner).isListed(), cluster::trace);
            }
            cluster.run(SECOND);
        }
    }

    @Test
    void aWorkersClaimDoesNotMakeAnAdminSeemExpired() {
        populate(1, 2);
        Claim block = Nodes.claim("10.100.7.0/26", 1);
        hostileNode.claim(block);
        cluster.run(2 * SECOND);
        NodeRecord runner =
                NodeRecord.signWithOptionalFields(
                        Nodes.content("runner", 1, block),
                        null,
                        null,
                        Duration.ofSeconds(30),
                        Nodes.identity(1),
                        Nodes.CLUSTER);
        worker.gossip()
                .learn(List.of(new KnownNode(runner, MemberState.SUSPECT, 1)), cluster.now());
        assertEquals(MemberState.SUSPECT, worker.gossip().member(runner.id()).state());
    }

    @Test
    void inventedNodesLeaveRoomForOtherQuestionsToTheAdmin() {
        populate(1, 2);
        AtomicInteger questions = new AtomicInteger();
        cluster.says(
                (_, payload) -> {
                    questions.addAndGet(payload[1] == GossipLayout.SYNC_WANT ? 1 : 0);
                    return true;
                });
        for (int i = 0; i < 400; i++) {
            var report =
                    new GossipUpdate.State(new NodeId(7, i), MemberState.ALIVE, 1, 1, worker.id());
            hostile.send(
                    worker, GossipLayout.GOSSIP, new WireWriter().put(GossipUpdate.state(report)));
            cluster.run(SECOND / 40);
        }
        assertTrue(questions.get() <= 45, questions + " questions in ten seconds");
    }

    @Test
    void aWorkerDropsTheRuleThatOnlyAnEvictedAdminHad() {
        populate(2, 2);
        admin.gossip().publishNetwork(RULE, cluster.now());
        cluster.run(SECOND);
        MemoryNode hacked = cluster.nodes().get(1);
        cluster.connect((one, other) -> one == worker || other == worker);
        hacked.gossip()
                .publishNetwork(
                        new NetworkEntry.Rule("warren", "db", 1L << 40, "*"), cluster.now());
        cluster.run(SECOND);
        assertFalse(hasRule(worker));

        cluster.says((_, payload) -> payload[1] != GossipLayout.NETWORK_DIGEST);
        cluster.connect((one, other) -> one != hacked && other != hacked);
        admin.evict(hacked);
        await(
                5,
                () ->
                        Stream.of(worker, hostileNode)
                                .allMatch(it -> it.gossip().isEvicted(hacked.id())));
        hostile.send(worker, GossipLayout.NETWORK_DIGEST, digestOfNoNetworks());
        assertFalse(worker.gossip().networks().isEmpty());

        cluster.says((_, _) -> true);
        await(5, () -> hasRule(worker));
    }

    @Test
    void aRuleReachesAllNodesWithinASecondButOnlyFromAnAdmin() {
        populate(2, 40);
        admin.gossip().publishNetwork(RULE, cluster.now());
        admin.settle();
        await(1, () -> cluster.nodes().stream().allMatch(WorkerGossipTest::hasRule));

        for (MemoryNode victim : List.of(admin, worker)) {
            hostile.sendEntry(victim, new NetworkEntry.Rule("warren", "db", 2, "*"));
            assertTrue(hasRule(victim));
        }
    }

    private static WireWriter digestOfNoNetworks() {
        return new WireWriter().u8(1).put(new byte[4 * GossipLayout.NETWORK_BUCKETS]);
    }

    private static boolean hasRule(MemoryNode node) {
        return node.gossip().networks().entries().equals(List.of(RULE));
    }

    @Test
    void onlyAnAdminConfirmsThatARestartedAdminIsUpToDate() {
        populate(2, 1);
        MemoryNode other = cluster.nodes().get(1);
        admin.crash();
        other.crash();
        admin.start();
        admin.gossip().catchUpOnNetworks(null, cluster.now());
        cluster.run(20 * SECOND);
        hostile.send(admin, GossipLayout.NETWORK_DIGEST, digestOfNoNetworks());
        hostile.send(
                admin,
                GossipLayout.NAME_BUCKETS,
                new WireWriter().put(new byte[4 * GossipLayout.BUCKETS]));
        assertFalse(admin.gossip().areNetworksCurrent());
        assertFalse(admin.gossip().areNamesConfirmed());

        other.start();
        await(20, () -> admin.gossip().areNetworksCurrent() && admin.gossip().areNamesConfirmed());
    }

    @Test
    void theOnlyAdminNeedsNoConfirmationFromAnother() {
        populate(1, 2);
        admin.crash();
        admin.start();
        admin.gossip().catchUpOnNetworks(null, cluster.now());
        await(5, () -> admin.gossip().areNetworksCurrent() && admin.gossip().areNamesConfirmed());
    }

    @Test
    void workersCarryOnWithoutAnyAdmin() {
        populate(1, 3);
        admin.lose();
        worker.lose();
        cluster.run(60 * SECOND);
        worker.start();
        hostileNode.claim(Nodes.claim("10.100.7.0/26", 1));
        hostileNode.name(List.of("proxy"));
        await(20, () -> cluster.allAgree() && cluster.allKnow(hostileNode, 1));
        assertTrue(cluster.recordsAgree() && worker.gossip().areNamesConfirmed());
    }

    @Test
    void aForgottenWorkerReturnsThroughTheTunnel() {
        populate(1, 2);
        worker.lose();
        await(20, () -> admin.forget(worker));
        worker.recovers(false);
        worker.start();
        await(20, () -> admin.stateOf(worker) == MemberState.ALIVE);
    }

    @Test
    void anAdminsRecordFromAWorkerCarriesNoState() {
        populate(1, 2);
        cluster.connect((_, _) -> false);
        NodeRecord known = admin.gossip().own();
        worker.crash();
        worker.start();
        hostile.sendRecord(worker, known, MemberState.ALIVE, 1);
        assertEquals(MemberState.SUSPECT, worker.stateOf(admin));

        admin.claim(Nodes.claim("10.100.7.0/26", 1));
        NodeRecord newer = admin.gossip().own();
        hostile.sendRecord(worker, newer, MemberState.DEAD, GossipLayout.MAX_INCARNATION);
        assertTrue(worker.gossip().known().contains(new KnownNode(newer, MemberState.ALIVE, 1)));
    }

    @Test
    void aWorkerThatReachesOnlyTheAdminLearnsWhatItHasMissed() {
        populate(1, 40);
        cluster.connect((_, _) -> false);
        MemoryNode newcomer = cluster.joinWorker(admin, Nodes.LIMITS, null);
        admin.gossip().publishNetwork(RULE, cluster.now());

        cluster.connect((one, other) -> one == admin || other == admin);
        await(
                60,
                () ->
                        cluster.nodes().stream()
                                .filter(it -> it != newcomer)
                                .allMatch(it -> hasRule(it) && it.stateOf(newcomer) != null));
    }

    @Test
    void adminsLearnOfANewcomerAtOnceAmongManyWorkers() {
        populate(5, 60);
        MemoryNode newcomer = cluster.joinWorker(admin, Nodes.LIMITS, null);
        cluster.run(SECOND / 4);
        cluster.nodes().subList(0, 5).forEach(it -> assertNotNull(it.stateOf(newcomer)));
        await(3, cluster::recordsAgree);
    }

    @Test
    @Tag("long")
    void aNewcomerReachesAThousandNodesThroughOneAdmin() {
        cluster.verifies(false);
        populate(1, 999);
        MemoryNode newcomer = cluster.joinWorker(admin, Nodes.LIMITS, null);
        await(
                20,
                () ->
                        cluster.allAgree()
                                && cluster.nodes().stream()
                                        .allMatch(
                                                it ->
                                                        it == newcomer
                                                                || it.tunnel()
                                                                        .isInstalled(newcomer)));
    }
}
