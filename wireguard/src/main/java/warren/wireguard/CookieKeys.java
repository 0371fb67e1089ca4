// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.util.Arrays;
import warren.net.PublicKey;

/// The keyed hashes of mac1, mac2 and cookies. Whitepaper sections 5.4.4 and 5.4.7.
public final class CookieKeys {
    // Specification: the two labels. Append only.
    private static final byte[] LABEL_MAC1 = "mac1----".getBytes(US_ASCII);
    private static final byte[] LABEL_COOKIE = "cookie--".getBytes(US_ASCII);

    private CookieKeys() {}

    /// The key of mac1 on messages to the owner of `receiver`. We do not respond to a sender that
    /// does not know our public key.
    public static byte[] mac1Key(PublicKey receiver) {
        return labelled(LABEL_MAC1, receiver);
    }

    /// The key that encrypts cookies issued by the owner of `issuer`.
    static byte[] cookieKey(PublicKey issuer) {
        return labelled(LABEL_COOKIE, issuer);
    }

    /// The MAC of `message[0, length)` into a new array.
    static byte[] mac(byte[] key, byte[] message, int length) {
        return new Blake2s().beginKeyed(MessageLayout.MAC, key).update(message, 0, length).finish();
    }

    /// Whether `message` has at `at` the MAC of everything before it. Takes constant time.
    static boolean hasMac(byte[] key, byte[] message, int at) {
        byte[] found = Arrays.copyOfRange(message, at, at + MessageLayout.MAC);
        return MessageDigest.isEqual(mac(key, message, at), found);
    }

    private static byte[] labelled(byte[] label, PublicKey key) {
        return new Blake2s()
                .begin(Blake2s.HASH_LENGTH)
                .update(label)
                .update(key.toBytes())
                .finish();
    }
}
