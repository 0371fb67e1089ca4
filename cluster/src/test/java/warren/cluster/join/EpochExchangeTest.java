// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.secret.ClusterSecret;

final class EpochExchangeTest {
    private static final Identity A = Nodes.identity(1);
    private static final Identity B = Nodes.identity(2);
    private static final Identity OTHER = Nodes.identity(3);
    private static final NodeRecord A_RECORD = Nodes.record(A, "a", 1);
    private static final NodeRecord B_RECORD = Nodes.record(B, "b", 1);

    private final Map<NodeId, Integer> reported = new HashMap<>();
    private NodeRecord peer = B_RECORD;

    @Test
    void bothMembersLearnTheOthersEpoch() {
        EpochExchange b = new EpochExchange(Nodes.CLUSTER, B, A_RECORD);
        for (byte each : reply(responder(A, Nodes.CLUSTER), b.start(2, new Random(1)))) {
            b.onBytes(new byte[] {each});
        }
        assertEquals(OptionalInt.of(9), b.peerEpoch());
        assertEquals(Map.of(B.id(), 2), reported);
    }

    @Test
    void aWorkerLearnsTheEpochButItsOwnIsIgnored() {
        peer = NodeRecord.sign(B_RECORD.content().withLimits(Nodes.LIMITS), B, Nodes.CLUSTER);
        EpochExchange b = initiator();
        b.onBytes(reply(responder(A, Nodes.CLUSTER), b.start(99, new Random(1))));
        assertEquals(OptionalInt.of(9), b.peerEpoch());
        assertEquals(Map.of(), reported);
    }

    @Test
    void wrongNodeOrClusterFailsAuthentication() {
        assertProvesNothing(B, responder(OTHER, Nodes.CLUSTER));
        assertProvesNothing(B, responder(A, ClusterId.of(new byte[] {9, 9, 9, 9, 9})));
    }

    @Test
    void aNodeThatIsNotAMemberLearnsNothing() {
        assertProvesNothing(OTHER, responder(A, Nodes.CLUSTER));
    }

    @Test
    void theRateLimitApplies() {
        JoinResponder limited = responder(A, Nodes.CLUSTER);
        limited.limit(_ -> false);
        assertProvesNothing(B, limited);
    }

    @Test
    void responderWithoutTheExchangeYieldsNoEpoch() {
        assertProvesNothing(B, new RedemptionFixture(Redemption.Denied.USED).responder);
    }

    @Test
    void everyChangedByteIsRejected() {
        byte[] request = initiator().start(2, new Random(1));
        byte[] reply = reply(responder(A, Nodes.CLUSTER), request);
        reported.clear();
        for (int i = 0; i < request.length; i++) {
            responder(A, Nodes.CLUSTER).onBytes(flipped(request, i));
            assertEquals(Map.of(), reported, "request byte " + i);
        }
        for (int i = 0; i < reply.length; i++) {
            EpochExchange b = initiator();
            b.start(2, new Random(1));
            b.onBytes(flipped(reply, i));
            assertEquals(OptionalInt.empty(), b.peerEpoch(), "reply byte " + i);
        }
    }

    private static EpochExchange initiator() {
        return new EpochExchange(Nodes.CLUSTER, B, A_RECORD);
    }

    private static byte[] flipped(byte[] bytes, int at) {
        byte[] copy = bytes.clone();
        copy[at] ^= 1;
        return copy;
    }

    private void assertProvesNothing(Identity initiator, JoinResponder responder) {
        EpochExchange exchange = new EpochExchange(Nodes.CLUSTER, initiator, A_RECORD);
        assertTrue(exchange.onBytes(reply(responder, exchange.start(2, new Random(1)))));
        assertEquals(OptionalInt.empty(), exchange.peerEpoch());
        assertEquals(Map.of(), reported);
    }

    private static byte[] reply(JoinResponder responder, byte[] request) {
        return ((JoinAction.Send) responder.onBytes(request).getFirst()).bytes();
    }

    /// A node at epoch 9 whose only peer is b.
    private JoinResponder responder(Identity identity, ClusterId cluster) {
        JoinResponder responder =
                new JoinResponder(
                        cluster,
                        List.of(new ClusterSecret(9, new byte[ClusterSecret.LENGTH])),
                        identity,
                        new RedemptionFixture(Redemption.Denied.USED),
                        new Random(2));
        responder.exchangeEpochsWith(
                new EpochExchange.Peers() {
                    @Override
                    public List<NodeRecord> members() {
                        return List.of(peer);
                    }

                    @Override
                    public void reported(NodeId member, int epoch) {
                        reported.put(member, epoch);
                    }
                });
        return responder;
    }
}
