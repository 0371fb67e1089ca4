// SPDX-License-Identifier: Apache-2.0
package warren.net.limit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The connections that a listener may close to make room, such as unauthenticated ones. A new one
/// is always accepted: if the table is full, the source with the most connections loses its oldest
/// one. So idle connections from a few sources harm only those sources. Even against many sources,
/// a client has as long as they need to fill the table. Thread-safe.
public final class PendingConnections<T> {
    /// The default. Each connection costs a descriptor, its threads and its buffers.
    static final int CAPACITY = 256;

    /// Oldest first.
    @GuardedBy("this")
    private final Map<T, IpPrefix> sources = new LinkedHashMap<>();

    private final int capacity;

    public PendingConnections() {
        this(CAPACITY);
    }

    public PendingConnections(int capacity) {
        this.capacity = capacity;
    }

    /// The prefix that counts as one source.
    public static IpPrefix source(IpAddress address) {
        return new IpPrefix(address, address.isV4() ? 32 : 64);
    }

    /// Adds a connection.
    ///
    /// @return the connection that was evicted, which the caller closes; null if there was room
    public synchronized @Nullable T add(T connection, IpPrefix source) {
        T oldest = sources.size() < capacity ? null : oldestOfBusiestSource();
        sources.remove(oldest);
        sources.put(connection, source);
        return oldest;
    }

    /// Removes a connection. Returns false if it was already evicted.
    public synchronized boolean remove(T connection) {
        return sources.remove(connection) != null;
    }

    @GuardedBy("this")
    private @Nullable T oldestOfBusiestSource() {
        Map<IpPrefix, Integer> counts = new HashMap<>();
        sources.values().forEach(source -> counts.merge(source, 1, Integer::sum));
        Integer most = Collections.max(counts.values());
        for (Map.Entry<T, IpPrefix> each : sources.entrySet()) {
            if (most.equals(counts.get(each.getValue()))) {
                return each.getKey();
            }
        }
        return null;
    }
}
