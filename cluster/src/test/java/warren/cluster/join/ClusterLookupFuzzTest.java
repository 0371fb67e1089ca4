// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.cluster.node.ClusterId;
import warren.cluster.secret.ClusterSecret;

final class ClusterLookupFuzzTest {
    private static final ClusterSecret SECRET = ClusterSecret.random(new Random(1));
    private static final ClusterId CLUSTER = PresetSecret.newCluster(SECRET, new Random(2));

    @FuzzTest
    void neitherSideAcceptsAFrameWithoutTheSecret(byte[] body) {
        byte[] frame = JoinChannel.handshakeFrame(JoinLayout.FRAME_LOOKUP, body);
        List<JoinAction> steps = reply(frame, _ -> fail("asked the rate limit"));
        assertInstanceOf(JoinAction.Failed.class, steps.getLast());
        try (ClusterLookup lookup = new ClusterLookup()) {
            lookup.start(SECRET, new Random(3));
            lookup.onBytes(frame);
            assertNull(lookup.cluster());
        }
    }

    @FuzzTest
    void aSecretIsParsedOrRefused(byte[] bytes) {
        String text = new String(bytes, US_ASCII);
        try {
            assertEquals(
                    text, Base64.getEncoder().encodeToString(PresetSecret.parse(text).toBytes()));
        } catch (IllegalArgumentException e) {
            assertTrue(e.getMessage().startsWith("the secret is"), e::getMessage);
        }
    }

    @Test
    void theHolderOfTheSecretLearnsTheIdWithinTheRateLimit() {
        try (ClusterLookup lookup = new ClusterLookup()) {
            byte[] request = lookup.start(SECRET, new Random(3));
            assertInstanceOf(JoinAction.Failed.class, reply(request, _ -> false).getFirst());
            assertTrue(
                    lookup.onBytes(
                            ((JoinAction.Send) reply(request, _ -> true).getFirst()).bytes()));
            assertEquals(CLUSTER, lookup.cluster());
        }
    }

    private static List<JoinAction> reply(byte[] request, JoinResponder.Gate gate) {
        byte[] frame = Arrays.copyOfRange(request, 2, request.length);
        return ClusterLookup.reply(frame, CLUSTER, SECRET, gate, new Random(4));
    }
}
