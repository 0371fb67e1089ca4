// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.RecordJudge;
import warren.net.IpAddress;

final class MemberTableTest {
    private static final int NODES = 12;

    private final Identity self = Nodes.identity(1);
    private final MemberEntry own =
            new MemberEntry(Nodes.record(self, "own", 1), MemberState.ALIVE, 1, 0);
    private final GossipContext context =
            GossipContext.of(
                    Nodes.CLUSTER,
                    own,
                    new GossipSeal(self, List.of(Nodes.secret(1))),
                    new Silent(),
                    new Random(1));
    private final RecordJudge verifier = new RecordJudge(Nodes.CLUSTER);
    private final MemberTable table =
            new MemberTable(
                    context, new OwnState(context, verifier, () -> {}), verifier, new AdmitAll());
    private final List<NodeRecord> others = new ArrayList<>();
    private long nowNanos;

    MemberTableTest() {
        for (int i = 0; i < NODES; i++) {
            NodeRecord record = Nodes.record(Nodes.identity(10 + i), "n" + i, 1);
            others.add(record);
            table.learn(
                    new KnownNode(record, MemberState.ALIVE, 1),
                    self.id(),
                    MemberTable.Origin.RUMOUR,
                    0);
        }
    }

    /// Members are suspected, refute it with a later incarnation, die, and are evicted, in any
    /// order.
    @Test
    void suspectListMatchesMemberStates() {
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        long now = 0;
        for (int step = 0; step < 5000; step++) {
            now += GossipLayout.MILLISECOND * random.nextInt(300);
            NodeRecord about = others.get(random.nextInt(NODES));
            MemberEntry entry = context.roster().get(about.id());
            if (entry == null) {
                int back = 1 + random.nextInt(9);
                table.learn(
                        new KnownNode(about, MemberState.ALIVE, back),
                        self.id(),
                        MemberTable.Origin.RUMOUR,
                        now);
            } else if (random.nextInt(20) == 0) {
                table.evict(about.id());
            } else {
                boolean alive = random.nextBoolean();
                int incarnation = Math.min(60_000, entry.incarnation + (alive ? 1 : 0));
                MemberState state = alive ? MemberState.ALIVE : MemberState.SUSPECT;
                NodeId by = others.get(random.nextInt(NODES)).id();
                table.apply(new GossipUpdate.State(about.id(), state, 1, incarnation, by), now);
            }
            context.timers().run(now);
            Set<NodeId> suspect = new HashSet<>();
            for (MemberEntry each : context.roster().all()) {
                if (each.state == MemberState.SUSPECT) {
                    suspect.add(each.id);
                }
            }
            List<NodeId> listed = table.suspects().stream().map(each -> each.id).toList();
            String when = "seed " + seed + ", step " + step;
            assertEquals(suspect, new HashSet<>(listed), when);
            assertEquals(suspect.size(), listed.size(), when);
        }
    }

    /// The states of a large cluster arrive in several rounds, here one node every five seconds.
    @Test
    void restoredNodesAreNotDeclaredDeadWhileTheirStatesKeepArriving() {
        for (NodeRecord record : others) {
            table.evict(record.id());
            table.restore(new KnownNode(record, MemberState.ALIVE, 1), null, 0);
        }

        for (NodeRecord record : others.subList(0, 4)) {
            pass(5);
            assertEquals(0, context.roster().count(MemberState.DEAD));
            table.apply(
                    new GossipUpdate.State(record.id(), MemberState.ALIVE, 1, 1, record.id()),
                    nowNanos);
        }

        pass(7);
        assertEquals(NODES - 4, context.roster().count(MemberState.DEAD));
    }

    @Test
    void catchingUpDoesNotDelayTheDeathOfANodeThatHasGoneSilent() {
        MemberEntry silent = context.roster().get(others.getFirst().id());
        table.suspect(silent, nowNanos);
        pass(5);

        table.extendCatchUp(nowNanos);
        pass(2);

        assertEquals(MemberState.DEAD, silent.state);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += GossipLayout.SECOND;
            context.timers().run(nowNanos);
        }
    }

    private static final class AdmitAll implements MemberTable.Watcher {
        @Override
        public void added(MemberEntry entry) {}

        @Override
        public void rumourQueued() {
            // nothing is sent
        }

        @Override
        public boolean admits(NodeId id) {
            return true;
        }

        @Override
        public void appeared(MemberEntry entry) {
            // there is no initial sync
        }

        @Override
        public void refuted(MemberEntry entry) {
            // no claims collide
        }

        @Override
        public void replaced(MemberEntry entry, NodeRecord previous) {
            // no claims collide
        }

        @Override
        public void died(MemberEntry entry) {
            // no node is ephemeral
        }

        @Override
        public void disputed(MemberEntry entry) {
            // likewise
        }
    }

    private static final class Silent implements Gossip.Outbox {
        @Override
        public void send(NodeId to, IpAddress address, byte[] payload) {
            throw new AssertionError("membership sends nothing");
        }

        @Override
        public void on(GossipEvent event) {
            // events are ignored
        }
    }
}
