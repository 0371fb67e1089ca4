// SPDX-License-Identifier: Apache-2.0
package warren.control.text;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// Derives short, fixed-length names from long ones.
public final class NameHash {
    private NameHash() {}

    /// The first bytes of the name's SHA-256, in hex.
    public static String of(String name, int bytes) {
        return HexFormat.of().formatHex(sha256(name.getBytes(StandardCharsets.UTF_8)), 0, bytes);
    }

    public static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
