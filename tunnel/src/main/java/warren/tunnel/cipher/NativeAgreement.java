// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.cipher;

import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.interfaces.XECKey;
import java.security.interfaces.XECPrivateKey;
import java.security.interfaces.XECPublicKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import javax.crypto.KeyAgreementSpi;
import javax.crypto.SecretKey;
import javax.crypto.ShortBufferException;
import org.jspecify.annotations.Nullable;
import warren.linux.curve.Curve25519;

/// X25519 for [NativeCurves]. It keeps no copy of the private key between calls.
final class NativeAgreement extends KeyAgreementSpi {
    private final Curve25519 curve;
    private @Nullable XECPrivateKey privateKey;
    private byte @Nullable [] secret;

    NativeAgreement(Curve25519 curve) {
        this.curve = curve;
    }

    static boolean accepts(Object key) {
        return key instanceof XECKey it
                && RawKeys.isCurve(it.getParams(), NamedParameterSpec.X25519);
    }

    @Override
    protected void engineInit(Key key, SecureRandom random) throws InvalidKeyException {
        if (!(key instanceof XECPrivateKey own) || !accepts(key)) {
            throw new InvalidKeyException("not a private X25519 key");
        }
        privateKey = own;
    }

    @Override
    protected void engineInit(Key key, AlgorithmParameterSpec parameters, SecureRandom random)
            throws InvalidAlgorithmParameterException {
        throw new InvalidAlgorithmParameterException("X25519 takes no parameters");
    }

    @Override
    protected @Nullable Key engineDoPhase(Key key, boolean last) throws InvalidKeyException {
        if (privateKey == null || !last) {
            throw new IllegalStateException("X25519 needs a private key, and has one phase");
        }
        if (!(key instanceof XECPublicKey peer) || !accepts(key)) {
            throw new InvalidKeyException("not a public X25519 key");
        }
        byte[] scalar =
                privateKey.getScalar().orElseThrow(() -> new InvalidKeyException("no scalar"));
        try {
            secret = curve.agree(scalar, RawKeys.encode(peer.getU()));
        } finally {
            Arrays.fill(scalar, (byte) 0);
        }
        if (secret == null) {
            throw new InvalidKeyException("the point has small order");
        }
        return null;
    }

    @Override
    protected byte[] engineGenerateSecret() {
        byte[] result = secret;
        if (result == null) {
            throw new IllegalStateException("no agreement has been computed");
        }
        secret = null;
        return result;
    }

    @Override
    protected int engineGenerateSecret(byte[] output, int offset) throws ShortBufferException {
        if (output.length - offset < Curve25519.LENGTH) {
            throw new ShortBufferException("the secret has 32 bytes");
        }
        byte[] result = engineGenerateSecret();
        System.arraycopy(result, 0, output, offset, result.length);
        Arrays.fill(result, (byte) 0);
        return result.length;
    }

    @Override
    protected SecretKey engineGenerateSecret(String algorithm) throws NoSuchAlgorithmException {
        throw new NoSuchAlgorithmException("the secret is available only as bytes");
    }
}
