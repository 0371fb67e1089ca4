// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.cipher;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.interfaces.EdECPublicKey;
import java.security.spec.NamedParameterSpec;
import warren.linux.curve.Curve25519;

/// Verifies Ed25519 signatures for [NativeCurves].
final class NativeVerifier extends SignatureSpi {
    private static final BigInteger MINUS_ONE = RawKeys.P.subtract(BigInteger.ONE);

    private final Curve25519 curve;
    private final ByteArrayOutputStream message = new ByteArrayOutputStream();
    private byte[] publicKey = {};

    NativeVerifier(Curve25519 curve) {
        this.curve = curve;
    }

    /// All nodes must accept the same signatures, whichever provider they use. The two differ only
    /// for keys whose encoding is not canonical: y is at least p, or y is 1 or -1 and so x is zero
    /// and has no sign. The JDK decides about those.
    static boolean accepts(Object key) {
        return key instanceof EdECPublicKey it
                && RawKeys.isCurve(it.getParams(), NamedParameterSpec.ED25519)
                && it.getPoint().getY().compareTo(BigInteger.ONE) > 0
                && it.getPoint().getY().compareTo(MINUS_ONE) < 0;
    }

    @Override
    protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
        if (!(key instanceof EdECPublicKey point) || !accepts(key)) {
            throw new InvalidKeyException("not an ordinary Ed25519 key");
        }
        publicKey = RawKeys.encode(point.getPoint().getY());
        publicKey[Curve25519.LENGTH - 1] |= (byte) (point.getPoint().isXOdd() ? 0x80 : 0);
        message.reset();
    }

    @Override
    protected void engineUpdate(byte next) {
        message.write(next);
    }

    @Override
    protected void engineUpdate(byte[] bytes, int offset, int length) {
        message.write(bytes, offset, length);
    }

    @Override
    protected boolean engineVerify(byte[] signature) {
        byte[] signed = message.toByteArray();
        message.reset();
        return curve.verify(publicKey, signed, signature);
    }

    @Override
    protected void engineInitSign(PrivateKey key) throws InvalidKeyException {
        throw new InvalidKeyException("this provider only verifies");
    }

    @Override
    protected byte[] engineSign() throws SignatureException {
        throw new SignatureException("this provider only verifies");
    }

    @Override
    @Deprecated
    protected void engineSetParameter(String name, Object value) {
        throw new InvalidParameterException("Ed25519 takes no parameters");
    }

    @Override
    @Deprecated
    protected Object engineGetParameter(String name) {
        throw new InvalidParameterException("Ed25519 takes no parameters");
    }
}
