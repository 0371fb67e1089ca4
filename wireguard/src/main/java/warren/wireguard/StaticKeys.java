// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// Our key pair and the keys derived from it alone. Immutable until destroyed; the tunnel's state
/// lock prevents its use after that.
final class StaticKeys {
    final PublicKey publicKey;

    /// The key of mac1 on messages to us.
    final byte[] mac1Key;

    /// The key that encrypts the cookies we hand out.
    final byte[] cookieKey;

    private final PrivateKey privateKey;
    private final byte[] secret;

    StaticKeys(PrivateKey privateKey) {
        this.privateKey = privateKey;
        this.secret = privateKey.toBytes();
        this.publicKey = new X25519().publicKey(privateKey);
        this.mac1Key = CookieKeys.mac1Key(publicKey);
        this.cookieKey = CookieKeys.cookieKey(publicKey);
    }

    PrivateKey copyPrivateKey() {
        return new PrivateKey(secret);
    }

    /// The shared secret with `remote`, which the caller wipes; null if `remote` is a point of
    /// small order.
    byte @Nullable [] agree(byte[] remote) {
        byte[] shared = new byte[X25519.LENGTH];
        return new X25519().agree(secret, remote, shared) ? shared : null;
    }

    void destroy() {
        privateKey.destroy();
        Arrays.fill(secret, (byte) 0);
    }
}
