// SPDX-License-Identifier: Apache-2.0
package warren.linux.crypto;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.nio.ByteOrder;
import java.util.Objects;

/// ChaCha20-Poly1305 (RFC 8439) over many packets in one call of libIPSec_MB, without additional
/// data, in place. The nonce is 32 zero bits and the little-endian counter, as in WireGuard. Add
/// packets, then [#run] processes them together.
///
/// Uses one manager of the library, which finishes this cipher before the call returns. Allocates
/// nothing after construction. One thread at a time.
public final class CipherBurst {
    /// The maximum number of packets per run: `IMB_MAX_BURST_SIZE`.
    public static final int MOST = 128;

    public static final int TAG_LENGTH = ChaCha20Poly1305Key.TAG_LENGTH;

    private static final ValueLayout.OfLong LITTLE_LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED;

    /// A nonce occupies 12 of 16 bytes; its counter is at 4.
    private static final int NONCE_STRIDE = 16;

    private static final int COUNTER = 4;

    // Never freed: bursts are few and reused.
    private final MemorySegment manager = Imb.manager(Arena.global());
    private final MemorySegment jobs = Arena.global().allocate(JAVA_LONG, MOST);
    private final MemorySegment nonces = Arena.global().allocate((long) MOST * NONCE_STRIDE, 16);

    /// The correct tags of the packets being opened.
    private final MemorySegment tags = Arena.global().allocate((long) MOST * TAG_LENGTH, 16);

    private int count;
    private int wanted;

    CipherBurst() {}

    /// Begins a run of up to `packets`, at most [#MOST].
    public void begin(int packets) {
        Objects.checkIndex(packets, MOST + 1);
        long got = (int) Imb.get_next_burst.call(manager.address(), packets, jobs.address());
        if (got != packets) {
            throw new IllegalStateException(
                    "libIPSec_MB has " + got + " free jobs, not " + packets);
        }
        wanted = packets;
        count = 0;
    }

    /// Adds a packet to encrypt: `length` bytes at `offset`, with the tag written after them.
    /// `memory` must have room for it. Memory and key must stay valid until the run is over.
    ///
    /// @param memory native memory
    /// @param counter never used twice under one key
    public void seal(IpsecMbKey key, MemorySegment memory, long offset, int length, long counter) {
        long data = ChaCha20Poly1305Key.address(memory, offset, length);
        long job = add(Imb.SEAL_JOB, key.address(), data, length, counter);
        manager.set(JAVA_LONG, job + Imb.JOB_TAG, data + length);
    }

    /// Adds a packet to decrypt, whose tag follows its `length` bytes; see [#isAuthentic].
    public void open(IpsecMbKey key, MemorySegment memory, long offset, int length, long counter) {
        long data = ChaCha20Poly1305Key.address(memory, offset, length);
        long tag = tags.address() + (long) count * TAG_LENGTH;
        long job = add(Imb.OPEN_JOB, key.address(), data, length, counter);
        manager.set(JAVA_LONG, job + Imb.JOB_TAG, tag);
    }

    /// @return the job's offset in the manager's memory
    private long add(MemorySegment template, long key, long data, int length, long counter) {
        Objects.checkIndex(count, wanted);
        long nonce = (long) count * NONCE_STRIDE;
        nonces.set(LITTLE_LONG, nonce + COUNTER, counter);
        long job = jobs.getAtIndex(JAVA_LONG, count) - manager.address();
        count++;
        MemorySegment.copy(template, 0, manager, job, Imb.JOB_SIZE);
        manager.set(JAVA_LONG, job + Imb.JOB_ENC_KEYS, key);
        manager.set(JAVA_LONG, job + Imb.JOB_DEC_KEYS, key);
        manager.set(JAVA_LONG, job + Imb.JOB_SRC, data);
        manager.set(JAVA_LONG, job + Imb.JOB_DST, data);
        manager.set(JAVA_LONG, job + Imb.JOB_CIPHER_LEN, length);
        manager.set(JAVA_LONG, job + Imb.JOB_HASH_LEN, length);
        manager.set(JAVA_LONG, job + Imb.JOB_IV, nonces.address() + nonce);
        return job;
    }

    /// Processes the packets added since [#begin]. There must be exactly as many as announced
    /// there.
    ///
    /// @param memory contains the packets; kept reachable until they are done
    public void run(MemorySegment memory) {
        if (count != wanted) {
            throw new IllegalStateException(count + " packets of " + wanted + " were added");
        }
        try {
            long done =
                    (int) Imb.submit_burst_nocheck.call(manager.address(), count, jobs.address());
            if (done != count) {
                throw new IllegalStateException(
                        "libIPSec_MB did " + done + " of " + count + " packets");
            }
        } finally {
            Reference.reachabilityFence(memory);
        }
    }

    /// Whether packet `index` of the run, which was added to be opened, has the right tag. Takes
    /// the same time for any tag. If false, the packet's bytes are undefined.
    ///
    /// @param tagOffset the offset of its tag in `memory`
    public boolean isAuthentic(int index, MemorySegment memory, long tagOffset) {
        long computed = (long) Objects.checkIndex(index, count) * TAG_LENGTH;
        long low = tags.get(LONG, computed) ^ memory.get(LONG, tagOffset);
        long high = tags.get(LONG, computed + 8) ^ memory.get(LONG, tagOffset + 8);
        return (low | high) == 0;
    }
}
