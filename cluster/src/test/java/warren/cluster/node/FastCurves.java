// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.io.ByteArrayOutputStream;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Security;
import java.security.SignatureSpi;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.XECPrivateKey;
import java.security.spec.AlgorithmParameterSpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.crypto.KeyAgreementSpi;
import javax.crypto.SecretKey;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Computes X25519 and Ed25519 with Bouncy Castle while a test class runs. The results are the
/// same, but with the JDK's provider a simulation spends more than half its time on these curves.
/// Tests of cryptography and of real nodes must not use this.
public final class FastCurves implements BeforeAllCallback, AfterAllCallback {
    static final Provider PROVIDER = new CurveProvider();

    @Override
    public void beforeAll(ExtensionContext context) {
        Security.insertProviderAt(PROVIDER, 1);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Security.removeProvider(PROVIDER.getName());
    }

    /// Both curves' X.509 encodings end with the raw key.
    private static byte[] raw(Key key) {
        byte[] encoded = key.getEncoded();
        return Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length);
    }

    private static final class CurveProvider extends Provider {
        private static final long serialVersionUID = 1;

        CurveProvider() {
            super("FastCurves", "1", "X25519 and Ed25519 for simulations");
            add("KeyAgreement", "X25519", Agreement::new);
            add("Signature", "Ed25519", Signer::new);
        }

        private void add(String type, String algorithm, Supplier<Object> factory) {
            putService(
                    new Service(this, type, algorithm, algorithm, null, null) {
                        @Override
                        public Object newInstance(Object parameter) {
                            return factory.get();
                        }
                    });
        }
    }

    /// Caches its results, because both ends of a pair compute the same secret, and do so again
    /// after each restart.
    private static final class Agreement extends KeyAgreementSpi {
        private static final byte[] BASE_POINT = Arrays.copyOf(new byte[] {9}, X25519.POINT_SIZE);
        private static final HexFormat HEX = HexFormat.of();
        private static final int MAX_CACHED = 20_000;
        private static final Map<String, byte[]> PUBLIC_KEYS = new ConcurrentHashMap<>();
        private static final Map<String, byte[]> SECRETS = new ConcurrentHashMap<>();

        private byte[] scalar;
        private byte[] secret;

        @Override
        protected void engineInit(Key key, SecureRandom random) {
            scalar = ((XECPrivateKey) key).getScalar().orElseThrow();
        }

        @Override
        protected Key engineDoPhase(Key key, boolean last) throws InvalidKeyException {
            if (PUBLIC_KEYS.size() + SECRETS.size() > MAX_CACHED) {
                PUBLIC_KEYS.clear();
                SECRETS.clear();
            }
            byte[] point = raw(key);
            byte[] own = PUBLIC_KEYS.computeIfAbsent(HEX.formatHex(scalar), _ -> publicKey());
            secret =
                    Arrays.equals(point, BASE_POINT)
                            ? own
                            : SECRETS.computeIfAbsent(pair(own, point), _ -> agree(point));
            if (secret == null) {
                throw new InvalidKeyException("a point of small order");
            }
            return null;
        }

        private static String pair(byte[] one, byte[] other) {
            return Arrays.compare(one, other) > 0
                    ? pair(other, one)
                    : HEX.formatHex(one) + HEX.formatHex(other);
        }

        private byte[] publicKey() {
            byte[] result = new byte[X25519.POINT_SIZE];
            X25519.scalarMultBase(scalar, 0, result, 0);
            return result;
        }

        private byte[] agree(byte[] point) {
            byte[] result = new byte[X25519.POINT_SIZE];
            return X25519.calculateAgreement(scalar, 0, point, 0, result, 0) ? result : null;
        }

        @Override
        protected byte[] engineGenerateSecret() {
            return secret.clone(); // The caller wipes it.
        }

        @Override
        protected void engineInit(Key key, AlgorithmParameterSpec spec, SecureRandom random) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected int engineGenerateSecret(byte[] output, int offset) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SecretKey engineGenerateSecret(String algorithm) {
            throw new UnsupportedOperationException();
        }
    }

    /// For one message.
    private static final class Signer extends SignatureSpi {
        private final ByteArrayOutputStream message = new ByteArrayOutputStream();
        private byte[] key;

        @Override
        protected void engineInitSign(PrivateKey privateKey) {
            key = ((EdECPrivateKey) privateKey).getBytes().orElseThrow();
        }

        @Override
        protected void engineInitVerify(PublicKey publicKey) {
            key = raw(publicKey);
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
        protected byte[] engineSign() {
            byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
            Ed25519.sign(key, 0, message.toByteArray(), 0, message.size(), signature, 0);
            return signature;
        }

        @Override
        protected boolean engineVerify(byte[] signature) {
            return Ed25519.verify(signature, 0, key, 0, message.toByteArray(), 0, message.size());
        }

        @Override
        @Deprecated
        protected void engineSetParameter(String name, Object value) {
            throw new UnsupportedOperationException();
        }

        @Override
        @Deprecated
        protected Object engineGetParameter(String name) {
            throw new UnsupportedOperationException();
        }
    }
}
