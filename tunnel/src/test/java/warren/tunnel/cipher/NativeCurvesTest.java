// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.cipher;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.spec.EdECPoint;
import java.security.spec.EdECPublicKeySpec;
import java.security.spec.NamedParameterSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import javax.crypto.KeyAgreement;
import org.junit.jupiter.api.Test;
import warren.wireguard.X25519;

/// Nodes with and without libcrypto must compute the same secrets and accept the same signatures.
final class NativeCurvesTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final Provider PROVIDER = NativeCurves.load().orElseThrow();

    /// The order of the base point.
    private static final BigInteger ORDER =
            BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));

    /// The y coordinate of a point of order 8.
    private static final BigInteger ORDER_8 =
            new BigInteger("05fc536d880238b13933c6d305acdfd5f098eff289f4c345b027b2c28f95e826", 16);

    private final Random random = new Random(SEED);

    @Test
    void takesAgreementAndVerificationButNotSigning() throws Exception {
        KeyPair signer = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        KeyPair agreer = KeyPairGenerator.getInstance("X25519").generateKeyPair();
        List<Boolean> taken =
                installed(
                        () -> {
                            KeyAgreement agreement = KeyAgreement.getInstance("X25519");
                            agreement.init(agreer.getPrivate());
                            Signature verifying = Signature.getInstance("Ed25519");
                            verifying.initVerify(signer.getPublic());
                            Signature signing = Signature.getInstance("Ed25519");
                            signing.initSign(signer.getPrivate());
                            return List.of(
                                    agreement.getProvider() instanceof NativeCurves,
                                    verifying.getProvider() instanceof NativeCurves,
                                    signing.getProvider() instanceof NativeCurves);
                        });
        assertEquals(List.of(true, true, false), taken);
    }

    @Test
    void agreesLikeTheJdk() throws Exception {
        List<byte[]> points = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            points.add(bytes(32)); // half of them have the unused top bit
        }
        for (int offset = -1; offset <= 18; offset++) { // small orders, and values of at least p
            points.add(littleEndian(RawKeys.P.add(BigInteger.valueOf(offset))));
            points.add(littleEndian(BigInteger.valueOf(offset + 1)));
        }
        points.add(
                HexFormat.of()
                        .parseHex(
                                "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800"));
        for (byte[] point : points) {
            byte[] scalar = bytes(32);
            assertArrayEquals(
                    agree(scalar, point),
                    installed(() -> agree(scalar, point)),
                    "seed " + SEED + ", point " + HexFormat.of().formatHex(point));
        }
    }

    @Test
    void acceptsOnlyIntactSignatures() throws Exception {
        for (int i = 0; i < 20; i++) {
            KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
            byte[] message = bytes(1 + random.nextInt(1100));
            Signature signer = Signature.getInstance("Ed25519");
            signer.initSign(pair.getPrivate());
            signer.update(message);
            byte[] signature = signer.sign();
            PublicKey key = pair.getPublic();
            assertTrue(installed(() -> verify(key, message, signature)));
            assertFalse(installed(() -> verify(key, flipBit(message), signature)));
            assertFalse(installed(() -> verify(key, message, flipBit(signature))));
            assertFalse(installed(() -> verify(key, message, Arrays.copyOf(signature, 63))));
            assertFalse(installed(() -> verify(key, message, addOrder(signature))));
        }
    }

    /// With S = 0, keys and commitments of small order verify for some messages. Implementations
    /// are known to disagree about these, above all if the encodings are not canonical.
    @Test
    void judgesPointsOfSmallOrderLikeTheJdk() throws Exception {
        List<EdECPoint> points = new ArrayList<>();
        for (BigInteger y :
                List.of(
                        BigInteger.ZERO,
                        BigInteger.ONE,
                        BigInteger.TWO, // not on the curve
                        ORDER_8,
                        RawKeys.P.subtract(BigInteger.ONE),
                        RawKeys.P,
                        RawKeys.P.add(BigInteger.ONE))) {
            points.add(new EdECPoint(false, y));
            points.add(new EdECPoint(true, y));
        }
        int accepted = 0;
        for (EdECPoint point : points) {
            var specification = new EdECPublicKeySpec(NamedParameterSpec.ED25519, point);
            PublicKey key = KeyFactory.getInstance("Ed25519").generatePublic(specification);
            for (EdECPoint commitment : points) {
                byte[] signature = Arrays.copyOf(littleEndian(commitment.getY()), 64);
                signature[31] |= (byte) (commitment.isXOdd() ? 0x80 : 0);
                byte[] message = bytes(8);
                boolean expected = verify(key, message, signature);
                accepted += expected ? 1 : 0;
                assertEquals(
                        expected,
                        installed(() -> verify(key, message, signature)),
                        "seed " + SEED + ", y " + point.getY() + ", R " + commitment.getY());
            }
        }
        assertTrue(accepted > 0);
    }

    private static <T> T installed(Callable<T> work) throws Exception {
        Security.insertProviderAt(PROVIDER, 1);
        try {
            return work.call();
        } finally {
            Security.removeProvider(PROVIDER.getName());
        }
    }

    /// Empty if the point is refused.
    private static byte[] agree(byte[] scalar, byte[] point) {
        byte[] secret = new byte[X25519.LENGTH];
        return new X25519().agree(scalar, point, secret) ? secret : new byte[0];
    }

    private static boolean verify(PublicKey key, byte[] message, byte[] signature) {
        try {
            Signature verifier = Signature.getInstance("Ed25519");
            verifier.initVerify(key);
            verifier.update(message);
            return verifier.verify(signature);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /// The same signature with S + L instead of S, which RFC 8032 forbids.
    private static byte[] addOrder(byte[] signature) {
        byte[] bigEndian = new byte[32];
        for (int i = 0; i < 32; i++) {
            bigEndian[i] = signature[63 - i];
        }
        byte[] changed = signature.clone();
        byte[] sum = littleEndian(new BigInteger(1, bigEndian).add(ORDER));
        System.arraycopy(sum, 0, changed, 32, 32);
        return changed;
    }

    private static byte[] littleEndian(BigInteger value) {
        byte[] bytes = new byte[32];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = value.shiftRight(8 * i).byteValue();
        }
        return bytes;
    }

    private byte[] flipBit(byte[] original) {
        byte[] changed = original.clone();
        changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
        return changed;
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
