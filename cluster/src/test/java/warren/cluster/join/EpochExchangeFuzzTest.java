// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;

final class EpochExchangeFuzzTest implements EpochExchange.Peers {
    private static final NodeRecord PEER = Nodes.record(Nodes.identity(1), "peer", 1);

    @FuzzTest
    void neitherSideAcceptsAFrameWithoutTheKey(byte[] body) {
        byte[] frame = JoinChannel.handshakeFrame(JoinLayout.FRAME_EPOCH, body);
        JoinResponder responder = new RedemptionFixture(Redemption.Denied.USED).responder;
        responder.exchangeEpochsWith(this);
        responder.onBytes(frame);
        try (EpochExchange initiator =
                new EpochExchange(Nodes.CLUSTER, RedemptionFixture.HOLDER, PEER)) {
            initiator.start(2, new Random(1));
            initiator.onBytes(frame);
            assertEquals(OptionalInt.empty(), initiator.peerEpoch());
        }
    }

    @Override
    public List<NodeRecord> members() {
        return List.of(PEER);
    }

    @Override
    public void reported(NodeId member, int epoch) {
        fail("accepted epoch " + epoch);
    }
}
