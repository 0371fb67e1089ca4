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

/// Connections that have not yet proved that they hold the cluster secret. New ones always get a
/// place: if all are taken, the source with the most connections loses its oldest one. So idle
/// connections from a few sources harm only those sources. Even against many sources, a newcomer
/// has the time that it takes them to open [#CAPACITY] connections. Thread-safe: guarded by its own
/// lock.
final class PendingConnections {
    /// Each place costs a descriptor, a virtual thread and a buffer of a few KB.
    static final int CAPACITY = 256;

    /// Oldest first.
    @GuardedBy("this")
    private final Map<Socket, IpPrefix> sources = new LinkedHashMap<>();

    /// Adds a connection.
    ///
    /// @return the connection that lost its place, which the caller closes; null if there was room
    synchronized @Nullable Socket add(Socket socket, IpPrefix source) {
        Socket oldest = sources.size() < CAPACITY ? null : oldestOfTheBusiest();
        sources.remove(oldest);
        sources.put(socket, source);
        return oldest;
    }

    /// Removes a connection. Returns false if it had already lost its place.
    synchronized boolean remove(Socket socket) {
        return sources.remove(socket) != null;
    }

    @GuardedBy("this")
    private @Nullable Socket oldestOfTheBusiest() {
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
