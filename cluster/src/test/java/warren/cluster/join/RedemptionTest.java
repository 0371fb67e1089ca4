// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static warren.cluster.join.RedemptionFixture.CLUSTER;
import static warren.cluster.join.RedemptionFixture.HOLDER;
import static warren.cluster.join.RedemptionFixture.INVITATION;
import static warren.cluster.join.RedemptionFixture.ISSUER;
import static warren.cluster.join.RedemptionFixture.SECRET;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;

final class RedemptionTest {
    private static final Redemption GRANTED = new Redemption.Granted(SECRET);
    private static final Path SAMPLE = Path.of("src/test/resources/wire/invitation.txt");

    private final RedemptionFixture issuer = new RedemptionFixture(GRANTED);

    /// The sample holds an invitation, the five frames that redeem it, and the denial codes.
    @Test
    void matchesTheFrozenSample() throws IOException {
        var event = issuer.run(Invitation.parse(INVITATION.encode() + "\n"), it -> it);
        assertEquals(new RedemptionInitiator.Decided(GRANTED), event);
        assertEquals(List.of(HOLDER.id()), issuer.redeemed);

        List<String> lines = new ArrayList<>(List.of(INVITATION.encode()));
        issuer.transcript.forEach(frame -> lines.add(HexFormat.of().formatHex(frame)));
        for (byte code = 1; code <= 8; code++) {
            lines.add(code + " " + RedemptionCodec.parseDecision(new byte[] {code}));
        }
        assertEquals(Files.readAllLines(SAMPLE), lines);
    }

    @ParameterizedTest
    @EnumSource
    void eachDenialReachesTheHolder(Redemption.Denied denial) {
        assertEquals(
                new RedemptionInitiator.Decided(denial),
                new RedemptionFixture(denial).run(INVITATION, it -> it));
    }

    @Test
    void keyHolderCannotImpersonateTheIssuer() {
        IdentityKey realIssuer = Identity.generate(new Random(9)).key();
        Invitation invitation =
                new Invitation(
                        CLUSTER,
                        realIssuer,
                        INVITATION.id(),
                        INVITATION.key(),
                        INVITATION.seeds(),
                        null,
                        false,
                        Invitation.Kind.PLAIN);
        assertEquals(
                new RedemptionInitiator.Failed("it failed to prove that it issued the invitation"),
                issuer.run(invitation, it -> it));
    }

    @Test
    void aProofIsBoundToItsSessionAndRole() {
        byte[] session = {1};
        byte[] proof = RedemptionCodec.proof(RedemptionCodec.ISSUER, ISSUER, session);
        assertEquals(ISSUER.key(), RedemptionCodec.verify(RedemptionCodec.ISSUER, proof, session));
        assertNull(RedemptionCodec.verify(RedemptionCodec.ISSUER, proof, new byte[] {2}));
        assertNull(RedemptionCodec.verify(RedemptionCodec.HOLDER, proof, session));
    }

    @Test
    void aKeyWorksOnlyWithItsOwnId() {
        Invitation other =
                new Invitation(
                        CLUSTER,
                        ISSUER.key(),
                        new InvitationId(1),
                        INVITATION.key(),
                        INVITATION.seeds(),
                        null,
                        false,
                        Invitation.Kind.PLAIN);
        assertInstanceOf(RedemptionInitiator.Failed.class, issuer.run(other, it -> it));
        assertEquals(List.of(), issuer.redeemed);
    }

    @Test
    void theRateLimitApplies() {
        issuer.responder.limit(_ -> false);
        assertNull(issuer.run(INVITATION, it -> it));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void aModifiedFrameNeverYieldsADecision(int frame) {
        var event =
                issuer.run(
                        INVITATION,
                        bytes -> {
                            if (issuer.transcript.size() == frame) {
                                bytes[bytes.length - 1] ^= 1;
                            }
                            return bytes;
                        });
        assertFalse(event instanceof RedemptionInitiator.Decided);
        assertEquals(frame == 5 ? 1 : 0, issuer.redeemed.size());
    }

    @Test
    void everyTruncationIsReported() {
        String text = INVITATION.encode();
        for (int length = 0; length < text.length(); length++) {
            String part = text.substring(0, length);
            assertEquals(
                    "the invitation is damaged or truncated",
                    assertThrows(IllegalArgumentException.class, () -> Invitation.parse(part))
                            .getMessage());
        }
    }
}
