// SPDX-License-Identifier: Apache-2.0
package warren.agent.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.Socket;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.net.IpPrefix;

/// Connections that have not yet proved that they hold the cluster secret. A new one is always
/// accepted: if the table is full, the source with the most connections loses its oldest one. So
/// idle connections from a few sources harm only those sources. Even against many sources, a
/// joining node has as long as they need to open [#CAPACITY] connections. Thread-safe.
final class PendingConnections {
    /// Each connection costs a descriptor, a virtual thread and a buffer of a few KB.
    static final int CAPACITY = 256;

    /// Oldest first.
    @GuardedBy("this")
    private final Map<Socket, IpPrefix> sources = new LinkedHashMap<>();

    /// Adds a connection.
    ///
    /// @return the connection that was evicted, which the caller closes; null if there was room
    synchronized @Nullable Socket add(Socket socket, IpPrefix source) {
        Socket oldest = sources.size() < CAPACITY ? null : oldestOfBusiestSource();
        sources.remove(oldest);
        sources.put(socket, source);
        return oldest;
    }

    /// Removes a connection. Returns false if it was already evicted.
    synchronized boolean remove(Socket socket) {
        return sources.remove(socket) != null;
    }

    @GuardedBy("this")
    private @Nullable Socket oldestOfBusiestSource() {
        Map<IpPrefix, Integer> counts = new HashMap<>();
        sources.values().forEach(source -> counts.merge(source, 1, Integer::sum));
        Integer most = Collections.max(counts.values());
        for (Map.Entry<Socket, IpPrefix> each : sources.entrySet()) {
            if (most.equals(counts.get(each.getValue()))) {
                return each.getKey();
            }
        }
        return null;
    }
}
