// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.cipher;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.Serial;
import java.security.Provider;
import java.security.Security;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import warren.linux.curve.Curve25519;

/// A security provider that computes X25519 and verifies Ed25519 signatures with libcrypto. A node
/// needs about ten such operations for each member when it starts. The JDK takes milliseconds for
/// each until C2 has compiled its code, and the agent runs without C2.
///
/// The pure modules keep calling the JDK's interfaces. Signing, and each key that this provider
/// declines, stay with the JDK's provider.
public final class NativeCurves extends Provider {
    @Serial private static final long serialVersionUID = 1;

    private NativeCurves(Curve25519 curve) {
        super("WarrenCurves", "1", "X25519 and Ed25519 verification by libcrypto");
        add("KeyAgreement", "X25519", NativeAgreement::accepts, () -> new NativeAgreement(curve));
        add("Signature", "Ed25519", NativeVerifier::accepts, () -> new NativeVerifier(curve));
    }

    /// Makes this process prefer libcrypto, if the host has one that works.
    ///
    /// @return false if the JDK keeps computing the curves
    @CanIgnoreReturnValue
    public static boolean install() {
        Optional<Provider> provider = load();
        provider.ifPresent(it -> Security.insertProviderAt(it, 1));
        return provider.isPresent();
    }

    static Optional<Provider> load() {
        return Curve25519.load().filter(NativeCurves::passesSelfTest).map(NativeCurves::new);
    }

    /// The vectors are those of RFC 7748, section 5.2, and RFC 8032, section 7.1.
    private static boolean passesSelfTest(Curve25519 curve) {
        byte[] scalar = hex("a546e36bf0527c9d3b16154b82465edd62144c0ac1fc5a18506a2244ba449ac4");
        byte[] point = hex("e6db6867583030db3594c1a424b15f7c726624ec26b3353b10a903a6d0ab1c4c");
        byte[] product = hex("c3da55379de9c6908e94ea4df28d084f32eccf03491c71f754b4075577a28552");
        byte[] signer = hex("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");
        byte[] signature =
                hex(
                        "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e06522490155"
                                + "5fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b");
        // The same signature with the group order added to S. OpenSSL before 1.1.1b accepts it.
        byte[] malleated = signature.clone();
        byte[] largeS = hex("4c8c7872aa064e049dbb3013fbf29380d25bf5f0595bbe24655141438e7a101b");
        System.arraycopy(largeS, 0, malleated, largeS.length, largeS.length);
        try {
            return Arrays.equals(product, curve.agree(scalar, point))
                    && curve.verify(signer, new byte[0], signature)
                    && !curve.verify(signer, new byte[0], malleated)
                    && !curve.verify(signer, new byte[1], signature);
        } catch (IllegalStateException _) { // for example in FIPS mode
            return false;
        }
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    private void add(
            String type, String algorithm, Predicate<Object> accepts, Supplier<Object> factory) {
        putService(
                new Service(this, type, algorithm, algorithm, null, null) {
                    @Override
                    public boolean supportsParameter(Object key) {
                        return accepts.test(key);
                    }

                    @Override
                    public Object newInstance(Object parameter) {
                        return factory.get();
                    }
                });
    }
}
