// SPDX-License-Identifier: Apache-2.0
package warren.linux.crypto;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import warren.linux.libc.CFunction;
import warren.linux.libc.Native;

/// The functions and structures of `<intel-ipsec-mb.h>` that an AEAD needs: the same in versions
/// 1.3, 1.4, 1.5 and 2.0, except for the end of a job, which only the library fills in.
///
/// Only [IpsecMb] and [CipherBurst] use this class, once the library was found in such a version.
/// The handles are constants, so that calls through them compile to plain calls. The library
/// chooses its functions by the processor and writes the same addresses into each manager.
final class Imb {
    private static final Native.Library LIBRARY = IpsecMb.find().orElseThrow();

    /// `size_t imb_get_mb_mgr_size(void)`
    static final CFunction imb_get_mb_mgr_size = LIBRARY.require("imb_get_mb_mgr_size");

    /// `IMB_MGR *imb_set_pointers_mb_mgr(void *mem_ptr, uint64_t flags, unsigned reset_mgr)`
    static final CFunction imb_set_pointers_mb_mgr = LIBRARY.require("imb_set_pointers_mb_mgr");

    /// `void init_mb_mgr_auto(IMB_MGR *state, IMB_ARCH *arch)`
    static final CFunction init_mb_mgr_auto = LIBRARY.require("init_mb_mgr_auto");

    /// `void init_mb_mgr_avx2(IMB_MGR *state)` if the developer knob `WARREN_IPSEC_MB_ARCH` is
    /// `avx2`, so that benchmarks can leave AVX-512 unused. The library has no such setting.
    private static final CFunction init_mb_mgr =
            "avx2".equals(System.getenv("WARREN_IPSEC_MB_ARCH"))
                    ? LIBRARY.require("init_mb_mgr_avx2")
                    : init_mb_mgr_auto;

    /// The header demands this alignment of a manager's memory: a cache line.
    private static final long MGR_ALIGNMENT = 64;

    // struct IMB_MGR
    private static final long MGR_GET_NEXT_BURST = 952;
    private static final long MGR_SUBMIT_BURST_NOCHECK = 968;

    // struct IMB_JOB
    static final int JOB_ENC_KEYS = 0;
    static final int JOB_DEC_KEYS = 8;
    static final int JOB_KEY_LEN = 16;
    static final int JOB_SRC = 24;
    static final int JOB_DST = 32;
    static final int JOB_CIPHER_LEN = 48;
    static final int JOB_HASH_LEN = 64;
    static final int JOB_IV = 72;
    static final int JOB_IV_LEN = 80;
    static final int JOB_TAG = 88;
    static final int JOB_TAG_LEN = 96;
    static final int JOB_CIPHER_MODE = 132;
    static final int JOB_DIRECTION = 136;
    static final int JOB_HASH_ALG = 140;
    static final int JOB_CHAIN_ORDER = 144;

    static final int CIPHER_CHACHA20_POLY1305 = 19;
    static final int AUTH_CHACHA20_POLY1305 = 29;
    static final int DIR_ENCRYPT = 1;
    static final int DIR_DECRYPT = 2;
    static final int ORDER_CIPHER_HASH = 1;
    static final int ORDER_HASH_CIPHER = 2;

    /// `uint32_t (*get_next_burst)(IMB_MGR *, uint32_t n_jobs, IMB_JOB **jobs)`
    static final CFunction get_next_burst;

    /// `uint32_t (*submit_burst_nocheck)(IMB_MGR *, uint32_t n_jobs, IMB_JOB **jobs)`
    static final CFunction submit_burst_nocheck;

    static final int NONCE_LENGTH = 12;

    /// `sizeof(IMB_JOB)`, which depends on the version.
    static final long JOB_SIZE;

    // Templates with the fields that are the same for every packet.
    static final MemorySegment SEAL_JOB;
    static final MemorySegment OPEN_JOB;

    static {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment manager = manager(arena);
            get_next_burst = functionAt(manager, MGR_GET_NEXT_BURST);
            submit_burst_nocheck = functionAt(manager, MGR_SUBMIT_BURST_NOCHECK);
            JOB_SIZE = jobSize(manager, arena);
            SEAL_JOB = template(manager, DIR_ENCRYPT, ORDER_CIPHER_HASH);
            OPEN_JOB = template(manager, DIR_DECRYPT, ORDER_HASH_CIPHER);
        }
    }

    private Imb() {}

    /// A manager ready for use, in memory of `arena`.
    static MemorySegment manager(Arena arena) {
        MemorySegment manager = arena.allocate(imb_get_mb_mgr_size.call(), MGR_ALIGNMENT);
        imb_set_pointers_mb_mgr.call(manager.address(), 0, 1);
        init_mb_mgr.call(manager.address(), 0);
        return manager;
    }

    /// A new manager hands out consecutive elements of its job array.
    private static long jobSize(MemorySegment manager, Arena arena) {
        MemorySegment jobs = arena.allocate(JAVA_LONG, 2);
        if ((int) get_next_burst.call(manager.address(), 2, jobs.address()) != 2) {
            throw new IllegalStateException(LIBRARY.name() + " has no free jobs");
        }
        return jobs.getAtIndex(JAVA_LONG, 1) - jobs.getAtIndex(JAVA_LONG, 0);
    }

    /// Since 1.4 the burst API dispatches on a field that `imb_set_session` fills in. The header
    /// allows copying a prepared job, which saves a call and a global atomic per packet.
    private static MemorySegment template(MemorySegment manager, int direction, int order) {
        MemorySegment job = Arena.global().allocate(JOB_SIZE, Long.BYTES);
        job.set(JAVA_LONG, JOB_KEY_LEN, IpsecMbKey.KEY_LENGTH);
        job.set(JAVA_LONG, JOB_IV_LEN, NONCE_LENGTH);
        job.set(JAVA_LONG, JOB_TAG_LEN, CipherBurst.TAG_LENGTH);
        job.set(JAVA_INT, JOB_CIPHER_MODE, CIPHER_CHACHA20_POLY1305);
        job.set(JAVA_INT, JOB_HASH_ALG, AUTH_CHACHA20_POLY1305);
        job.set(JAVA_INT, JOB_DIRECTION, direction);
        job.set(JAVA_INT, JOB_CHAIN_ORDER, order);
        CFunction setSession = LIBRARY.function("imb_set_session").orElse(null);
        if (setSession != null && (int) setSession.call(manager.address(), job.address()) == 0) {
            throw new IllegalStateException(LIBRARY.name() + " rejects ChaCha20-Poly1305");
        }
        return job;
    }

    private static CFunction functionAt(MemorySegment manager, long offset) {
        long address = manager.get(JAVA_LONG, offset);
        if (address == 0) {
            throw new IllegalStateException(LIBRARY.name() + " does not support this processor");
        }
        return new CFunction(MemorySegment.ofAddress(address));
    }
}
