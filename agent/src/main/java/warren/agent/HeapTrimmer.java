// SPDX-License-Identifier: Apache-2.0
package warren.agent;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Returns unused heap to the system. The serial collector grows the old generation up to the heap
/// limit before it collects it, so a burst of work would otherwise multiply the agent's size.
/// Confined to one thread.
final class HeapTrimmer {
    /// How often to call [#trim].
    static final Duration INTERVAL = Duration.ofSeconds(3);

    private final LongSupplier heapSize;
    private final Runnable collect;
    private long trimmedSize;

    HeapTrimmer(LongSupplier heapSize, Runnable collect) {
        this.heapSize = heapSize;
        this.collect = collect;
    }

    /// Collects once the heap has grown by an eighth, so the cost is proportional to the garbage.
    void trim() {
        if (heapSize.getAsLong() > trimmedSize + trimmedSize / 8) {
            collect.run();
            trimmedSize = heapSize.getAsLong();
        }
    }
}
