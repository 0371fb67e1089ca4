// SPDX-License-Identifier: Apache-2.0
package warren.net;

/// A Curve25519 public key, which identifies a peer. Immutable; prints shortened.
public final class PublicKey extends Key32 {
    public PublicKey(byte[] bytes) {
        super(bytes);
    }

    public static PublicKey ofBase64(String text) {
        return new PublicKey(fromBase64(text));
    }

    /// The first digits: enough to distinguish peers in a log.
    @Override
    public String toString() {
        return base64Prefix();
    }
}
