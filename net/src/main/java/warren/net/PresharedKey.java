// SPDX-License-Identifier: Apache-2.0
package warren.net;

import javax.security.auth.Destroyable;

/// The symmetric key of a pair, mixed into the handshake (the `psk2` of Noise_IKpsk2); all zeros if
/// none is set. Never printed; wiped by [#destroy()].
public final class PresharedKey extends Key32 implements Destroyable {
    public PresharedKey(byte[] bytes) {
        super(bytes);
    }

    /// The absent key: whitepaper section 5.2 uses 32 zero bytes.
    public static PresharedKey none() {
        return new PresharedKey(new byte[LENGTH]);
    }

    public static PresharedKey ofBase64(String text) {
        return new PresharedKey(fromBase64(text));
    }

    @Override
    public void destroy() {
        wipe();
    }

    @Override
    public boolean isDestroyed() {
        return isZero();
    }

    @Override
    public String toString() {
        return "PresharedKey(redacted)";
    }
}
