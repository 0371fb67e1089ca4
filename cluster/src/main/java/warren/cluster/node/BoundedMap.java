// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.LinkedHashMap;
import java.util.Map;

/// A map with a fixed capacity: when it is full, a new entry replaces the oldest. Not thread-safe.
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
    private static final long serialVersionUID = 1;

    private final int capacity;

    private BoundedMap(int capacity, boolean byUse) {
        super(16, 0.75f, byUse);
        this.capacity = capacity;
    }

    /// Replaces the entry that was added first.
    public static <K, V> BoundedMap<K, V> byAge(int capacity) {
        return new BoundedMap<>(capacity, false);
    }

    /// Replaces the entry that was used least recently.
    public static <K, V> BoundedMap<K, V> byUse(int capacity) {
        return new BoundedMap<>(capacity, true);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > capacity;
    }
}
