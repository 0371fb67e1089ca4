// SPDX-License-Identifier: Apache-2.0
package warren.linux.crypto;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import warren.linux.libc.CFunction;
import warren.linux.libc.Native;

/// Intel's Multi-Buffer Crypto for IPsec library, found at run time: nothing is linked against it.
/// On a processor with AVX-512, its ChaCha20-Poly1305 costs less than half of libcrypto's.
///
/// Each of the library's managers serves one thread at a time. This class pools them. Thread-safe.
public final class IpsecMb {
    private static final List<String> NAMES = List.of("libIPSec_MB.so.2", "libIPSec_MB.so.1");

    // The versions whose structures have the layout in Imb. The library writes a version as a byte
    // each for major, minor and patch. Version 3 moves functions and renumbers the ciphers.
    private static final int FIRST_VERSION = 0x010300;
    private static final int BEHIND_LAST_VERSION = 0x030000;

    /// The idle bursts. The pool grows to the peak number of concurrent threads.
    private final ArrayDeque<CipherBurst> idle = new ArrayDeque<>();

    private IpsecMb() {
        idle.push(new CipherBurst());
    }

    /// Empty if the host lacks the library, or has a version with unknown structures.
    public static Optional<IpsecMb> load() {
        return find().isEmpty() ? Optional.empty() : Optional.of(new IpsecMb());
    }

    static Optional<Native.Library> find() {
        return Native.load(NAMES).filter(IpsecMb::isKnown);
    }

    private static boolean isKnown(Native.Library library) {
        Optional<CFunction> imb_get_version = library.function("imb_get_version");
        if (imb_get_version.isEmpty()) {
            return false;
        }
        int version = (int) imb_get_version.get().call();
        return version >= FIRST_VERSION
                && version < BEHIND_LAST_VERSION
                && library.function("imb_get_mb_mgr_size").isPresent()
                && library.function("imb_set_pointers_mb_mgr").isPresent()
                && library.function("init_mb_mgr_auto").isPresent();
    }

    /// @param key 32 bytes, copied; the caller wipes its own
    public IpsecMbKey key(byte[] key) {
        return new IpsecMbKey(key);
    }

    /// Lends a burst to the calling thread, which must return it.
    public CipherBurst borrow() {
        synchronized (idle) {
            CipherBurst burst = idle.poll();
            if (burst != null) {
                return burst;
            }
        }
        return new CipherBurst();
    }

    public void giveBack(CipherBurst burst) {
        synchronized (idle) {
            idle.push(burst);
        }
    }
}
