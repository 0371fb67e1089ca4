// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.cluster.node.MemberState.ALIVE;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.cluster.gossip.MemberTable.Origin;
import warren.cluster.node.Claim;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.Nodes;
import warren.cluster.node.RecordJudge;
import warren.cluster.secret.ClusterSecret;
import warren.net.IpAddress;

/// The gossip parts are not started, so only a collision makes the node send its own record.
final class ClaimCollisionsTest {
    private static final Claim OURS = Nodes.claim("10.100.1.0/24", 1);
    private static final Claim ELSEWHERE = Nodes.claim("10.100.2.0/24", 2);
    private static final Claim OVERLAPPING = Nodes.claim("10.100.1.7/32", 3);

    private final Identity self = Nodes.identity(1);
    private final Identity peer = Nodes.identity(2);
    private final List<ClusterSecret> secrets = List.of(Nodes.secret(1));
    private final MemberEntry own =
            new MemberEntry(Nodes.record(self, "own", 1, OURS), ALIVE, 1, 0);
    private final GossipContext context =
            GossipContext.of(
                    Nodes.CLUSTER,
                    own,
                    new GossipSeal(self, secrets),
                    new RecordCounter(),
                    new Random(1));
    private final MemberTable table =
            new GossipParts(context, self, new RecordJudge(Nodes.CLUSTER), secrets, 0).table;
    private Origin origin = Origin.RUMOUR;
    private long nowNanos;
    private int recordsSent;

    @ParameterizedTest
    @EnumSource(names = {"RUMOUR", "FULL_TABLE"})
    void aNewOverlapIsAnsweredImmediatelyAndOnlyOnce(Origin from) {
        origin = from;
        learn(ALIVE, 1);
        assertRecordsSent(0, 0);
        learn(ALIVE, 2, ELSEWHERE);
        assertRecordsSent(0, 0);
        learn(ALIVE, 3, OVERLAPPING, ELSEWHERE);
        assertRecordsSent(1, 0);
        learn(ALIVE, 4, OVERLAPPING);
        assertRecordsSent(0, 0);
    }

    @Test
    void aFirstRecordIsAnsweredOnceTheTunnelHasThePeer() {
        learn(ALIVE, 1, OVERLAPPING);
        assertRecordsSent(0, 1);
    }

    @Test
    void theSecondRecordOfANewPeerWaitsForTheTunnelToo() {
        learn(ALIVE, 1);
        learn(ALIVE, 2, OVERLAPPING);
        assertRecordsSent(0, 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"SUSPECT", "DEAD"})
    void anUnreachablePeerIsAnsweredWhenItReturns(MemberState state) {
        learn(state, 1, OVERLAPPING);
        assertRecordsSent(0, 0);
        learn(ALIVE, 2, OVERLAPPING);
        assertRecordsSent(0, 1);
    }

    @Test
    void aDeadPeerIsNotAnswered() {
        learn(MemberState.DEAD, 1);
        learn(MemberState.DEAD, 2, OVERLAPPING);
        assertRecordsSent(0, 0);
    }

    @Test
    void aClaimThatIsWithdrawnDuringTheDelayIsNotAnswered() {
        learn(ALIVE, 1, OVERLAPPING);
        learn(ALIVE, 2, ELSEWHERE);
        assertRecordsSent(0, 0);
    }

    @Test
    void aPeerThatIsEvictedDuringTheDelayIsNotAnswered() {
        learn(ALIVE, 1, OVERLAPPING);
        table.evict(peer.id());
        assertRecordsSent(0, 0);
    }

    private void learn(MemberState state, long sequence, Claim... claims) {
        KnownNode node = new KnownNode(Nodes.record(peer, "peer", sequence, claims), state, 1);
        table.learn(node, self.id(), origin, nowNanos);
    }

    private void assertRecordsSent(int immediately, int delayed) {
        assertEquals(immediately, recordsSent, "immediately");
        recordsSent = 0;
        advance(GossipLayout.INITIAL_SYNC_DELAY);
        assertEquals(0, recordsSent, "during the initial sync");
        advance(GossipLayout.SECOND_SYNC_DELAY);
        assertEquals(delayed, recordsSent, "after the initial sync");
        recordsSent = 0;
    }

    private void advance(long nanos) {
        nowNanos += nanos;
        context.timers().begin(nowNanos);
        context.timers().run(nowNanos);
    }

    private final class RecordCounter implements Gossip.Outbox {
        @Override
        public void send(NodeId to, IpAddress address, byte[] payload) {
            byte[] body =
                    Arrays.copyOfRange(
                            payload,
                            GossipLayout.HEADER_LENGTH,
                            payload.length - GossipLayout.MAC_LENGTH);
            if (Arrays.equals(GossipUpdate.node(own), body)) {
                assertEquals(peer.id(), to);
                assertEquals(GossipLayout.GOSSIP, payload[1]);
                recordsSent++;
            }
        }

        @Override
        public void on(GossipEvent event) {
            // only datagrams matter here
        }
    }
}
