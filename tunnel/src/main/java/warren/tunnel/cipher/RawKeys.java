// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.cipher;

import java.math.BigInteger;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.NamedParameterSpec;
import warren.linux.curve.Curve25519;

/// Converts the JDK's keys on Curve25519 to their encodings in RFC 7748 and RFC 8032.
final class RawKeys {
    /// The prime of the field.
    static final BigInteger P = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));

    private RawKeys() {}

    static boolean isCurve(AlgorithmParameterSpec parameters, NamedParameterSpec curve) {
        return parameters instanceof NamedParameterSpec named
                && named.getName().equalsIgnoreCase(curve.getName());
    }

    /// A public coordinate in little-endian order.
    static byte[] encode(BigInteger coordinate) {
        byte[] bigEndian = coordinate.mod(P).toByteArray();
        byte[] raw = new byte[Curve25519.LENGTH];
        for (int i = 0; i < bigEndian.length; i++) {
            raw[i] = bigEndian[bigEndian.length - 1 - i];
        }
        return raw;
    }
}
