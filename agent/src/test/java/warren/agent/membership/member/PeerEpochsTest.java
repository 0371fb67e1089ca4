// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.net.PublicKey;

class PeerEpochsTest {
    private static final ClusterId CLUSTER = new ClusterId(1);

    private long nowNanos;

    @Test
    void ignoresAReplayedLowerEpoch() {
        NodeRecord peer = record(2);
        Member member = new Member(peer, NodeAddress.of(CLUSTER, peer.id()), MemberState.DEAD, 0);
        MembersView view = new MembersView(record(1), List.of(member));
        PeerEpochs epochs = new PeerEpochs(() -> view, () -> nowNanos);
        epochs.reported(peer.id(), 5);

        nowNanos = PeerEpochs.VALID_NANOS - 1;
        epochs.reported(peer.id(), 1);
        assertEquals(5, epochs.of(peer.id()));

        nowNanos++;
        assertNull(epochs.of(peer.id()));
    }

    private static NodeRecord record(int seed) {
        Random random = new Random(seed);
        byte[] key = new byte[32];
        random.nextBytes(key);
        NodeContent content =
                new NodeContent(
                        1, 1, "n", new PublicKey(key), List.of(), 51821, List.of(), List.of(1));
        return NodeRecord.sign(content, Identity.generate(random), CLUSTER);
    }
}
