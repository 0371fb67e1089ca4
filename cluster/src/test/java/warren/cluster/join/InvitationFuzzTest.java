// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.cluster.join.RedemptionFixture.INVITATION;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;

final class InvitationFuzzTest {
    @FuzzTest
    void parsers(byte[] bytes) {
        text(Invitation.encode("warren2.", bytes));
        text(Invitation.encode("warren3.", bytes));
        text(Invitation.encode("warren5.", bytes));
        text("warren2." + new String(bytes, US_ASCII));
        Redemption decision = RedemptionCodec.parseDecision(bytes);
        if (decision != null) {
            assertEquals(
                    decision, RedemptionCodec.parseDecision(RedemptionCodec.decision(decision)));
        }
        assertNotEquals(
                INVITATION.issuer(),
                RedemptionCodec.verify(RedemptionCodec.ISSUER, bytes, new byte[32]));

        RedemptionFixture issuer = new RedemptionFixture(Redemption.Denied.USED);
        issuer.responder.onBytes(bytes);
        assertEquals(List.of(), issuer.redeemed);
        try (RedemptionInitiator holder = new RedemptionInitiator(INVITATION)) {
            var event = holder.onBytes(bytes);
            assertTrue(event == null || event instanceof RedemptionInitiator.Failed);
        }
    }

    @FuzzTest
    void aWorkerForwardsOnlyBytesThatItHasReceived(byte[] bytes) {
        ForwardedJoin join = new ForwardedJoin();
        byte[] frame = join.onRequestBytes(bytes);
        assertTrue(
                frame == null
                        || new String(bytes, ISO_8859_1).contains(new String(frame, ISO_8859_1)));

        var _ = join.onReplyBytes(bytes);
    }

    private static void text(String text) {
        Invitation parsed;
        try {
            parsed = Invitation.parse(text);
        } catch (IllegalArgumentException _) {
            return;
        }
        assertEquals(parsed.seeds(), Invitation.parse(parsed.encode()).seeds());
    }
}
