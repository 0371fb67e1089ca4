// SPDX-License-Identifier: Apache-2.0
package warren.linux.crypto;

import java.util.Optional;
import warren.linux.libc.Native;
import warren.linux.libc.OpenSsl;

/// OpenSSL's libcrypto, found at run time: nothing is linked against it, and a host without it uses
/// the JDK's cipher. Thread-safe: no state but the library, which stays loaded.
public final class Libcrypto {

    private Libcrypto() {}

    /// Empty if the host has no libcrypto 1.1 to 4, or one without ChaCha20-Poly1305 (FIPS).
    public static Optional<Libcrypto> load() {
        if (find().isEmpty() || !acceptsKey()) {
            return Optional.empty();
        }
        return Optional.of(new Libcrypto());
    }

    private static boolean acceptsKey() {
        try {
            new ChaCha20Poly1305Key(new byte[ChaCha20Poly1305Key.KEY_LENGTH]).close();
            return true;
        } catch (IllegalStateException _) {
            return false;
        }
    }

    static Optional<Native.Library> find() {
        return OpenSsl.libcrypto()
                .filter(library -> library.function("EVP_chacha20_poly1305").isPresent());
    }

    /// @param key 32 bytes, copied; the caller wipes its own
    public ChaCha20Poly1305Key key(byte[] key) {
        return new ChaCha20Poly1305Key(key);
    }
}
