// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.security.GeneralSecurityException;
import java.security.Signature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import javax.crypto.KeyAgreement;
import org.junit.jupiter.api.Test;
import warren.net.PublicKey;

final class FastCurvesTest {
    private static final long SEED = Long.getLong("warren.seed", 1);

    @Test
    void givesTheSameResultsAsTheJdk() throws GeneralSecurityException {
        assertNotSame(FastCurves.PROVIDER, Signature.getInstance("Ed25519").getProvider());
        List<Object> expected = results();
        FastCurves curves = new FastCurves();
        curves.beforeAll(null);
        try {
            assertSame(FastCurves.PROVIDER, Signature.getInstance("Ed25519").getProvider());
            assertSame(FastCurves.PROVIDER, KeyAgreement.getInstance("X25519").getProvider());
            assertEquals(expected, results(), "seed " + SEED);
        } finally {
            curves.afterAll(null);
        }
    }

    private static List<Object> results() {
        Random random = new Random(SEED);
        HexFormat hex = HexFormat.of();
        List<Object> results = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            Identity identity = Identity.generate(random);
            byte[] noise = new byte[32];
            random.nextBytes(noise);
            results.add(identity.agreementKey());
            results.add(hex.formatHex(identity.agree(new PublicKey(noise))));
            results.add(hex.formatHex(identity.agree(new PublicKey(new byte[32]))));
            Identity other = Identity.generate(random);
            Arrays.fill(identity.agree(other.agreementKey()), (byte) 0);
            results.add(hex.formatHex(other.agree(identity.agreementKey())));
            results.add(hex.formatHex(other.agree(new PublicKey(noise))));
            byte[] signature = identity.sign(noise);
            results.add(hex.formatHex(signature));
            results.add(identity.key().verify(noise, signature));
            results.add(new IdentityKey(noise).verify(noise, signature));
            signature[random.nextInt(signature.length)] ^= 1;
            results.add(identity.key().verify(noise, signature));
        }
        return results;
    }
}
