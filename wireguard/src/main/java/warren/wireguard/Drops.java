// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/// Counts how often each [Drop] happened since the tunnel was created. Thread-safe. Counting never
/// blocks, and in the steady state it does not allocate.
public final class Drops {
    /// Contains every reason from the start, so the map itself never changes.
    private final Map<Drop, LongAdder> counters = new EnumMap<>(Drop.class);

    Drops() {
        for (Drop reason : Drop.values()) {
            counters.put(reason, new LongAdder());
        }
    }

    public long count(Drop reason) {
        return counter(reason).sum();
    }

    void add(Drop reason) {
        counter(reason).increment();
    }

    void add(Drop reason, int packets) {
        counter(reason).add(packets);
    }

    private LongAdder counter(Drop reason) {
        LongAdder counter = counters.get(reason);
        if (counter == null) {
            throw new IllegalStateException("no counter for " + reason);
        }
        return counter;
    }
}
