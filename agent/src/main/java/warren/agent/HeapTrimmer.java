// SPDX-License-Identifier: Apache-2.0
package warren.agent;

import java.time.Duration;
import java.util.function.LongSupplier;
import warren.net.limit.TokenBucket;

/// Returns unused heap to the system. The serial collector grows the old generation up to the heap
/// limit before it collects it, so a burst of work would otherwise multiply the agent's size.
/// Confined to one thread.
final class HeapTrimmer {
    /// How often to call [#trim].
    static final Duration INTERVAL = Duration.ofSeconds(3);

    private final LongSupplier heapSize;
    private final Runnable collect;
    private long trimmedSize;

    /// A busy agent regrows its heap at once, and each collection takes some 50 ms. The bucket's
    /// clock counts the calls of [#trim].
    private final TokenBucket collections = new TokenBucket(4, 10);

    private long calls;

    HeapTrimmer(LongSupplier heapSize, Runnable collect) {
        this.heapSize = heapSize;
        this.collect = collect;
    }

    /// Collects once the heap has grown by an eighth, so the cost is proportional to the garbage.
    /// After a few such collections, waits half a minute unless the heap grows by half.
    void trim() {
        long growth = heapSize.getAsLong() - trimmedSize;
        calls++;
        if (growth > trimmedSize / 2 || (growth > trimmedSize / 8 && collections.take(calls))) {
            collect.run();
            trimmedSize = heapSize.getAsLong();
        }
    }
}
