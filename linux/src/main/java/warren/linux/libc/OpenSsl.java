// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import java.util.List;
import java.util.Optional;

/// Finds OpenSSL's libcrypto at run time, for both the cipher and the curves. Thread-safe: no state
/// but the library, which stays loaded.
public final class OpenSsl {
    private static final List<String> NAMES =
            List.of("libcrypto.so.4", "libcrypto.so.3", "libcrypto.so.1.1", "libcrypto.so");

    // <openssl/crypto.h>
    private static final long OPENSSL_INIT_NO_ATEXIT = 0x80000;

    private OpenSsl() {}

    /// Empty if the host has no libcrypto 1.1, 3 or 4.
    public static Optional<Native.Library> libcrypto() {
        Optional<Native.Library> found = Native.load(NAMES).filter(OpenSsl::hasKnownVersion);
        // At exit, the library would free its tables while daemon threads may still be using them.
        // The option works only if no other call has initialised the library.
        found.flatMap(library -> library.function("OPENSSL_init_crypto"))
                .ifPresent(init -> init.call(OPENSSL_INIT_NO_ATEXIT, 0));
        return found;
    }

    /// The name `libcrypto.so` can refer to any version.
    private static boolean hasKnownVersion(Native.Library library) {
        long major =
                library.function("OpenSSL_version_num")
                        .map(version -> version.call() >>> 28)
                        .orElse(0L);
        return major == 1 || major == 3 || major == 4;
    }
}
