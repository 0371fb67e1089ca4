// SPDX-License-Identifier: Apache-2.0
package warren.linux.curve;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.XECPrivateKey;
import java.util.Arrays;
import javax.crypto.KeyAgreement;
import org.junit.jupiter.api.Test;

/// Compares the binding with the JDK. `LibraryVersionsTest` repeats this with other libraries.
final class Curve25519Test {
    private final Curve25519 curve = Curve25519.load().orElseThrow();

    /// Both curves' X.509 encodings end with the raw key.
    private static byte[] publicKey(KeyPair pair) {
        byte[] encoded = pair.getPublic().getEncoded();
        return Arrays.copyOfRange(encoded, encoded.length - Curve25519.LENGTH, encoded.length);
    }

    @Test
    void agreesExceptOnAPointOfSmallOrder() throws GeneralSecurityException {
        KeyPair own = KeyPairGenerator.getInstance("X25519").generateKeyPair();
        KeyPair peer = KeyPairGenerator.getInstance("X25519").generateKeyPair();
        byte[] scalar = ((XECPrivateKey) own.getPrivate()).getScalar().orElseThrow();
        KeyAgreement jdk = KeyAgreement.getInstance("X25519");
        jdk.init(own.getPrivate());
        jdk.doPhase(peer.getPublic(), true);

        assertNull(curve.agree(scalar, new byte[Curve25519.LENGTH]));
        assertArrayEquals(jdk.generateSecret(), curve.agree(scalar, publicKey(peer)));
    }

    @Test
    void verifiesOnlyTheSignedMessage() throws GeneralSecurityException {
        KeyPair signer = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        Signature jdk = Signature.getInstance("Ed25519");
        jdk.initSign(signer.getPrivate());
        jdk.update((byte) 1);
        byte[] signature = jdk.sign();

        assertFalse(curve.verify(publicKey(signer), new byte[] {2}, signature));
        assertTrue(curve.verify(publicKey(signer), new byte[] {1}, signature));
    }
}
