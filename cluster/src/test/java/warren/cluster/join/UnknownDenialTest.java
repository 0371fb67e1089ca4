// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.cluster.node.Identity;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.ClusterSecret;

final class UnknownDenialTest {
    @Test
    void theErrorNamesTheCodeAndAdvisesAnUpgrade() {
        Identity identity = Nodes.identity(1);
        ClusterSecret secret = Nodes.secret(1);
        try (JoinInitiator initiator =
                        new JoinInitiator(
                                "seed",
                                Nodes.CLUSTER,
                                secret,
                                identity,
                                Nodes.record(identity, "a", 1),
                                new Random(1),
                                _ -> null);
                JoinHandshake handshake = new JoinHandshake(JoinChannel.prologue(Nodes.CLUSTER));
                JoinChannel channel = new JoinChannel()) {
            byte[] hello = ((JoinAction.Send) initiator.start().getFirst()).bytes();
            byte[] ephemeral = new byte[32];
            assertNotNull(
                    handshake.readFirst(
                            secret.toBytes(),
                            Arrays.copyOfRange(hello, 4, hello.length),
                            ephemeral));
            byte[] answer =
                    handshake.writeSecond(
                            ephemeral, JoinMessage.network(OverlayNetwork.DEFAULT), new Random(2));
            initiator.onBytes(JoinChannel.handshakeFrame(JoinLayout.FRAME_ANSWER, answer));
            byte[] receive = new byte[32];
            byte[] send = new byte[32];
            handshake.split(receive, send);
            channel.secure(send, receive);

            byte[] denial = new WireWriter().u8(JoinLayout.MESSAGE_DENIED).u8(99).u64(0).toBytes();
            JoinAction.Failed failed =
                    (JoinAction.Failed) initiator.onBytes(channel.seal(denial)).getFirst();

            assertEquals(JoinFailure.WRONG_VERSION, failed.reason());
            assertTrue(
                    failed.message().matches("the node at seed refused .*code 99.*upgrade.*"),
                    failed.message());
        }
    }
}
